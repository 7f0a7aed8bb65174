package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.time.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A 5xx alarm rolls back a deployment of real containers, and a webhook is notified. */
@Tag("services")
final class AlarmsIT extends BalancedSite {
    private static final String REGION = "eu-south-1";

    /** Passes the health checks of {@code /healthy}, and answers other requests with 500. */
    private static final String BROKEN = """
            b=/bin/busybox; $b mkdir -p /site/cgi-bin; echo ok >/site/healthy
            $b printf '#!/bin/busybox sh\\necho "Status: 500 Broken"; echo\\n' >/site/cgi-bin/index.cgi
            $b chmod +x /site/cgi-bin/index.cgi; $b httpd -f -p 8080 -h /site & trap 'kill $!' TERM; wait
            """;

    private final Queue<JsonNode> posts = new ConcurrentLinkedQueue<>();

    @TempDir
    Path files;

    @Test
    void aBadDeploymentIsRolledBack() throws Exception {
        LoadBalancer balancer = create(REGION, "ECS");
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try {
            String topic = subscribe(webhook);
            aws(
                    "cloudwatch put-metric-alarm --alarm-name 5xx --namespace AWS/ApplicationELB --metric-name HTTPCode_Target_5XX_Count --dimensions Name=LoadBalancer,Value=%s --statistic Sum --period 10 --evaluation-periods 1 --threshold 0 --comparison-operator GreaterThanThreshold --treat-missing-data notBreaching --alarm-actions %s"
                            .formatted(balancer.loadBalancerArn().replaceFirst(".*:loadbalancer/", ""), topic));
            Await.PROCESSES.until("the first version", () -> get().equals("one") && status().equals("SUCCESSFUL"));
            String group = elb.describeTargetGroups(r -> r.names(NAME))
                    .targetGroups()
                    .getFirst()
                    .targetGroupArn();
            elb.modifyTargetGroup(
                    r -> r.targetGroupArn(group).healthCheckPath("/healthy").matcher(m -> m.httpCode("200,404")));
            String broken = registerBroken();
            ecs.updateService(r -> r.cluster(NAME)
                    .service(NAME)
                    .taskDefinition(broken)
                    .deploymentConfiguration(
                            d -> d.alarms(a -> a.enable(true).rollback(true).alarmNames("5xx"))));

            Await.PROCESSES.until("an error", () -> get().contains(" 500 "));
            JsonNode notification = Await.PROCESSES.value("the notification", posts::poll);
            assertThat(notification.path("Subject").asString()).startsWith("ALARM: \"5xx\"");
            Await.PROCESSES.until("the rollback", () -> status().equals("ROLLBACK_SUCCESSFUL"));
            assertThat(Stream.generate(this::get).limit(20)).containsOnly("one");
        } finally {
            webhook.stop(0);
            ecs.deleteService(r -> r.cluster(NAME).service(NAME).force(true));
            elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        }
    }

    private String subscribe(HttpServer webhook) throws Exception {
        webhook.createContext("/", exchange -> {
            posts.add(JsonMapper.shared().readTree(exchange.getRequestBody()));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        webhook.start();
        String topic = aws("sns create-topic --name ops --output text").strip();
        aws("sns subscribe --topic-arn %s --protocol http --notification-endpoint http://127.0.0.1:%d/"
                .formatted(topic, webhook.getAddress().getPort()));
        URI confirm = URI.create(Await.PROCESSES
                .value("the confirmation", posts::poll)
                .path("SubscribeURL")
                .asString());
        try (HttpClient client = HttpClient.newHttpClient()) {
            assertThat(client.send(
                                    HttpRequest.newBuilder(confirm)
                                            .timeout(Duration.ofSeconds(20))
                                            .build(),
                                    HttpResponse.BodyHandlers.ofString())
                            .body())
                    .contains("<SubscriptionArn>" + topic);
        }
        return topic;
    }

    private String registerBroken() {
        ContainerDefinition web = ecs
                .describeTaskDefinition(r -> r.taskDefinition(NAME))
                .taskDefinition()
                .containerDefinitions()
                .getFirst()
                .toBuilder()
                .command("/bin/busybox", "sh", "-c", BROKEN)
                .build();
        return ecs.registerTaskDefinition(r -> r.family(NAME)
                        .containerDefinitions(web)
                        .cpu("256")
                        .memory("512")
                        .networkMode("awsvpc")
                        .requiresCompatibilitiesWithStrings("FARGATE"))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private String status() {
        return ecs.listServiceDeployments(r -> r.cluster(NAME).service(NAME))
                .serviceDeployments()
                .getFirst()
                .statusAsString();
    }

    private String aws(String arguments) throws Exception {
        return shared.run(REGION, files, ("aws " + arguments).split(" ", -1));
    }
}
