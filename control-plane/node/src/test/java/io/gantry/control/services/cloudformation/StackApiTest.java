package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.services.cloudformation.core.StackState;
import java.io.IOException;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.AlreadyExistsException;
import software.amazon.awssdk.services.cloudformation.model.InsufficientCapabilitiesException;
import software.amazon.awssdk.services.cloudformation.model.Tag;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.resourcegroupstaggingapi.ResourceGroupsTaggingApiClient;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.TagResourcesRequest;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

class StackApiTest {
    private static final String GROUP =
            "Resources: {Group: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: g}}}";

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final CloudFormationClient client = stacks.client;

    @Test
    void anExportInUseCannotChangeOrGo() {
        String exporter = GROUP + "\nOutputs: {Name: {Value: %s, Export: {Name: shared}}}";
        String importer =
                "Resources: {Group: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: !ImportValue shared}}}";
        assertThatThrownBy(() -> stacks.deploy("user", importer)).hasMessageContaining("No export named shared found.");
        stacks.deploy("base", exporter.formatted("one")).succeeded();
        assertThat(stacks.deploy("user", importer).succeeded().ids()).containsEntry("Group", "one");
        assertThat(client.listImports(r -> r.exportName("shared")).imports()).containsExactly("user");

        stacks.deploy("base", exporter.formatted("two"));
        stacks.deploy("base", GROUP);
        stacks.deploy("rival", exporter.formatted("one").replace(": g}", ": h}"));
        assertThat(stacks.events("base"))
                .extracting(each -> each.resourceStatusReason())
                .contains(
                        "Export shared cannot be updated as it is in use by user",
                        "Export shared cannot be deleted as it is in use by user");
        assertThat(stacks.events("rival"))
                .anyMatch(each -> String.valueOf(each.resourceStatusReason())
                        .startsWith("Export with name shared is already exported by stack base"));
        assertThat(client.listExports().exports())
                .extracting(each -> each.value())
                .containsExactly("one");
        assertThatThrownBy(() -> stacks.delete("base")).hasMessageContaining("in use by user");

        stacks.delete("user").succeeded();
        stacks.delete("base").succeeded();
        assertThat(client.listExports().exports()).isEmpty();
    }

    @Test
    void noSecretIsPlainInTheStateOrAnEvent() throws IOException {
        node.client(SecretsManagerClient.builder())
                .createSecret(r -> r.name("db").secretString("resolved-secret"));
        String template = """
                Parameters:
                  Password: {Type: String, NoEcho: true}
                Resources:
                  Secret:
                    Type: AWS::SecretsManager::Secret
                    Properties: {Name: copy, SecretString: !Sub "literal-secret ${Password} {{resolve:secretsmanager:db}}"}
                Outputs:
                  Shown: {Value: !Ref Password, Export: {Name: shown}}
                """;
        stacks.deploy("s", template, "Password=noecho-secret").succeeded();
        assertThat(node.client(SecretsManagerClient.builder())
                        .getSecretValue(r -> r.secretId("copy"))
                        .secretString())
                .isEqualTo("literal-secret noecho-secret resolved-secret");
        assertThat(stacks.describe("s").parameters().getFirst().parameterValue())
                .isEqualTo("****");

        String echoed =
                "Parameters: {P: {Type: String, NoEcho: true}}\nResources: {Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: %s}}}";
        assertThat(stacks.deploy("t", echoed.formatted("!Ref P"), "P=noecho-secret")
                        .failures())
                .singleElement()
                .asString()
                .contains("****");
        assertThat(stacks.deploy("u", echoed.formatted("'{{resolve:secretsmanager:db}}'"), "P=")
                        .failures())
                .singleElement()
                .asString()
                .contains("****");

        var rows = new StringBuilder();
        Schema.installed().tables().stream()
                .filter(table -> table.storedType() != null)
                .forEach(table -> table.forEachStored(node.log.state(), rows::append));
        assertThat(rows.toString())
                .contains("AWS::SecretsManager::Secret")
                .doesNotContain("literal-secret", "noecho-secret", "resolved-secret");
    }

