package io.gantry.launcher.check;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

class CheckCommandTest {
    private static final String DEFINITION = """
            {"family": "web", "networkMode": "awsvpc", "requiresCompatibilities": ["FARGATE"], "cpu": "256", "memory": "512",
             "containerDefinitions": [{"name": "web", "image": "nginx", "portMappings": [{"containerPort": 80}]}]%s}
            """;

    @TempDir
    Path directory;

    private final StringWriter output = new StringWriter();

    private int check(String... arguments) {
        output.getBuffer().setLength(0);
        var writer = new PrintWriter(output);
        return new CommandLine(new CheckCommand()).setOut(writer).setErr(writer).execute(arguments);
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private List<String> findings() {
        return JsonMapper.shared().readTree(output.toString()).findParents("verdict").stream()
                .map(each -> String.join(
                                " ",
                                each.get("verdict").asString(),
                                each.get("subject").asString(),
                                each.get("detail").asString())
                        .strip())
                .toList();
    }

    @Test
    void aDirectoryOfDefinitionsInTheFormsThatToolsSave() throws IOException {
        String described = "{\"tags\": [], \"taskDefinition\": %s}"
                .formatted(
                        DEFINITION.formatted(
                                ", \"revision\": 3, \"registeredAt\": 1.5, \"volumes\": [{\"name\": \"v\", \"efsVolumeConfiguration\": {\"fileSystemId\": \"fs-0123456789abcdef0\", \"transitEncryption\": \"ENABLED\", \"transitEncryptionPort\": 2999}}]"));
        Files.writeString(directory.resolve("a.json"), '\uFEFF' + described.replace("\n", "\r\n"), UTF_16LE);
        file(
                "b.json",
                "[{\"name\": \"web\", \"image\": \"nginx\", \"portMappings\": [], \"mountPoints\": [{\"sourceVolume\": \"v\", \"containerPath\": \"/v\"}]}]");
        file("tsconfig.json", "{// not ours");

        assertThat(check("--json", directory.toString())).isZero();
        assertThat(findings())
                .containsExactly(
                        "runs web",
                        "stored web volumes.efsVolumeConfiguration.transitEncryptionPort: encryption in transit is that of the shared file system",
                        "runs containers");
    }

    @Test
    void namesEveryUnsupportedMemberAndWhatTheServerRejects() throws IOException {
        assertThat(check(
                        "--json",
                        file(
                                "a.json",
                                DEFINITION.formatted(
                                        ", \"proxyConfiguration\": {\"type\": \"APPMESH\"}, \"enableFaultInjection\": false, \"runtimePlatform\": {\"operatingSystemFamily\": \"WINDOWS_SERVER_2022_CORE\"}")),
                        file("b.json", DEFINITION.formatted("").replace("\"web\", \"network", "\"a b\", \"network"))))
                .isOne();
        assertThat(findings())
                .containsExactly(
                        "missing web proxyConfiguration is not supported",
                        "missing web runtimePlatform.operatingSystemFamily WINDOWS_SERVER_2022_CORE is not supported",
                        "missing a b Family contains invalid characters.");
    }

    @Test
    void aTemplateCountsTheResourcesThatItsParametersSelect() throws IOException {
        String template = file("stack.yaml", """
                Parameters: {Database: {Type: String, Default: none}, Image: {Type: String}}
                Conditions: {Rds: !Equals [!Ref Database, rds]}
                Resources:
                  Db: {Type: AWS::DocDB::DBInstance, Condition: Rds}
                  Logs: {Type: AWS::Logs::LogGroup}
                  Task:
                    Type: AWS::ECS::TaskDefinition
                    Properties:
                      ContainerDefinitions: [{Name: web, Image: !Ref Image, Memory: 128}]
                """);

        assertThat(check("--json", template)).isZero();
        assertThat(findings()).containsExactly("runs Logs", "runs Task");
        assertThat(check(template, "--parameter", "Database=rds")).isOne();
        assertThat(output.toString())
                .contains(
                        "missing  Db (AWS::DocDB::DBInstance)",
                        "Move it to a stack on AWS",
                        "2 run, 0 only stored, 1 missing.");
        assertThat(check(template, "--parameter", "Typo=rds")).isEqualTo(2);
        assertThat(output.toString()).contains("No template has the parameters [Typo]");
    }

    @Test
    void aPlanWithModulesAndDataSources() throws IOException {
        String plan = file("plan.json", """
                {"format_version": "1.2", "terraform_version": "1.9.0",
                 "prior_state": {"values": {"root_module": {"resources": [
                   {"address": "data.aws_eks_cluster.a", "mode": "data", "type": "aws_eks_cluster"},
                   {"address": "aws_sqs_queue.destroyed", "mode": "managed", "type": "aws_sqs_queue"}]}}},
                 "planned_values": {"root_module": {
                   "resources": [
                     {"address": "random_id.a", "mode": "managed", "type": "random_id"},
                     {"address": "aws_alb.a", "mode": "managed", "type": "aws_alb"}],
                   "child_modules": [{"resources": [
                     {"address": "module.m.aws_docdb_cluster.a", "mode": "managed", "type": "aws_docdb_cluster", "values": {"password": "secret"}},
                     {"address": "module.m.late", "mode": "managed", "type": "aws_ecs_task_definition", "values": {"family": "late", "proxy_configuration": []}},
                     {"address": "module.m.empty", "mode": "managed", "type": "aws_ecs_task_definition", "values": {"container_definitions": "[]"}},
                     {"address": "module.m.service", "mode": "managed", "type": "aws_ecs_service", "values": {"load_balancer": [{"elb_name": "a"}]}}]}]}}}
                """);

        assertThat(check("--json", plan)).isOne();
        assertThat(findings())
                .containsExactly(
                        "missing data.aws_eks_cluster.a",
                        "runs aws_alb.a",
                        "missing module.m.aws_docdb_cluster.a",
                        "undecided module.m.late container_definitions is known only at deployment",
                        "missing module.m.empty Container list cannot be empty.",
                        "missing module.m.service loadBalancers.loadBalancerName is not supported");
    }

    @Test
    void aFileThatCannotBeCheckedNamesTheCause() throws IOException {
        assertThat(check(directory.toString(), directory.resolve("absent").toString()))
                .isEqualTo(2);
        assertThat(output.toString()).contains("has no file that is a task definition", "absent: does not exist");

        file("cut.json", DEFINITION.formatted(","));
        file("escape.yaml", "Resources: {A: {Type: \"AWS::A::\\e[2J\"}}");
        assertThat(check(directory.toString())).isEqualTo(2);
        assertThat(output.toString()).contains("cut.json: JSON not well-formed. (line 2", "AWS::A::\\u001b[2J");
    }

    @Test
    void aPlanWithMembersThatOtherServicesReject() throws IOException {
        String plan = file("plan.json", """
                        {"format_version": "1.2", "terraform_version": "1.9.0", "planned_values": {"root_module": {"resources": [
                          {"address": "zone", "mode": "managed", "type": "aws_route53_zone", "values": {"delegation_set_id": "N1"}},
                          {"address": "old", "mode": "managed", "type": "aws_eip", "values": {"id": "eipalloc-1", "public_ipv4_pool": "amazon"}},
                          {"address": "vpc", "mode": "managed", "type": "aws_vpc", "values": {"cidr_block": "10.0.0.0/16", "instance_tenancy": "default", "ipv6_netmask_length": 0}}]}}}
                        """);
        assertThat(check("--json", plan)).isOne();
        assertThat(findings()).containsExactly("missing zone DelegationSetId is not supported", "runs old", "runs vpc");
    }

    @Test
    void aTemplateGetsTheValidationOfEveryServiceAndWhatBlocksComesFirst() throws IOException {
        String template = file("stack.yaml", """
Parameters: {Outer: {Type: AWS::EC2::VPC::Id}}
Resources:
  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
  Range: {Type: AWS::EC2::VPCCidrBlock, Properties: {VpcId: !Ref Vpc, AmazonProvidedIpv6CidrBlock: true}}
  Subnet: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Vpc, CidrBlock: 10.9.0.0/24, AvailabilityZone: eu-west-1a}}
  Acl: {Type: AWS::EC2::NetworkAcl, Properties: {VpcId: !Ref Outer}}
  Deny: {Type: AWS::EC2::NetworkAclEntry, Properties: {NetworkAclId: !Ref Acl, RuleNumber: 1, Protocol: -1, RuleAction: deny, CidrBlock: 0.0.0.0/0}}
  Inner: {Type: AWS::EC2::Subnet, Properties: {VpcId: !Ref Outer, CidrBlock: 10.9.0.0/24}}
""");
        assertThat(check(template)).isOne();
        assertThat(output.toString())
                .containsSubsequence(
                        "missing  Subnet",
                        "InvalidSubnet.Range",
                        "missing  Deny",
                        "undecided Inner",
                        "stored   Range",
                        "3 run, 1 only stored, 1 undecided, 2 missing.")
                .doesNotContain("Vpc (");
    }

    @Test
    void aPlanGetsTheArgumentsThatApplyTheRest() throws IOException {
        String plan = file("plan.json", """
{"format_version": "1.2", "terraform_version": "1.9.0", "planned_values": {"root_module": {"resources": [
  {"address": "aws_network_acl.a[\\"it's\\"]", "type": "aws_network_acl",
   "values": {"ingress": [{"rule_no": 1, "action": "deny", "protocol": "-1", "cidr_block": "0.0.0.0/0"}]}},
  {"address": "aws_lb_listener.a", "type": "aws_lb_listener",
   "values": {"port": 80, "protocol": "HTTP", "default_action": [{"type": "authenticate-cognito"}]}},
  {"address": "aws_ecr_repository.a", "type": "aws_ecr_repository", "values": {"name": "app"}}]}},
 "resource_changes": [{"address": "aws_lb_listener.a", "change": {"after_unknown": {"load_balancer_arn": true}}}],
 "configuration": {"root_module": {"resources": [{"address": "aws_lb_listener.a", "expressions": {"load_balancer_arn": {}}}]}}}
""");
        assertThat(check(plan)).isOne();
        assertThat(output.toString())
                .contains(
                        "tofu apply '-exclude=aws_network_acl.a[\"it'\\''s\"]' '-exclude=aws_lb_listener.a'\n",
                        "1 run, 0 only stored, 2 missing.");
    }

    @Test
    void aDatabaseRunsWithItsDefaultPolicySnapshot() throws IOException {
        String template = """
                Resources:
                  Db:
                    Type: AWS::RDS::DBInstance
                    Properties: {Engine: %s, MultiAZ: true, DBInstanceClass: db.t3.micro, AllocatedStorage: 20, MasterUsername: app, ManageMasterUserPassword: true}
                """;
        assertThat(check(file("a.yaml", template.formatted("postgres"))))
                .as("%s", output)
                .isZero();
        assertThat(check(file("b.yaml", template.formatted("mysql"))))
                .as("%s", output)
                .isZero();
        assertThat(check(file("c.yaml", template.formatted("oracle-ee")))).isOne();
        assertThat(output.toString()).contains("oracle-ee");
    }

    @Test
    void aPlanThatHasErroredDoesNotPass() throws IOException {
        String plan = file("plan.json", """
    {"format_version": "1.2", "terraform_version": "1.9.0", "errored": true, "planned_values": {"root_module": {"resources": [
      {"address": "cluster", "mode": "managed", "type": "aws_ecs_cluster", "values": {"name": "main"}}]}}}
    """);
        assertThat(check(plan)).isOne();
        assertThat(output.toString()).contains("marked it as errored");
    }
}
