package io.gantry.control.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.services.lambda.TestFunctions;
import io.gantry.control.services.sts.Iam;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;
import software.amazon.awssdk.services.lambda.model.VpcConfig;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.Tag;

/** A Deny on the condition keys of Lambda and RDS takes effect, and only where it matches. */
final class ConditionKeysTest {
    private static final String DENIED = "explicit deny";
    private static final Tag LIVE = Tag.builder().key("stage").value("live").build();

    private final TestNode node = new TestNode();
    private final Ec2Client ec2 = node.client(Ec2Client.builder());
    private final RdsClient rds = node.client(RdsClient.builder());
    private final String role =
            new Iam(node.client(IamClient.builder())).role("function", Iam.trust("Service", "lambda.amazonaws.com"));
    private final Subnet subnet = ec2.describeSubnets().subnets().getFirst();
    private final String group =
            ec2.createSecurityGroup(r -> r.groupName("g").description("g")).groupId();
    private final VpcConfig network = VpcConfig.builder()
            .subnetIds(subnet.subnetId())
            .securityGroupIds(group)
            .build();

    private static String condition(String operator, String key, String value) {
        return "{\"%s\": {\"%s\": \"%s\"}}".formatted(operator, key, value);
    }

    private LambdaClient lambdaDeniedIf(String condition) {
        return node.client(LambdaClient.builder(), TestNode.REGION, TestUsers.deniedIf(node, "lambda:*", condition));
    }

    private RdsClient rdsDeniedIf(String key, String value) {
        return node.client(
                RdsClient.builder(),
                TestNode.REGION,
                TestUsers.deniedIf(node, "rds:*", condition("StringEquals", key, value)));
    }

    private Consumer<CreateFunctionRequest.Builder> inNetwork(String name) {
        return TestFunctions.function(name, role).andThen(r -> r.vpcConfig(network));
    }

    private static Consumer<CreateDbInstanceRequest.Builder> database(String name) {
        return r -> r.dbInstanceIdentifier(name)
                .engine("postgres")
                .dbInstanceClass("db.t3.micro")
                .allocatedStorage(20)
                .masterUsername("app")
                .masterUserPassword("correct-horse");
    }

    @Test
    void aFunctionCannotEnterADeniedNetwork() {
        node.client(LambdaClient.builder()).createFunction(TestFunctions.function("outside", role));
        for (String condition : List.of(
                condition("StringEquals", "lambda:VpcIds", subnet.vpcId()),
                condition("ForAnyValue:StringEquals", "lambda:SubnetIds", subnet.subnetId()),
                condition("ForAnyValue:StringEquals", "lambda:SecurityGroupIds", group))) {
            LambdaClient user = lambdaDeniedIf(condition);
            assertThatThrownBy(() -> user.createFunction(inNetwork("inside"))).hasMessageContaining(DENIED);
            assertThatThrownBy(() -> user.updateFunctionConfiguration(
                            r -> r.functionName("outside").vpcConfig(network)))
                    .hasMessageContaining(DENIED);
            assertThat(user.updateFunctionConfiguration(
                                    r -> r.functionName("outside").timeout(9))
                            .timeout())
                    .isEqualTo(9);
        }
    }

    @Test
    void aPolicyCanRequireANetwork() {
        LambdaClient user = lambdaDeniedIf(condition("Null", "lambda:VpcIds", "true"));
        assertThatThrownBy(() -> user.createFunction(TestFunctions.function("outside", role)))
                .hasMessageContaining(DENIED);
        user.createFunction(inNetwork("inside"));
        assertThat(user.updateFunctionConfiguration(
                                r -> r.functionName("inside").timeout(9))
                        .timeout())
                .isEqualTo(9);
        assertThatThrownBy(() -> user.updateFunctionConfiguration(
                        r -> r.functionName("inside").vpcConfig(_ -> {})))
                .hasMessageContaining(DENIED);
    }

