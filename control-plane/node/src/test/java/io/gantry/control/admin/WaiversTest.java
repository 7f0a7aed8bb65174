package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.gantry.control.TestEngines;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.cloudformation.Stacks;
import io.gantry.control.services.engines.client.EngineSettings;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ProxyConfiguration;
import software.amazon.awssdk.services.kms.KmsClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

final class WaiversTest {
    private static final String RECOVERY = "dynamodb:PointInTimeRecoverySpecification.PointInTimeRecoveryEnabled";

    private TestNode node = new TestNode();

    private JsonNode call(String call, String... names) {
        var request = JsonNodeFactory.instance.objectNode();
        List.of(names).forEach(request.putArray("names")::add);
        return new WaiverCalls(node.context, node.catalog, node.logic.modules())
                .byName()
                .get(call)
                .answer(request)
                .path("waivers");
    }

    private List<String> relying(String name) {
        return call("waivers")
                .valueStream()
                .filter(waiver -> waiver.path("name").asString().equals(name))
                .flatMap(waiver -> waiver.path("resources").valueStream())
                .map(JsonNode::asString)
                .toList();
    }

    @Test
    void aWaivedMemberIsEchoedUntilItsResourceIsDeleted() throws Exception {
        CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());
        Runnable create =
                () -> logs.createLogGroup(r -> r.logGroupName("/ecs/web").kmsKeyId("key"));
        assertThatThrownBy(create::run)
                .hasMessageContaining(
                        "kmsKeyId. The operator can accept it without effect: gantry waivers add logs:kmsKeyId");

        call("waivers-add", "logs:KmsKeyId");
        create.run();
        logs.createLogGroup(r -> r.logGroupName("/other/web"));
        logs.createLogGroup(r -> r.logGroupName("web"));
        logs.putRetentionPolicy(r -> r.logGroupName("/ecs/web").retentionInDays(7));
        logs.deleteRetentionPolicy(r -> r.logGroupName("/ecs/web"));
        logs.createLogStream(r -> r.logGroupName("/ecs/web").logStreamName("a"));
        logs.deleteLogStream(r -> r.logGroupName("/ecs/web").logStreamName("a"));

        assertThat(node.restored()
                        .client(CloudWatchLogsClient.builder())
                        .describeLogGroups()
                        .logGroups())
                .extracting(LogGroup::kmsKeyId)
                .containsExactly("key", null, null);
        assertThat(relying("logs:kmsKeyId")).singleElement().asString().contains(":log-group:/ecs/web");

        logs.deleteLogGroup(r -> r.logGroupName("/ecs/web"));
        assertThat(relying("logs:kmsKeyId")).isEmpty();

