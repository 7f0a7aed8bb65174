package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

/** Applies {@code examples/terraform/ec2}, and scales it out and in while it serves requests. */
final class Ec2Example {
    private static final String REGION = "il-central-1";
    private static final Path EXAMPLES = Path.of("../examples/terraform").toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private Ec2Example() {}

    static void run(Path directory) throws Exception {
        SharedInstallation installation = SharedInstallation.get();
        installation.run(REGION, directory, "cp", "-R", EXAMPLES + "/modules", ".");
        Path stack = Files.createDirectory(directory.resolve("ec2"));
        var terraform = new Terraform(EXAMPLES + "/ec2", 6, REGION, stack);
        // A t3.nano has room for four of the tasks.
        terraform.apply("-var=instance_type=t3.nano");
        String cluster = terraform.output("cluster");
        String service = terraform.output("service");
        String targetGroup = terraform.output("target_group_arn");
        var request = HttpRequest.newBuilder(URI.create(terraform.output("url")))
                .timeout(Duration.ofSeconds(30))
                .build();
        try (var ecs = installation.client(EcsClient.builder(), 1, REGION);
                var elb = installation.client(ElasticLoadBalancingV2Client.builder(), 1, REGION);
                HttpClient http = HttpClient.newHttpClient()) {
            Supplier<List<String>> targets = () ->
                    elb.describeTargetHealth(r -> r.targetGroupArn(targetGroup)).targetHealthDescriptions().stream()
                            .filter(each -> each.targetHealth().stateAsString().equals("healthy"))
                            .peek(each -> assertThat(each.target().port()).isGreaterThanOrEqualTo(32_768))
                            .map(each -> each.target().id())
                            .toList();
            serveUntil(http, request, () -> targets.get().size() == 2);
            assertThat(targets.get()).hasSameElementsAs(instances(ecs, cluster)).allMatch(id -> id.startsWith("i-"));

            ecs.updateService(r -> r.cluster(cluster).service(service).desiredCount(5));
            serveUntil(http, request, () -> targets.get().size() == 5);
            assertThat(instances(ecs, cluster)).hasSize(2).hasSameElementsAs(targets.get());

            ecs.updateService(r -> r.cluster(cluster).service(service).desiredCount(1));
            serveUntil(http, request, () -> instances(ecs, cluster).size() == 1);
            assertThat(targets.get()).isEqualTo(instances(ecs, cluster));
        }
        terraform.destroy();
        try (Stream<Path> data = Files.list(installation.gantry.home().resolve("data"))) {
            assertThat(data).noneMatch(path -> path.getFileName().toString().startsWith("i-"));
        }
    }

    private static List<String> instances(EcsClient ecs, String cluster) {
        List<String> arns = ecs.listContainerInstances(r -> r.cluster(cluster)).containerInstanceArns();
        return ecs
                .describeContainerInstances(r -> r.cluster(cluster).containerInstances(arns))
                .containerInstances()
                .stream()
                .map(ContainerInstance::ec2InstanceId)
                .toList();
    }

    /** Every request must succeed until the condition holds. */
    private static void serveUntil(HttpClient http, HttpRequest request, Callable<Boolean> condition) {
        Await.atMost(TIMEOUT).everyMillis(200).until("the condition, while the service answers", () -> {
            assertThat(http.send(request, HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .isEqualTo(200);
            return condition.call();
        });
    }
}
