package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Capability;
import software.amazon.awssdk.services.cloudformation.model.ResourceStatus;
import software.amazon.awssdk.services.cloudformation.model.StackEvent;
import software.amazon.awssdk.services.route53.Route53Client;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the verdicts of {@code gantry check} with real deployments of the examples, in which one member is broken.
 */
@Tag("check")
final class CheckIT {
    private static final Path EXAMPLES = Path.of("../examples").toAbsolutePath().normalize();
    private static final String REGION = "eu-west-3";

    /** A resource, and the argument that overrides its own. */
    private record Change(String address, String argument) {}

    /** The changes are applied in turn, so none breaks a resource that an earlier one has needed. */
    private static final Map<String, List<Change>> CHANGES = Map.of(
            "web",
            List.of(
                    new Change("aws_cloudwatch_log_group.app", "log_group_class = \"DELIVERY\""),
                    new Change("aws_lb_target_group.app", "load_balancing_algorithm_type = \"weighted_random\""),
                    new Change("aws_lb_listener.http", "protocol = \"TCP\"")),
            "services",
            List.of(
                    new Change("aws_lb_target_group.front", "preserve_client_ip = true"),
                    new Change("aws_codedeploy_app.main", "compute_platform = \"Server\""),
                    new Change("aws_lb_listener.https", "ssl_policy = \"ELBSecurityPolicy-Unknown\"")),
            "scaling",
            List.of(
                    new Change(
                            "aws_iam_role_policy_attachment.execution",
                            "policy_arn = \"arn:aws:iam::aws:policy/Unknown\""),
                    new Change("aws_ecs_service.app", "deployment_maximum_percent = 50")),
            "ec2",
            List.of(
                    new Change("aws_lb_target_group.app", "target_type = \"alb\""),
                    new Change("aws_autoscaling_group.instances", "load_balancers = [\"classic\"]")),
            "database",
            List.of(
                    new Change("aws_db_instance.this", "iam_database_authentication_enabled = true"),
                    new Change("aws_elasticache_replication_group.this", "num_node_groups = 2")),
            "https",
            List.of(
                    new Change("aws_acm_certificate.site", "key_algorithm = \"EC_secp384r1\""),
                    new Change("aws_vpc.main", "ipv4_ipam_pool_id = \"ipam-pool-1\"")));

    @TempDir
    private Path directory;

    static Stream<String> terraformExamples() throws Exception {
        try (Stream<Path> all = Files.list(EXAMPLES.resolve("terraform"))) {
            return all
                    .map(each -> each.getFileName().toString())
                    .filter(name -> !name.equals("modules"))
                    .sorted()
                    .toList()
                    .stream();
        }
    }

    @ParameterizedTest
    @MethodSource("terraformExamples")
    void namesTheResourceAtWhichAnApplyFails(String example) throws Exception {
        Terraform terraform = prepare(example);
        assertThat(subjects(check(terraform.plan()), "missing")).isEmpty();

        Path override = directory.resolve("stack/change_override.tf");
        for (Change change : CHANGES.get(example)) {
            Files.writeString(
                    override,
                    "resource \"%s\" {\n%s\n}\n".formatted(change.address().replace(".", "\" \""), change.argument()));
            JsonNode report = check(terraform.plan());
            assertThat(terraform.failedResources("-target=" + change.address()))
                    .as("%s: %s", change, report.toPrettyString())
                    .isNotEmpty()
                    .isEqualTo(subjects(report, "missing"));
        }
        Files.delete(override);
        terraform.destroy();
    }

