package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;

class NestedStacksTest {
    private static final String CHILD = """
            Parameters: {Days: {Type: Number}}
            Resources:
              Logs: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: inner, RetentionInDays: !Ref Days}}
            Outputs: {Days: {Value: !Ref Days}}
            """;
    private static final String PARENT = """
            Parameters: {Inner: {Type: Number}, Outer: {Type: Number, Default: 1}}
            Resources:
              Child:
                Type: AWS::CloudFormation::Stack
                Properties:
                  TemplateURL: https://s3.us-east-1.amazonaws.com/templates/child.yaml
                  Parameters: {Days: !Ref Inner}
              Logs: {Type: AWS::Logs::LogGroup, DependsOn: Child, Properties: {LogGroupName: outer, RetentionInDays: !Ref Outer}}
            Outputs: {Days: {Value: !GetAtt Child.Outputs.Days}}
            """;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));

    @BeforeEach
    void uploadChild() {
        s3.createBucket(r -> r.bucket("templates"));
        upload(CHILD);
    }

    @Test
    void aNestedStackFollowsItsParent() {
        var created = stacks.deploy("parent", PARENT, "Inner=3").succeeded();
        assertThat(created.outputs()).containsEntry("Days", "3");
        assertThat(stacks.describe(created.ids().get("Child")).parentId())
                .isEqualTo(stacks.describe("parent").stackId());

        assertThat(stacks.deploy("parent", PARENT, "Inner=5").succeeded().outputs())
                .containsEntry("Days", "5");
        stacks.deploy("parent", PARENT, "Inner=5", "Outer=3").succeeded();
        assertThat(retentions(node)).containsExactly(5, 3);

        stacks.delete("parent").succeeded();
        assertThat(stacks.client.describeStacks().stacks()).isEmpty();
        assertThat(retentions(node)).isEmpty();
    }

    @Test
    void aFailureOnEitherSideRollsBothBack() {
        // A retention of 2 days is not valid.
        var failed = stacks.deploy("first", PARENT, "Inner=2");
        assertThat(failed.status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(failed.failures()).singleElement().asString().contains("was not successfully created: Logs: ");
        assertThat(stacks.client.describeStacks().stacks()).hasSize(1);

        stacks.deploy("parent", PARENT, "Inner=3").succeeded();
        assertThat(stacks.deploy("parent", PARENT, "Inner=2").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(stacks.deploy("parent", PARENT, "Inner=5", "Outer=2").status())
                .isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        upload(CHILD.replace("RetentionInDays: !Ref Days", "RetentionInDays: 2"));
        assertThat(stacks.deploy("parent", PARENT, "Inner=3").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        upload("Resources: [");
        assertThat(stacks.deploy("parent", PARENT, "Inner=3").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(retentions(node)).containsExactly(3, 1);
    }

    private void upload(String template) {
        upload("child.yaml", template);
    }

    private void upload(String key, String template) {
        s3.putObject(r -> r.bucket("templates").key(key), RequestBody.fromString(template));
    }

    private static List<Integer> retentions(TestNode node) {
        return node.client(CloudWatchLogsClient.builder()).describeLogGroups().logGroups().stream()
                .map(group -> group.retentionInDays())
                .toList();
    }

    @Test
    void aNestedStackKeepsItsResourcesUntilTheRootCommits() {
        String middle = """
   Parameters: {Days: {Type: Number}}
   Resources:
     Leaf:
       Type: AWS::CloudFormation::Stack
       Properties: {TemplateURL: "https://s3.us-east-1.amazonaws.com/templates/leaf.yaml", Parameters: {Days: !Ref Days}}
   Outputs: {Days: {Value: !GetAtt Leaf.Outputs.Days}}
   """;
        String leaf = CHILD.replace("{Value: !Ref Days}", "{Value: !Ref Days, Export: {Name: inner}}");
        upload(middle);
        upload("leaf.yaml", leaf);
        stacks.deploy("parent", PARENT, "Inner=3").succeeded();
        var logs = node.client(CloudWatchLogsClient.builder());
        logs.createLogStream(r -> r.logGroupName("inner").logStreamName("data"));

        upload("leaf.yaml", leaf.replace("inner", "moved"));
        var failed = stacks.deploy("parent", PARENT, "Inner=5", "Outer=2");
        assertThat(failed.failures()).singleElement().asString().startsWith("Logs: ");
        assertThat(stacks.client.describeStacks().stacks())
                .extracting(each -> each.stackStatusAsString())
                .hasSize(3)
                .containsOnly("UPDATE_ROLLBACK_COMPLETE");
        assertThat(logs.describeLogStreams(r -> r.logGroupName("inner")).logStreams())
                .hasSize(1);
        assertThat(retentions(node)).containsExactly(3, 1);
        assertThat(stacks.client.listExports().exports())
                .extracting(each -> each.name() + each.value())
                .containsExactly("inner3");

        assertThat(stacks.deploy("parent", PARENT, "Inner=5").succeeded().outputs())
                .containsEntry("Days", "5");
        assertThat(stacks.client.describeStacks().stacks())
                .extracting(each -> each.stackStatusAsString())
                .containsOnly("UPDATE_COMPLETE");
        assertThat(logs.describeLogGroups().logGroups())
                .extracting(each -> each.logGroupName())
                .containsExactly("moved", "outer");
    }

    @Test
    void aSecretIsResolvedOnlyInTheNestedStack() {
        node.client(SecretsManagerClient.builder())
                .createSecret(r -> r.name("name").secretString("hidden"));
        upload(CHILD.replace("Number", "String").replace("inner, RetentionInDays: ", ""));
        var created = stacks.deploy(
                        "parent", PARENT.replace("!Ref Inner", "'{{resolve:secretsmanager:name}}'"), "Inner=1")
                .succeeded();
        assertThat(stacks.describe(created.ids().get("Child"))
                        .parameters()
                        .getFirst()
                        .parameterValue())
                .isEqualTo("{{resolve:secretsmanager:name}}");
        assertThat(node.client(CloudWatchLogsClient.builder())
                        .describeLogGroups()
                        .logGroups())
                .extracting(each -> each.logGroupName())
                .contains("hidden");
    }

    @Test
    @Tag("slow")
    void aRootHasALimitedNumberOfNestedStacks() {
        upload("Resources: {Handle: {Type: AWS::CloudFormation::WaitConditionHandle}}");
        var template = new StringBuilder("Resources:\n");
        for (int index = 0; index <= 200; index++) {
            template.append(
                    "  S%d: {Type: AWS::CloudFormation::Stack, Properties: {TemplateURL: 'https://s3.us-east-1.amazonaws.com/templates/child.yaml'}}\n"
                            .formatted(index));
        }
        var result = stacks.deploy("root", template.toString());
        assertThat(result.status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(result.failures()).anyMatch(each -> each.contains("at most 200 nested stacks"));
    }
}
