package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudformation.model.ResourceToImport;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;

final class ImportAndDriftTest {
    private static final String TEMPLATE =
            "Resources: {Logs: {Type: AWS::Logs::LogGroup, DeletionPolicy: Delete, Properties: {RetentionInDays: 7}}}\n";

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());

    @BeforeEach
    void createGroup() {
        logs.createLogGroup(r -> r.logGroupName("kept"));
    }

    private Stacks.Result importInto(String stack, String template, String name) {
        var resource = ResourceToImport.builder()
                .logicalResourceId("Logs")
                .resourceType("AWS::Logs::LogGroup")
                .resourceIdentifier(Map.of("LogGroupName", name))
                .build();
        String id = stacks.client
                .createChangeSet(r -> r.stackName(stack)
                        .changeSetName("c")
                        .changeSetType("IMPORT")
                        .templateBody(template)
                        .resourcesToImport(resource))
                .id();
        stacks.client.executeChangeSet(r -> r.changeSetName(id));
        return stacks.await(stack);
    }

    private StackResourceDrift drift() {
        stacks.client.detectStackDrift(r -> r.stackName("s"));
        return stacks.client
                .describeStackResourceDrifts(r -> r.stackName("s"))
                .stackResourceDrifts()
                .getFirst();
    }

    @Test
    void anImportedResourceIsComparedAndUpdatedLikeAnyOther() {
        assertThatThrownBy(() -> importInto("s", TEMPLATE, "kep")).hasMessageContaining("does not exist");
        assertThat(importInto("s", TEMPLATE, "kept").status()).isEqualTo("IMPORT_COMPLETE");
        assertThatThrownBy(() -> importInto("other", TEMPLATE, "kept")).hasMessageContaining("belongs to a stack");
        assertThat(drift().propertyDifferences())
                .extracting(each -> each.propertyPath())
                .containsExactly("/RetentionInDays");
        assertThat(stacks.describe("s").driftInformation().stackDriftStatusAsString())
                .isEqualTo("DRIFTED");
        stacks.deploy("s", TEMPLATE.replace("7", "14")).succeeded();
        assertThat(drift().stackResourceDriftStatusAsString()).isEqualTo("IN_SYNC");
        logs.deleteLogGroup(r -> r.logGroupName("kept"));
        assertThat(drift().stackResourceDriftStatusAsString()).isEqualTo("DELETED");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedImportDeletesNothing(boolean existing) {
        String other = "Resources: {Topic: {Type: AWS::SNS::Topic}";
        if (existing) {
            stacks.deploy("s", other + "}").succeeded();
        }
        String template = (existing ? TEMPLATE.replace("Resources: {", other + ", ") : TEMPLATE)
                + "Outputs: {O: {Value: {Fn::GetStackOutput: {StackName: absent, OutputName: O}}}}";
        assertThat(importInto("s", template, "kept").status()).isEqualTo("IMPORT_ROLLBACK_COMPLETE");
        stacks.delete("s").succeeded();
        assertThat(logs.describeLogGroups().logGroups()).hasSize(1);
    }
}
