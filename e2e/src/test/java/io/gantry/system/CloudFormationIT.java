package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Capability;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/** The example template with real containers: created, updated, rolled back and deleted. */
@Execution(ExecutionMode.CONCURRENT)
final class CloudFormationIT {
    private static final String REGION = "ap-northeast-2";
    private static final Path TEMPLATE =
            Path.of("../examples/cloudformation/web.yaml").toAbsolutePath();
    private static final String MISSING_IMAGE = "127.0.0.1:1/missing:1";

    @TempDir
    private Path directory;

    private SharedInstallation shared;
    private CloudFormationClient stacks;

    @BeforeEach
    void connect() throws Exception {
        shared = SharedInstallation.get();
        stacks = shared.client(CloudFormationClient.builder(), 1, REGION);
    }

    @Test
    @Tag("default")
    void theCliDeploysUpdatesRollsBackAndDeletes() throws Exception {
        assertThat(deploy("Release=1")).contains("Successfully created/updated stack");
        assertServes("web", 1);
        assertThat(deploy("Release=1")).contains("No changes to deploy");
        assertThat(deploy("Release=2")).contains("Successfully created/updated stack");
        assertServes("web", 2);
        assertThat(deploy("Release=3 Image=" + MISSING_IMAGE)).contains("Failed to create/update the stack");
        await("web", "UPDATE_ROLLBACK_COMPLETE");
        assertServes("web", 2);
        assertDeletes("web");
    }

    private String deploy(String parameters) throws Exception {
        return shared.run(
                REGION,
                directory,
                "sh",
                "-c",
                "aws cloudformation deploy --stack-name web --template-file \"$0\" --capabilities CAPABILITY_IAM --parameter-overrides "
                        + parameters
                        + " || true",
                TEMPLATE.toString());
    }

    @Test
    @Tag("services")
    @ExtendWith(StrictIam.class)
    void continuesAfterALeaderKillInEachOperation() throws Exception {
        String body = Files.readString(TEMPLATE);
        stacks.createStack(r -> r.stackName("kill").templateBody(body).capabilities(Capability.CAPABILITY_IAM));
        shared.killLeader();
        await("kill", "CREATE_COMPLETE");
        assertServes("kill", 1);

        update(parameter("Release", "2"));
        shared.killLeader();
        await("kill", "UPDATE_COMPLETE");
        assertServes("kill", 2);

        update(parameter("Release", "3"), parameter("Image", MISSING_IMAGE));
        Await.PROCESSES.until(
                "the rollback", () -> describe("kill").stackStatusAsString().startsWith("UPDATE_ROLLBACK"));
        shared.killLeader();
        await("kill", "UPDATE_ROLLBACK_COMPLETE");
        assertServes("kill", 2);
        assertDeletes("kill");
    }

    private static Parameter parameter(String key, String value) {
        return Parameter.builder().parameterKey(key).parameterValue(value).build();
    }

    private void update(Parameter... parameters) {
        stacks.updateStack(r -> r.stackName("kill")
                .usePreviousTemplate(true)
                .capabilities(Capability.CAPABILITY_IAM)
                .parameters(parameters));
    }

    private Stack describe(String name) {
        return stacks.describeStacks(r -> r.stackName(name)).stacks().getFirst();
    }

    private void await(String name, String status) {
        Await.PROCESSES.until(
                status, () -> !describe(name).stackStatusAsString().endsWith("IN_PROGRESS"));
        assertThat(describe(name).stackStatusAsString())
                .as(() -> stacks.describeStackEvents(r -> r.stackName(name)).stackEvents().stream()
                        .filter(event -> event.resourceStatusAsString().endsWith("FAILED"))
                        .toList()
                        .toString())
                .isEqualTo(status);
    }

    private void assertServes(String name, int release) throws Exception {
        String url = describe(name).outputs().stream()
                .filter(output -> output.outputKey().equals("Url"))
                .findFirst()
                .orElseThrow()
                .outputValue();
        assertThat(shared.run(REGION, directory, "curl", "-sS", "-m", "10", url, url, url, url)
                        .lines())
                .hasSize(4)
                .allMatch(line -> line.startsWith("release " + release + " on "));
        assertThat(shared.run(REGION, directory, "curl", "-sS", "-m", "10", url + "/admin"))
                .isEqualTo("forbidden");
    }

    /** A resource that was created twice would be left, too. */
    private void assertDeletes(String name) {
        String id = describe(name).stackId();
        stacks.deleteStack(r -> r.stackName(name));
        await(id, "DELETE_COMPLETE");
        var ec2 = shared.client(Ec2Client.builder(), 1, REGION);
        var ecs = shared.client(EcsClient.builder(), 1, REGION);
        var elb = shared.client(ElasticLoadBalancingV2Client.builder(), 1, REGION);
        assertThat(ec2.describeVpcs().vpcs()).allMatch(vpc -> vpc.isDefault());
        assertThat(ec2.describeInternetGateways().internetGateways())
                .allMatch(gateway -> !gateway.attachments().isEmpty());
        assertThat(ec2.describeAddresses().addresses()).isEmpty();
        assertThat(ecs.listClusters().clusterArns()).isEmpty();
        assertThat(ecs.listTaskDefinitions().taskDefinitionArns()).isEmpty();
        assertThat(elb.describeLoadBalancers().loadBalancers()).isEmpty();
        assertThat(elb.describeTargetGroups().targetGroups()).isEmpty();
        assertThat(shared.client(SsmClient.builder(), 1, REGION)
                        .describeParameters()
                        .parameters())
                .isEmpty();
        assertThat(shared.client(SecretsManagerClient.builder(), 1, REGION)
                        .listSecrets()
                        .secretList())
                .isEmpty();
        assertThat(shared.client(CloudWatchLogsClient.builder(), 1, REGION)
                        .describeLogGroups(r -> r.logGroupNamePrefix("/ecs/"))
                        .logGroups())
                .isEmpty();
        assertThat(shared.client(IamClient.builder(), 1, REGION).listRoles().roles())
                .noneMatch(role -> role.roleName().matches(name + "-(Task|Execution)Role-.*"));
    }
}
