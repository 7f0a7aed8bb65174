package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

/**
 * Each stack applies, has an empty second plan and is destroyed, with provider 6. Provider 5 runs the three examples
 * with the most resource types.
 */
@TestMethodOrder(MethodOrderer.MethodName.class) // Keeps the strict tests together.
@Execution(ExecutionMode.CONCURRENT)
final class TerraformIT {
    /** The stacks that ask for encryption, which a test machine need not have. */
    private static final Map<String, String> WAIVERS = Map.of("ebs", "volume-encryption", "efs", "efs-encryption");

    static List<String> stacks() throws IOException {
        try (Stream<Path> stacks = Files.list(Path.of("src/test/terraform"))) {
            return stacks.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("stacks")
    @Tag("terraform6")
    void appliesAndDestroysWithProvider6(String stack, @TempDir Path directory) throws Exception {
        if (WAIVERS.containsKey(stack)) {
            SharedInstallation.get().waive(WAIVERS.get(stack));
        }
        var terraform = new Terraform(stack, 6, "eu-central-1", directory);
        terraform.resolveS3Control();
        if (stack.equals("alarms")) {
            SharedInstallation.get().waive("sns:Email");
        }
        terraform.apply();
        terraform.destroy();
    }

    @Test
    @Tag("terraform5")
    @ExtendWith(StrictIam.class)
    void theWebExampleAnswersWithProvider5(@TempDir Path directory) throws Exception {
        webExample(5, directory);
    }

    @Test
    @Tag("default")
    @Tag("terraform6")
    void theWebExampleAnswersWithProvider6(@TempDir Path directory) throws Exception {
        webExample(6, directory);
    }

    @Test
    @Tag("terraform5")
    @ExtendWith(StrictIam.class)
    void theServicesExampleAnswersWithProvider5(@TempDir Path directory) throws Exception {
        new ServicesExample(5, directory).run();
    }

    @Test
    @Tag("terraform6")
    @ExtendWith(StrictIam.class)
    void theServicesExampleAnswersWithProvider6(@TempDir Path directory) throws Exception {
        new ServicesExample(6, directory).run();
    }

    @Test
    @Tag("terraform6")
    @ExtendWith(StrictIam.class)
    void theEc2ExampleScalesWithProvider6(@TempDir Path directory) throws Exception {
        Ec2Example.run(directory);
    }

    @Test
    @Tag("terraform5")
    @ExtendWith(StrictIam.class)
    void theScalingExampleScalesWithProvider5(@TempDir Path directory) throws Exception {
        new ScalingExample(5, directory).run();
    }

    @Test
    @Tag("terraform6")
    @ExtendWith(StrictIam.class)
    void theScalingExampleScalesWithProvider6(@TempDir Path directory) throws Exception {
        new ScalingExample(6, directory).run();
    }

    private static void webExample(int provider, Path directory) throws Exception {
        String region = "ap-northeast-3";
        var terraform = new Terraform("../../../../examples/terraform/web", provider, region, directory);
        terraform.apply();
        String url = terraform.output("url");
        try (HttpClient client = HttpClient.newHttpClient()) {
            assertThat(get(client, url + "/")).startsWith("200 release 1 on ");
            assertThat(get(client, url + "/secrets")).isEqualTo("200 " + terraform.output("secrets_digest"));
            assertThat(get(client, url + "/admin/users")).isEqualTo("403 forbidden");
        }
        terraform.destroy();
        try (var elb = SharedInstallation.get().client(ElasticLoadBalancingV2Client.builder(), 1, region)) {
            assertThat(elb.describeLoadBalancers().loadBalancers()).isEmpty();
            assertThat(elb.describeTargetGroups().targetGroups()).isEmpty();
        }
    }

    private static String get(HttpClient client, String url) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(30))
                .build();
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }
}