    @ParameterizedTest
    @CsvSource({"web, aws_vpc.main", "services, aws_ecs_cluster.main", "scaling, aws_cloudwatch_log_group.app"})
    void statesWhatAnExclusionLeavesOut(String example, String address) throws Exception {
        Terraform terraform = prepare(example);
        String argument = Map.of(
                        "web", "ipv4_ipam_pool_id = \"ipam-pool-1\"",
                        "services", "configuration {\nmanaged_storage_configuration {\nkms_key_id = \"key\"\n}\n}",
                        "scaling", "log_group_class = \"DELIVERY\"")
                .get(example);
        Files.writeString(
                directory.resolve("stack/change_override.tf"),
                "resource \"%s\" {\n%s\n}\n".formatted(address.replace(".", "\" \""), argument));
        Path plan = terraform.plan();
        Set<String> leftOut = created(plan);
        JsonNode report = check(plan);
        assertThat(texts(report.path("arguments"))).containsExactly("-exclude=" + address);

        leftOut.removeAll(created(terraform.plan("-exclude=" + address)));
        assertThat(leftOut.remove(address)).isTrue();
        Set<String> certain = texts(report.path("dependents").path(address));
        assertThat(leftOut)
                .anyMatch(each -> each.startsWith("aws_ecs_service."))
                .containsAll(certain);
        leftOut.removeAll(certain);
        assertThat(texts(report.path("possibleDependents"))).containsAll(leftOut);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PublicSubnetB | '!Select [1, !Cidr [!Ref VpcCidr, 4, 8]]' | 10.9.0.0/24
            TargetGroup   | 'HealthCheckPath: /health'                | 'HealthCheckTimeoutSeconds: 40'
            AdminRule     | 'StatusCode: "403"'                       | 'StatusCode: "303"'
            LogGroup      | 'LogDays: 7'                              | 'LogDays: 8'
            ExecutionRole | AmazonECSTaskExecutionRolePolicy          | Unknown
            TaskDefinition | 'NetworkMode: awsvpc'                    | 'NetworkMode: host'
            Service       | 'ContainerName: app'                      | 'ContainerName: other'
            """)
    void namesTheResourceAtWhichAStackFails(String resource, String text, String broken) throws Exception {
        String template = Files.readString(EXAMPLES.resolve("cloudformation/web.yaml"));
        assertThat(template).containsOnlyOnce(text);
        String changed = template.replace(text, broken);
        JsonNode report = check(Files.writeString(directory.resolve("web.yaml"), changed));

        try (var stacks = SharedInstallation.get().client(CloudFormationClient.builder(), 1, REGION)) {
            String stack = stacks.createStack(
                            r -> r.stackName(resource).templateBody(changed).capabilities(Capability.CAPABILITY_IAM))
                    .stackId();
            Await.PROCESSES.until(
                    "the rollback",
                    () -> stacks.describeStacks(r -> r.stackName(stack))
                            .stacks()
                            .getFirst()
                            .stackStatusAsString()
                            .equals("ROLLBACK_COMPLETE"));
            List<String> failed = stacks.describeStackEventsPaginator(r -> r.stackName(stack)).stackEvents().stream()
                    .filter(event -> event.resourceStatus() == ResourceStatus.CREATE_FAILED)
                    .map(StackEvent::logicalResourceId)
                    .toList();
            stacks.deleteStack(r -> r.stackName(stack));
            assertThat(failed.getLast()).isEqualTo(resource);
        }
        assertThat(subjects(report, "missing")).as(report.toPrettyString()).containsExactly(resource);
    }

    /** The plan lacks the containers, which name a secret that does not exist yet. */
    @Test
    void givesTheLikelyErrorOfADefinitionThatItCannotDecide() throws Exception {
        Terraform terraform = prepare("web");
        String address = "aws_ecs_task_definition.app";
        Files.writeString(
                directory.resolve("stack/change_override.tf"),
                "resource \"aws_ecs_task_definition\" \"app\" {\nnetwork_mode = \"host\"\n}\n");
        JsonNode report = check(terraform.plan());
        assertThat(terraform.failedResources("-target=" + address)).containsExactly(address);
        assertThat(subjects(report, "undecided")).contains(address);
        assertThat(report.findValuesAsString("detail")).anyMatch(detail -> detail.contains("network mode 'host'"));
        terraform.destroy();
    }

    @Test
    void decidesEveryResourceOfTheTemplate() throws Exception {
        JsonNode report = check(EXAMPLES.resolve("cloudformation/web.yaml"));
        assertThat(report.findValuesAsString("verdict")).contains("runs").doesNotContain("undecided", "missing");
    }

    private Terraform prepare(String example) throws Exception {
        SharedInstallation shared = SharedInstallation.get();
        shared.run(
                REGION,
                directory,
                "cp",
                "-R",
                EXAMPLES.resolve("terraform/modules").toString(),
                ".");
        Path stack = Files.createDirectory(directory.resolve("stack"));
        var terraform =
                new Terraform(EXAMPLES.resolve("terraform").resolve(example).toString(), 6, REGION, stack);
        var variables = new ArrayList<>(List.of("name = \"check-%s\"".formatted(example)));
        if (example.equals("https")) {
            try (var dns = shared.client(Route53Client.builder(), 1, "us-east-1")) {
                dns.createHostedZone(r -> r.name("check.test").callerReference("check"));
            }
            variables.add("zone = \"check.test\"");
        } else if (example.equals("services")) {
            shared.waive("efs-encryption");
            shared.run(
                    REGION,
                    stack,
                    "sh",
                    "-c",
                    "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=check.test -keyout key.pem -out certificate.pem");
            variables.add(
                    "certificate_pem = <<END\n%sEND".formatted(Files.readString(stack.resolve("certificate.pem"))));
            variables.add("private_key_pem = <<END\n%sEND".formatted(Files.readString(stack.resolve("key.pem"))));
        }
        Files.write(stack.resolve("terraform.tfvars"), variables);
        return terraform;
    }

    /** The report's entry for the file. */
    private static JsonNode check(Path file) throws Exception {
        GantryScript.Result result = SharedInstallation.get().gantry.run("check", "--json", file.toString());
        assertThat(result.code()).as(result.output()).isIn(0, 1);
        return JsonMapper.shared().readTree(result.output()).path("files").path(0);
    }

    private static Set<String> subjects(JsonNode report, String verdict) {
        return new TreeSet<>(report.path("findings")
                .valueStream()
                .filter(each -> each.path("verdict").asString().equals(verdict))
                .map(each -> each.path("subject").asString())
                .toList());
    }

    private static Set<String> created(Path plan) {
        return new TreeSet<>(JsonMapper.shared()
                .readTree(plan)
                .path("resource_changes")
                .valueStream()
                .filter(each -> each.path("mode").asString().equals("managed"))
                .map(each -> each.path("address").asString())
                .toList());
    }

    private static Set<String> texts(JsonNode list) {
        return new TreeSet<>(list.valueStream().map(JsonNode::asString).toList());
    }
}