        assertThat(call("waivers-remove", "logs:kmsKeyId")).isEmpty();
        assertThatThrownBy(create::run).hasMessageContaining("gantry waivers add");
    }

    @Test
    void aTablesRecoveryIsEchoedAsAwsShowsItAndCanBeSwitchedOff() {
        HttpServer engine = TestEngines.serve(_ -> "{\"TableDescription\":{},\"Table\":{\"TableStatus\":\"ACTIVE\"}}");
        try {
            node = new TestNode(
                    State.EMPTY,
                    MachineProvider.NONE,
                    new EngineSettings(Map.of(), 1024, null, TestEngines.endpoint(engine.getAddress()), 20, null));
            DynamoDbClient tables = node.client(DynamoDbClient.builder());
            Consumer<Boolean> recover = on -> tables.updateContinuousBackups(r ->
                    r.tableName("orders").pointInTimeRecoverySpecification(it -> it.pointInTimeRecoveryEnabled(on)));
            Function<String, String> status = name -> tables.describeContinuousBackups(r -> r.tableName(name))
                    .continuousBackupsDescription()
                    .pointInTimeRecoveryDescription()
                    .pointInTimeRecoveryStatusAsString();
            tables.createTable(r -> r.tableName("orders"));
            assertThatThrownBy(() -> recover.accept(true)).hasMessageContaining("gantry waivers add " + RECOVERY);

            call("waivers-add", RECOVERY);
            recover.accept(true);
            assertThat(status.apply("orders")).isEqualTo("ENABLED");
            recover.accept(false);
            assertThat(status.apply("orders")).isEqualTo("DISABLED");

            new Stacks(node).deploy("s", """
Resources:
  Table:
    Type: AWS::DynamoDB::Table
    Properties: {TableName: carts, KeySchema: [{AttributeName: id, KeyType: HASH}], PointInTimeRecoverySpecification: {PointInTimeRecoveryEnabled: true}}
""").succeeded();
            assertThat(status.apply("carts")).isEqualTo("ENABLED");
            assertThat(relying(RECOVERY)).singleElement().asString().endsWith(":table/carts");
        } finally {
            engine.stop(0);
        }
    }

    @Test
    void onlyTheRevisionThatWasGivenAMemberEchoesIt() {
        EcsClient ecs = node.client(EcsClient.builder());
        var proxy = ProxyConfiguration.builder().containerName("app").build();
        Consumer<ProxyConfiguration> register = given -> ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image("app")
                        .memory(64)
                        .build())
                .proxyConfiguration(given));
        assertThatThrownBy(() -> register.accept(proxy))
                .hasMessageContaining("gantry waivers add ecs:proxyConfiguration");

        call("waivers-add", "ecs:proxyConfiguration");
        register.accept(proxy);
        register.accept(null);

        assertThat(Stream.of("web:1", "web:2")
                        .map(name -> ecs.describeTaskDefinition(r -> r.taskDefinition(name))
                                .taskDefinition()
                                .proxyConfiguration()))
                .containsExactly(proxy, null);
    }

    @Test
    void aMemberOfAResourceWithAGeneratedIdIsEchoed() {
        KmsClient kms = node.client(KmsClient.builder());
        call("waivers-add", "kms:MultiRegion");

        String waived = kms.createKey(r -> r.multiRegion(true)).keyMetadata().keyId();
        String plain = kms.createKey().keyMetadata().keyId();

        assertThat(kms.describeKey(r -> r.keyId(waived)).keyMetadata().multiRegion())
                .isTrue();
        assertThat(kms.describeKey(r -> r.keyId(plain)).keyMetadata().multiRegion())
                .isFalse();
    }

    @Test
    void aStackSkipsWaivedTypesAndProperties() {
        var stacks = new Stacks(node);
        String template = """
Resources:
  Cdn: {Type: AWS::CloudFront::Distribution}
  Logs: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: real, KmsKeyId: key}}
""";
        assertThatThrownBy(() -> stacks.deploy("s", template))
                .hasMessageContaining("gantry waivers add AWS::CloudFront::Distribution");
        call("waivers-add", "AWS::CloudFront::*");
        assertThatThrownBy(() -> stacks.deploy("s", template))
                .hasMessageContaining("gantry waivers add AWS::Logs::LogGroup.KmsKeyId");
        call("waivers-add", "AWS::Logs::LogGroup.KmsKeyId");

        assertThat(stacks.deploy("s", template).succeeded().ids())
                .isEqualTo(Map.of("Cdn", "skipped-cdn", "Logs", "real"));
        assertThat(relying("AWS::CloudFront::*")).singleElement().asString().startsWith("Cdn of arn:");
        assertThat(relying("AWS::Logs::LogGroup.KmsKeyId"))
                .singleElement()
                .asString()
                .startsWith("Logs of arn:");

        stacks.delete("s").succeeded();
        assertThat(relying("AWS::CloudFront::*")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dynamodb:ResourcePolicy", "ecs:serviceConnectConfiguration.services.tls",
                        "rds:EnableIAMDatabaseAuthentication",
                "rds:DBSecurityGroups", "AWS::DynamoDB::Table.ResourcePolicy", "AWS::ECS::SomePolicy"
            })
    void protectionCannotBeWaived(String name) {
        assertThatThrownBy(() -> call("waivers-add", name))
                .hasMessageContaining("authentication, security groups, policies or TLS");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "*",
                "logs:logGroupName",
                "s3:IfMatchSize",
                "AWS::Logs::LogGroup",
                "AWS::Logs::LogGroup.Nothing"
            })
    void aNameThatIsNotRejectedAddsNothing(String name) {
        assertThatThrownBy(() -> call("waivers-add", "logs:kmsKeyId", name))
                .hasMessageContaining("Use the name that the error gives");
        assertThat(call("waivers")).isEmpty();
    }
}
