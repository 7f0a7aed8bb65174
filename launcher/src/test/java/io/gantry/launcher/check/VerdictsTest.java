package io.gantry.launcher.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the check decides, and what it leaves undecided. */
class VerdictsTest {
    @TempDir
    Path directory;

    private Checker.Result check(String text) throws IOException {
        Checker.Result result = new Checker(Map.of())
                .check(Files.writeString(directory.resolve("file"), text))
                .getFirst();
        assertThat(result.error()).isNull();
        return result;
    }

    private List<String> verdicts(String text) throws IOException {
        return check(text).findings().stream()
                .map(each -> "%s %s %s"
                        .formatted(each.verdict(), each.subject(), each.detail())
                        .strip())
                .toList();
    }

    private static String balancerPlan(String type, String balancer) {
        return new PlanText()
                .resource(
                        "aws_lb_listener.a",
                        "port: 7000, protocol: TCP, default_action: [{type: forward}]",
                        "load_balancer_arn: true, default_action: [{target_group_arn: true}]",
                        "load_balancer_arn: {references: [%s]}, default_action: [{target_group_arn: {references: [local.group]}}]"
                                .formatted(balancer))
                .resource(
                        "aws_lb.a",
                        "name: a, load_balancer_type: " + type,
                        "subnets: true",
                        "subnets: {references: [local.subnets]}")
                .toString();
    }

    @Test
    void aListenerIsTriedOnItsOwnBalancerOrOnAStandInThatSuitsIt() throws IOException {
        assertThat(verdicts(balancerPlan("network", "aws_lb.a.arn, aws_lb.a")))
                .containsExactly("RUNS aws_lb_listener.a", "RUNS aws_lb.a");
        assertThat(verdicts(balancerPlan("application", "local.balancer")))
                .containsExactly("RUNS aws_lb_listener.a", "RUNS aws_lb.a");
        assertThat(verdicts(balancerPlan("application", "aws_lb.a.arn, aws_lb.a"))
                        .getFirst())
                .doesNotStartWith("RUNS")
                .contains("TCP");
    }

    @Test
    void anErrorOfAnExactRequestIsMissingAndAnyOtherIsUndecided() throws IOException {
        String subnet = "cidr_block: 10.9.0.0/24";
        assertThat(verdicts(new PlanText()
                        .resource(
                                "aws_subnet.exact",
                                subnet,
                                "vpc_id: true",
                                "vpc_id: {references: [aws_vpc.a.id, aws_vpc.a]}")
                        .resource("aws_subnet.hidden", subnet, "vpc_id: true", "vpc_id: {references: [local.vpc]}")
                        .resource(
                                "aws_security_group.literal",
                                "name: a, description: a, vpc_id: vpc-0123",
                                "",
                                "vpc_id: {constant_value: vpc-0123}")
                        .resource(
                                "aws_vpc.a",
                                "cidr_block: 10.0.0.0/16, future: true, other_default: true",
                                "",
                                "future: {constant_value: true}")
                        .resource(
                                "aws_iam_policy.a",
                                "name: a",
                                "policy: true",
                                "policy: {references: [aws_vpc.a.arn, aws_vpc.a]}")
                        .toString()))
                .satisfiesExactly(
                        each -> assertThat(each)
                                .startsWith("MISSING aws_subnet.exact")
                                .contains("InvalidSubnet.Range"),
                        each -> assertThat(each)
                                .startsWith("UNDECIDED aws_subnet.hidden")
                                .contains("InvalidSubnet.Range"),
                        each -> assertThat(each).isEqualTo("UNDECIDED aws_security_group.literal it needs vpc-0123"),
                        each -> assertThat(each).isEqualTo("UNDECIDED aws_vpc.a the check does not try future"),
                        each -> assertThat(each)
                                .isEqualTo("UNDECIDED aws_iam_policy.a PolicyDocument is known only at deployment"));
    }

