package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Deployment;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/** What a deployment that ends before AWS's timers must still do, with AWS's defaults for the target group. */
@Tag("services")
final class DeploymentTimingIT extends BalancedSite {
    private static final String REGION = "ap-southeast-7";
    private static final int DOWNLOAD_SECONDS = 120;
    private static final String DOWNLOAD = """
        $b mkdir /site/cgi-bin
        echo '#!/bin/busybox sh
        printf "Content-Type: text/plain\\r\\n\\r\\n"
        for line in $(/bin/busybox seq %d); do echo $line; /bin/busybox sleep 1; done' >/site/cgi-bin/download
        $b chmod +x /site/cgi-bin/download;\
        """.formatted(DOWNLOAD_SECONDS);

    @Override
    String createGroup(String name) {
        return elb.createTargetGroup(r -> r.name(name)
                        .vpcId(vpc)
                        .targetType("ip")
                        .protocol("HTTP")
                        .port(8080))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
    }

    @Test
    void aDownloadOutlivesADeploymentAndALateCrashIsRolledBack() throws Exception {
        LoadBalancer balancer = create(REGION, "ECS");
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            awaitComplete(service().taskDefinition());
            awaitComplete(deploy("two", DOWNLOAD));
            var download = http.send(
                    HttpRequest.newBuilder(URI.create("http://" + address + "/cgi-bin/download"))
                            .build(),
                    BodyHandlers.ofLines());
            String good = deploy("three", "");
            Await.PROCESSES.until("the new revision", () -> get().equals("three"));
            assertThat(service().deployments()).hasSize(2);
            assertThat(download.body())
                    .containsExactlyElementsOf(IntStream.rangeClosed(1, DOWNLOAD_SECONDS)
                            .mapToObj(Integer::toString)
                            .toList());
            awaitComplete(good);

            awaitComplete(deploy("crashing", "$b timeout 25"));
            Await.atMost(Duration.ofMinutes(5))
                    .until("the rollback", () -> service().taskDefinition().equals(good));
            awaitComplete(good);
            assertThat(get()).isEqualTo("three");
        } finally {
            ecs.deleteService(r -> r.cluster(NAME).service(NAME).force(true));
            elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        }
    }

    private String deploy(String version, String setUp) {
        String definition = register(NAME, version, setUp);
        ecs.updateService(r -> r.cluster(NAME)
                .service(NAME)
                .taskDefinition(definition)
                .deploymentConfiguration(
                        c -> c.deploymentCircuitBreaker(b -> b.enable(true).rollback(true))));
        return definition;
    }

    private Service service() {
        return ecs.describeServices(r -> r.cluster(NAME).services(NAME))
                .services()
                .getFirst();
    }

    private void awaitComplete(String definition) {
        Await.PROCESSES.value("the deployment of " + definition, () -> service().deployments(), all -> {
            Deployment primary = all.getFirst();
            return all.size() == 1
                    && primary.taskDefinition().equals(definition)
                    && primary.rolloutStateAsString().equals("COMPLETED");
        });
    }
}
