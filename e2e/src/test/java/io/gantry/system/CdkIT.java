package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The real CDK bootstraps a region, and deploys, compares and destroys apps in it. */
@Tag("tools")
@ExtendWith(StrictIam.class)
final class CdkIT {
    private static final String REGION = "ap-southeast-3";

    @TempDir
    private static Path directory;

    private static Cdk cdk;
    private static List<String> before;

    @BeforeAll
    static void bootstrap() throws Exception {
        cdk = new Cdk(REGION, directory);
        assertThat(cdk.run("bootstrap")).contains("bootstrapped");
        assertThat(cdk.run("bootstrap")).contains("no changes");
        before = resources();
    }

    @Test
    void theExampleIsCreatedUpdatedRolledBackAndDestroyed() throws Exception {
        String url = cdk.deploy("-c", "listenerPort=8080").path("Url").asString();
        assertThat(get(url)).startsWith("release 1 on ").endsWith("token of 32 characters");
        assertThat(cdk.run("diff", "--fail", "-c", "listenerPort=8080")).contains("no differences");

        assertThat(cdk.runFailing("diff", "--fail", "-c", "listenerPort=8080", "-c", "release=2"))
                .contains("AWS::ECS::TaskDefinition", "replace");
        assertThat(cdk.deploy("-c", "listenerPort=8080", "-c", "release=2")
                        .path("Url")
                        .asString())
                .isEqualTo(url);
        assertThat(get(url)).startsWith("release 2 on ");

        String missingImage = SharedInstallation.get().endpoint(1).getAuthority() + "/missing:latest";
        assertThat(cdk.runFailing(
                        "deploy",
                        "--require-approval=never",
                        "-c",
                        "listenerPort=8080",
                        "-c",
                        "release=3",
                        "-c",
                        "image=" + missingImage))
                .contains("circuit breaker");
        assertThat(aws("cloudformation describe-stacks --stack-name CdkWeb", "Stacks[0].StackStatus"))
                .isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(get(url)).startsWith("release 2 on ");

        cdk.run("destroy", "--force");
        assertThat(resources()).isEqualTo(before);
        // The CDK retains a service's log group.
        assertThat(aws("logs describe-log-groups", "logGroups[].logGroupName")).contains("CdkWeb-WebTaskDef");
    }

    @Test
    void anAppWithDefaultFlagsRunsItsImageAsset() throws Exception {
        SharedInstallation.get().waive("efs-encryption");
        JsonNode outputs = cdk.deploy("--app", "node defaults.js");
        assertThat(get(outputs.path("Url").asString())).isEqualTo("from an asset");
        assertThat(aws(
                        "ec2 describe-security-groups --group-ids "
                                + outputs.path("DefaultGroup").asString(),
                        "SecurityGroups[0].[length(IpPermissions),length(IpPermissionsEgress)]"))
                .isEqualTo("0\t0");
        assertThat(cdk.run("diff", "--fail", "--app", "node defaults.js")).contains("no differences");
        aws(
                "s3api put-object --key a --body cdk.json --bucket "
                        + outputs.path("Bucket").asString(),
                "ETag");

        cdk.run("destroy", "--force", "--app", "node defaults.js");
        assertThat(resources()).isEqualTo(before);
    }

    /** Buckets and roles are global, so only those with the stacks' names count. */
    private static List<String> resources() throws Exception {
        return List.of(
                aws("cloudformation describe-stacks", "Stacks[].StackName"),
                aws("ec2 describe-vpcs", "Vpcs[?!IsDefault].VpcId"),
                aws("ec2 describe-addresses", "Addresses[].AllocationId"),
                aws("ec2 describe-internet-gateways", "InternetGateways[?Tags].InternetGatewayId"),
                aws("ecs list-clusters", "clusterArns[?contains(@, 'Cdk')]"),
                aws("ecs list-task-definitions", "taskDefinitionArns"),
                aws("elbv2 describe-load-balancers", "LoadBalancers[].LoadBalancerName"),
                aws("elbv2 describe-target-groups", "TargetGroups[].TargetGroupName"),
                aws(
                        "application-autoscaling describe-scalable-targets --service-namespace ecs",
                        "ScalableTargets[].ResourceId"),
                aws("cloudwatch describe-alarms", "MetricAlarms[].AlarmName"),
                aws("secretsmanager list-secrets", "SecretList[].Name"),
                aws("ecr describe-repositories", "repositories[].repositoryName"),
                aws("efs describe-file-systems", "FileSystems[].FileSystemId"),
                aws("s3api list-buckets --prefix cdkdefaults", "Buckets[].Name"),
                aws("iam list-roles", "Roles[?starts_with(RoleName, 'Cdk')].RoleName"));
    }

    private static String aws(String command, String query) throws Exception {
        return SharedInstallation.get()
                .run(
                        REGION,
                        directory,
                        Stream.concat(
                                        Stream.of(("aws --output text " + command).split(" ")),
                                        Stream.of("--query", query))
                                .toArray(String[]::new))
                .strip();
    }

    private static String get(String url) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create(url))
                    .timeout(Duration.ofSeconds(30))
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .strip();
        }
    }
}