    @Test
    void membersBehindADynamicReferenceAreChecked() throws IOException {
        String template = """
                Resources:
                  Db:
                    Type: AWS::RDS::DBCluster
                    Properties:
                      Engine: aurora-postgresql
                      MasterUsername: '{{resolve:secretsmanager:db:SecretString:username}}'
                      MasterUserPassword: '{{resolve:ssm-secure:/db/password}}'
                      EnableIAMDatabaseAuthentication: %s
                """;
        assertThat(verdicts(template.formatted(true)))
                .singleElement()
                .asString()
                .startsWith("MISSING Db")
                .contains("EnableIAMDatabaseAuthentication");
        assertThat(verdicts(template.formatted(false)))
                .containsExactly(
                        "UNDECIDED Db it needs the secret db", "UNDECIDED Db it needs the parameter /db/password");
    }

    @Test
    void theAdviceNamesAWaiverOnlyIfThereIsOne() throws IOException {
        assertThat(check(new PlanText()
                                .resource("aws_cloudwatch_log_group.a", "name: a, kms_key_id: key", "", "")
                                .resource(
                                        "aws_dynamodb_table.a",
                                        "name: a, point_in_time_recovery: [{enabled: true}]",
                                        "",
                                        "")
                                .resource(
                                        "aws_db_instance.a",
                                        "engine: postgres, iam_database_authentication_enabled: true",
                                        "",
                                        "")
                                .toString())
                        .findings())
                .filteredOn(each -> each.verdict() == Finding.Verdict.MISSING)
                .extracting(Finding::advice)
                .satisfiesExactly(
                        each -> assertThat(each).endsWith("gantry waivers add logs:kmsKeyId"),
                        each -> assertThat(each)
                                .endsWith(
                                        "gantry waivers add dynamodb:PointInTimeRecoverySpecification.PointInTimeRecoveryEnabled"),
                        each -> assertThat(each).doesNotContain("waivers"));
        assertThat(check("Resources: {A: {Type: AWS::CloudFront::Distribution}}")
                        .findings()
                        .getFirst()
                        .advice())
                .endsWith("gantry waivers add AWS::CloudFront::Distribution");
    }

    @Test
    void whatAnInstallationOrItsClientMustProvideIsNamed() throws IOException {
        assertThat(verdicts(new PlanText()
                        .resource(
                                "aws_dynamodb_table.a",
                                "name: table, billing_mode: PAY_PER_REQUEST, hash_key: id, attribute: [{name: id, type: S}]",
                                "",
                                "")
                        .resource("aws_s3_bucket.a", "bucket: assets, region: us-east-1", "", "")
                        .resource("aws_route53_zone.a", "name: example.com", "", "")
                        .resource(
                                "aws_route53_record.a",
                                "name: a.example.com, type: A, ttl: 60, records: [192.0.2.1]",
                                "zone_id: true",
                                "zone_id: {references: [aws_route53_zone.a.zone_id, aws_route53_zone.a]}")
                        .toString()))
                .satisfiesExactly(
                        each -> assertThat(each).startsWith("UNDECIDED").contains("dynamodb-engine"),
                        each -> assertThat(each).startsWith("UNDECIDED").contains("account id in front"),
                        each -> assertThat(each).isEqualTo("RUNS aws_route53_zone.a"),
                        each -> assertThat(each).isEqualTo("RUNS aws_route53_record.a"));
    }

    @Test
    void importsAndOpenConditionsAreUndecided() throws IOException {
        assertThat(verdicts("""
                Parameters: {Database: {Type: String}}
                Conditions: {Documents: !Equals [!Ref Database, documents]}
                Resources:
                  Db: {Type: AWS::DocDB::DBInstance, Condition: Documents}
                  Acl: {Type: AWS::EC2::NetworkAcl, Properties: {VpcId: !ImportValue vpc}}
                """))
                .containsExactly(
                        "UNDECIDED Db it is missing if the condition Documents holds",
                        "UNDECIDED Acl it needs the export vpc");
    }