    @Test
    void anUpdateTakesTheLatestParameterAndTheStacksTags() {
        SsmClient ssm = node.client(SsmClient.builder());
        ssm.putParameter(r -> r.name("days").type("String").value("1"));
        stacks.deploy("s", GROUP.replace(": g}", ": g, RetentionInDays: '{{resolve:ssm:days}}'}"))
                .succeeded();
        ssm.putParameter(r -> r.name("days").value("3").overwrite(true));
        client.updateStack(r -> r.stackName("s").usePreviousTemplate(true));
        stacks.await("s").succeeded();
        client.updateStack(r -> r.stackName("s")
                .usePreviousTemplate(true)
                .tags(Tag.builder().key("team").value("a").build()));
        stacks.await("s").succeeded();
        CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());
        assertThat(logs.describeLogGroups().logGroups().getFirst().retentionInDays())
                .isEqualTo(3);
        assertThat(logs.listTagsForResource(r -> r.resourceArn("arn:aws:logs:us-east-1:123456789012:log-group:g"))
                        .tags())
                .isEqualTo(Map.of("team", "a"));
    }

    @Test
    void theTaggingApiUpdatesEachStackWithItsParametersAndCapabilities() {
        String template = """
                Parameters: {Name: {Type: String, Default: unused, NoEcho: true}}
                Resources: {User: {Type: AWS::IAM::User, Properties: {UserName: !Ref Name}}}
                """;
        var tagging = node.client(ResourceGroupsTaggingApiClient.builder());
        IamClient iam = node.client(IamClient.builder());
        List<String> ids = List.of(stacks.begin("s", template, "Name=ann"), stacks.begin("t", template, "Name=bob"));
        var tag = TagResourcesRequest.builder()
                .resourceARNList(ids)
                .tags(Map.of("team", "a"))
                .build();
        assertThat(tagging.tagResources(tag).failedResourcesMap().values())
                .hasSize(2)
                .allMatch(failure -> failure.errorMessage().contains("CREATE_IN_PROGRESS"));
        ids.forEach(id -> stacks.await(id).succeeded());

        assertThat(tagging.tagResources(tag).failedResourcesMap()).isEmpty();
        ids.forEach(id -> stacks.await(id).succeeded());
        assertThat(iam.listUserTags(r -> r.userName("ann")).tags()).hasSize(1);
        assertThat(iam.listUserTags(r -> r.userName("bob")).tags()).hasSize(1);
        assertThat(tagging.tagResources(tag).failedResourcesMap())
                .as("unchanged tags")
                .isEmpty();

        tagging.untagResources(r -> r.resourceARNList(ids.getFirst()).tagKeys("team"));
        stacks.await("s").succeeded();
        stacks.delete("t").succeeded();
        assertThat(tagging.getResources().resourceTagMappingList()).isEmpty();
    }

    @Test
    void aStackActsAsItsCallerOrItsRole() {
        IamClient iam = node.client(IamClient.builder());
        String policy = "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Action\":\"%s\",%s}]}";
        String role = iam.createRole(r -> r.roleName("deploy")
                        .assumeRolePolicyDocument(policy.formatted(
                                "sts:AssumeRole", "\"Principal\":{\"Service\":\"cloudformation.amazonaws.com\"}")))
                .role()
                .arn();
        iam.putRolePolicy(r ->
                r.roleName("deploy").policyName("p").policyDocument(policy.formatted("logs:*", "\"Resource\":\"*\"")));
        iam.createUser(r -> r.userName("dev"));
        iam.putUserPolicy(r -> r.userName("dev")
                .policyName("p")
                .policyDocument(policy.formatted("cloudformation:*", "\"Resource\":\"*\"")));
        var key = iam.createAccessKey(r -> r.userName("dev")).accessKey();
        CloudFormationClient dev = node.client(
                CloudFormationClient.builder(),
                TestNode.REGION,
                AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));

        dev.createStack(r -> r.stackName("s").templateBody(GROUP));
        assertThat(stacks.await("s").failures()).singleElement().asString().contains("user/dev", "logs:CreateLogGroup");
        assertThatThrownBy(() -> dev.createStack(
                        r -> r.stackName("t").templateBody(GROUP).roleARN(role)))
                .hasMessageContaining("iam:PassRole");
        iam.putUserPolicy(r -> r.userName("dev")
                .policyName("pass")
                .policyDocument(policy.formatted("iam:PassRole", "\"Resource\":\"*\"")));
        dev.createStack(r -> r.stackName("t").templateBody(GROUP).roleARN(role));
        stacks.await("t").succeeded();

        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("templates"));
        s3.putObject(
                r -> r.bucket("templates").key("a/b.yaml"), RequestBody.fromString("Description: stored\n" + GROUP));
        for (String url : List.of(
                "http://localhost/templates/a/b.yaml",
                "https://templates.s3.us-east-1.amazonaws.com/a/b.yaml",
                "https://s3.amazonaws.com/templates/a%2Fb.yaml")) {
            assertThat(client.validateTemplate(r -> r.templateURL(url)).description())
                    .isEqualTo("stored");
            assertThatThrownBy(() -> dev.validateTemplate(r -> r.templateURL(url)))
                    .hasMessageContaining("S3 error");
        }
    }

    @Test
    void rejectsARequestBeforeAnythingIsCreated() {
        assertThatThrownBy(() -> stacks.begin("s", "Resources: {Db: {Type: AWS::DocDB::DBInstance}}"))
                .hasMessageContaining("[Db]");
        assertThatThrownBy(() -> stacks.begin("a/b", GROUP)).hasMessageContaining("StackName must start with a letter");
        assertThatThrownBy(() -> stacks.begin("s", GROUP.replace("Properties", "DeletionPolicy: Snapshot, Properties")))
                .hasMessageContaining("Snapshot of the resource Group");
        assertThatThrownBy(() -> client.createStack(
                        r -> r.stackName("s").templateBody(GROUP).stackPolicyBody("{}")))
                .hasMessageContaining("does not support StackPolicyBody");
        assertThatThrownBy(
                        () -> client.createStack(
                                r -> r.stackName("s")
                                        .capabilitiesWithStrings("CAPABILITY_IAM")
                                        .templateBody(
                                                "Resources: {R: {Type: AWS::IAM::Role, Properties: {RoleName: r, AssumeRolePolicyDocument: {}}}}")))
                .isInstanceOf(InsufficientCapabilitiesException.class)
                .hasMessageContaining("CAPABILITY_NAMED_IAM");
        assertThat(client.listStacks().stackSummaries()).isEmpty();
    }

    @Test
    void tokensProtectionAndRetentionInAnotherRegion() {
        CloudFormationClient there = node.client(CloudFormationClient.builder(), "eu-west-1", TestNode.ACCOUNT);
        String id = there.createStack(r -> r.stackName("s")
                        .templateBody(GROUP)
                        .clientRequestToken("t")
                        .enableTerminationProtection(true))
                .stackId();
        assertThat(there.createStack(r -> r.stackName("s").templateBody(GROUP).clientRequestToken("t"))
                        .stackId())
                .isEqualTo(id);
        assertThatThrownBy(() -> there.createStack(r -> r.stackName("s").templateBody(GROUP)))
                .isInstanceOf(AlreadyExistsException.class);
        node.time.advance(Duration.ofSeconds(2));
        assertThat(there.describeStackResource(r -> r.stackName("s").logicalResourceId("Group"))
                        .stackResourceDetail()
                        .resourceStatusAsString())
                .isEqualTo("CREATE_COMPLETE");
        assertThat(there.describeStackResources(r -> r.physicalResourceId("g")).stackResources())
                .hasSize(1);
        assertThat(client.listStacks().stackSummaries()).isEmpty();

        assertThatThrownBy(() -> there.deleteStack(r -> r.stackName("s")))
                .hasMessageContaining("TerminationProtection is enabled");
        there.updateTerminationProtection(r -> r.stackName("s").enableTerminationProtection(false));
        there.deleteStack(r -> r.stackName("s"));
        node.time.advance(Duration.ofSeconds(2));
        assertThat(there.describeStacks(r -> r.stackName(id))
                        .stacks()
                        .getFirst()
                        .stackStatusAsString())
                .isEqualTo("DELETE_COMPLETE");
        assertThat(there.describeEvents(r -> r.stackName(id)).operationEvents()).hasSize(9);
    }

    @Test
    void aDeletedStackIsForgottenAfterAWeek() throws IOException {
        String id = stacks.begin("s", GROUP);
        stacks.await(id).succeeded();
        stacks.delete("s").succeeded();
        TestNode later = node.successor(Duration.ofDays(8));
        later.time.advance(Duration.ofSeconds(5));
        assertThatThrownBy(() -> new Stacks(later).describe(id)).hasMessageContaining("does not exist");
        assertThat(StackState.contents(later.log.state())).isEmpty();
    }

    @Test
    void aStoredTemplateIsDecodedOrItsEncodingIsRejected() {
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("encodings"));
        String template = "\t\r\nDescription:\tGrüße\t\r\n" + GROUP;
        for (String encoding : List.of("UTF-16", "windows-1252")) {
            s3.putObject(
                    r -> r.bucket("encodings").key(encoding),
                    RequestBody.fromBytes(template.getBytes(Charset.forName(encoding))));
        }
        assertThat(client.validateTemplate(r -> r.templateURL("s3://encodings/UTF-16"))
                        .description())
                .isEqualTo("Grüße");
        assertThatThrownBy(() -> client.validateTemplate(r -> r.templateURL("s3://encodings/windows-1252")))
                .hasMessageContaining("is not UTF-8 in line 2");
    }
}