    @ParameterizedTest
    @CsvSource({
        "rds:db-tag/stage, live",
        "rds:DatabaseClass, db.t3.small",
        "rds:DatabaseEngine, mariadb",
        "rds:DatabaseName, orders",
        "rds:StorageSize, 30",
        "rds:StorageEncrypted, true"
    })
    void anExistingInstanceHasItsTagsAndSettingsAsKeys(String key, String value) {
        rds.createDBInstance(database("other"));
        rds.createDBInstance(database("shop")
                .andThen(r -> r.tags(LIVE)
                        .dbInstanceClass("db.t3.small")
                        .engine("mariadb")
                        .dbName("orders")
                        .allocatedStorage(30)
                        .storageEncrypted(true)));
        RdsClient user = rdsDeniedIf(key, value);
        assertThatThrownBy(() -> user.deleteDBInstance(
                        r -> r.dbInstanceIdentifier("Shop").skipFinalSnapshot(true)))
                .hasMessageContaining(DENIED);
        assertThat(user.deleteDBInstance(r -> r.dbInstanceIdentifier("other").skipFinalSnapshot(true))
                        .dbInstance()
                        .dbInstanceStatus())
                .isEqualTo("deleting");
    }

    @ParameterizedTest
    @CsvSource({"rds:StorageEncrypted, true", "rds:DatabaseName, orders"})
    void anInstanceOfAClusterHasTheClustersStorage(String key, String value) {
        rds.createDBCluster(r -> r.dbClusterIdentifier("c")
                .engine("aurora-postgresql")
                .databaseName("orders")
                .storageEncrypted(true)
                .masterUsername("app")
                .masterUserPassword("correct-horse"));
        rds.createDBInstance(r -> r.dbInstanceIdentifier("i")
                .dbClusterIdentifier("c")
                .engine("aurora-postgresql")
                .dbInstanceClass("db.t3.medium"));
        assertThatThrownBy(() -> rdsDeniedIf(key, value).deleteDBInstance(r -> r.dbInstanceIdentifier("i")))
                .hasMessageContaining(DENIED);
    }

    @Test
    void eachTypeHasATagKeyOfItsOwn() {
        rds.createDBParameterGroup(r -> r.dbParameterGroupName("p")
                .dbParameterGroupFamily("postgres17")
                .description("p")
                .tags(LIVE));
        assertThatThrownBy(() -> rdsDeniedIf("rds:pg-tag/stage", "live")
                        .deleteDBParameterGroup(r -> r.dbParameterGroupName("p")))
                .hasMessageContaining(DENIED);
        rdsDeniedIf("rds:db-tag/stage", "live").deleteDBParameterGroup(r -> r.dbParameterGroupName("p"));
    }

    @Test
    void theTagsOfARequestAreKeys() {
        RdsClient user = rdsDeniedIf("rds:req-tag/stage", "live");
        assertThatThrownBy(() -> user.createDBInstance(database("shop").andThen(r -> r.tags(LIVE))))
                .hasMessageContaining(DENIED);
        String arn = user.createDBInstance(database("shop")).dbInstance().dbInstanceArn();
        assertThatThrownBy(() -> user.addTagsToResource(r -> r.resourceName(arn).tags(LIVE)))
                .hasMessageContaining(DENIED);
    }

    @Test
    void removingAPermissionHasItsPrincipal() {
        LambdaClient owner = node.client(LambdaClient.builder());
        owner.createFunction(TestFunctions.function("f", role));
        for (String service : List.of("sns", "s3")) {
            owner.addPermission(r -> r.functionName("f")
                    .statementId(service)
                    .action("lambda:InvokeFunction")
                    .principal(service + ".amazonaws.com"));
        }
        LambdaClient user = lambdaDeniedIf(condition("StringNotEquals", "lambda:Principal", "sns.amazonaws.com"));

        user.removePermission(r -> r.functionName("f").statementId("sns"));
        assertThatThrownBy(() -> user.removePermission(r -> r.functionName("f").statementId("s3")))
                .hasMessageContaining(DENIED);
    }
}