    @Test
    void anExclusionTakesItsDependentsThroughModules() throws IOException {
        Exclusions exclusions = check("""
                format_version: "1.2"
                terraform_version: 1.11.5
                planned_values:
                  root_module:
                    resources:
                      - {address: 'aws_docdb_cluster.a["x.y"]', type: aws_docdb_cluster}
                      - {address: aws_ecs_service.a, type: aws_ecs_service}
                      - {address: aws_sqs_queue.unrelated, type: aws_sqs_queue}
                      - {address: aws_sqs_queue.hidden, type: aws_sqs_queue}
                    child_modules:
                      - resources:
                          - {address: 'module.m[0].random_id.uses', type: random_id}
                          - {address: 'module.m[0].random_id.other', type: random_id}
                      - resources: [{address: module.after.random_id.a, type: random_id}]
                resource_changes: [{address: aws_sqs_queue.hidden, change: {after_unknown: {policy: true}}}]
                configuration:
                  root_module:
                    resources:
                      - {address: aws_docdb_cluster.a}
                      - {address: aws_ecs_service.a, expressions: {name: {references: ['module.m[0].used', 'module.m[0]']}}}
                      - {address: aws_sqs_queue.unrelated, expressions: {name: {references: ['module.m[0].other', 'module.m[0]']}}}
                      - {address: aws_sqs_queue.hidden, expressions: {policy: {references: [local.policy]}}}
                    module_calls:
                      after: {depends_on: [module.m], module: {resources: [{address: random_id.a}]}}
                      m:
                        expressions: {host: {references: ['aws_docdb_cluster.a["x.y"].endpoint', 'aws_docdb_cluster.a["x.y"]', aws_docdb_cluster.a]}}
                        module:
                          resources:
                            - {address: random_id.uses, expressions: {prefix: {references: [var.host]}}}
                            - {address: random_id.other}
                          outputs:
                            used: {expression: {references: [random_id.uses.hex, random_id.uses]}}
                            other: {expression: {references: [random_id.other.hex, random_id.other]}}
                """).exclusions();
        assertThat(exclusions.dependents())
                .isEqualTo(Map.of(
                        "aws_docdb_cluster.a[\"x.y\"]",
                        List.of("aws_ecs_service.a", "module.after.random_id.a", "module.m[0].random_id.uses")));
        assertThat(exclusions.services()).containsExactly("aws_ecs_service.a");
        assertThat(exclusions.possibleDependents()).containsExactly("aws_sqs_queue.hidden");
    }

    @Test
    void anErroredPlanNamesTheTypeThatCouldNotBeRead() throws IOException {
        Checker.Result result = check("""
                format_version: "1.2"
                terraform_version: 1.11.5
                errored: true
                configuration: {root_module: {resources: [{address: data.aws_msk_cluster.a, mode: data, type: aws_msk_cluster}]}}
                """);
        assertThat(result.exclusions().arguments()).containsExactly("-exclude=data.aws_msk_cluster.a");
    }

    /** Writes a plan of new resources in YAML, which the check reads as it does JSON. */
    private static final class PlanText {
        private final StringBuilder values = new StringBuilder();
        private final StringBuilder changes = new StringBuilder();
        private final StringBuilder configuration = new StringBuilder();

        PlanText resource(String address, String known, String unknown, String expressions) {
            values.append("{address: %s, type: %s, values: {%s}},"
                    .formatted(address, address.substring(0, address.indexOf('.')), known));
            changes.append("{address: %s, change: {after_unknown: {%s}}},".formatted(address, unknown));
            configuration.append("{address: %s, expressions: {%s}},".formatted(address, expressions));
            return this;
        }

        @Override
        public String toString() {
            return """
                    format_version: "1.2"
                    terraform_version: 1.11.5
                    planned_values: {root_module: {resources: [%s]}}
                    resource_changes: [%s]
                    configuration: {root_module: {resources: [%s]}}
                    """.formatted(values, changes, configuration);
        }
    }
}
