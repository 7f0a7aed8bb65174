package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.AlreadyExistsException;
import software.amazon.awssdk.services.cloudformation.model.ChangeSetNotFoundException;
import software.amazon.awssdk.services.cloudformation.model.ChangeSetStatus;
import software.amazon.awssdk.services.cloudformation.model.ChangeSetType;
import software.amazon.awssdk.services.cloudformation.model.DescribeChangeSetResponse;
import software.amazon.awssdk.services.cloudformation.model.InvalidChangeSetStatusException;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.StackStatus;

class ChangeSetTest {
    private static final String TEMPLATE = """
            Parameters:
              Name: {Type: String}
            Conditions:
              IsA: !Equals [!Ref Name, a]
            Resources:
              Group: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: !Ref Name}}
              Pointer: {Type: AWS::SSM::Parameter, Properties: {Type: String, Value: !Ref Group}}
              OnlyA: {Type: AWS::Logs::LogGroup, Condition: IsA}
              Same: {Type: AWS::Logs::LogGroup}
            """;

    private final Stacks stacks = new Stacks(new TestNode());
    private final CloudFormationClient client = stacks.client;

    private DescribeChangeSetResponse create(ChangeSetType type, String name) {
        return create("c", type, name);
    }

    private DescribeChangeSetResponse create(String changeSet, ChangeSetType type, String name) {
        Parameter value = Parameter.builder()
                .parameterKey("Name")
                .parameterValue(name)
                .usePreviousValue(name == null)
                .build();
        String id = client.createChangeSet(r -> r.stackName("s")
                        .changeSetName(changeSet)
                        .changeSetType(type)
                        .templateBody(TEMPLATE)
                        .parameters(value))
                .id();
        return client.describeChangeSet(r -> r.changeSetName(id));
    }

    private static List<String> changes(DescribeChangeSetResponse changeSet) {
        return changeSet.changes().stream()
                .map(each -> each.resourceChange())
                .map(each -> each.action() + " " + each.logicalResourceId() + " " + each.replacement())
                .toList();
    }

    private void execute() {
        client.executeChangeSet(r -> r.stackName("s").changeSetName("c"));
        stacks.await("s").succeeded();
    }

    @Test
    void previewsAndExecutesACreationAndAnUpdate() {
        assertThat(changes(create(ChangeSetType.CREATE, "a")))
                .containsExactlyInAnyOrder("Add Group null", "Add Pointer null", "Add OnlyA null", "Add Same null");
        assertThat(stacks.describe("s").stackStatus()).isEqualTo(StackStatus.REVIEW_IN_PROGRESS);
        execute();
        assertThatThrownBy(this::execute).isInstanceOf(InvalidChangeSetStatusException.class);

        DescribeChangeSetResponse empty = create(ChangeSetType.UPDATE, null);
        assertThat(empty.status()).isEqualTo(ChangeSetStatus.FAILED);
        assertThat(empty.statusReason()).startsWith("The submitted information didn't contain changes.");
        assertThatThrownBy(() -> create(ChangeSetType.UPDATE, "b")).isInstanceOf(AlreadyExistsException.class);
        client.deleteChangeSet(r -> r.stackName("s").changeSetName("c"));
        assertThatThrownBy(() -> client.describeChangeSet(r -> r.changeSetName(empty.changeSetId())))
                .isInstanceOf(ChangeSetNotFoundException.class);

        assertThat(changes(create(ChangeSetType.UPDATE, "b")))
                .containsExactlyInAnyOrder("Modify Group True", "Modify Pointer False", "Remove OnlyA null");
        assertThat(client.listChangeSets(r -> r.stackName("s")).summaries()).hasSize(1);
        execute();
        assertThat(stacks.await("s").ids())
                .containsOnlyKeys("Group", "Pointer", "Same")
                .containsEntry("Group", "b");
    }

    @Test
    void theCliCanDeployInTheSecondOfADeploymentWithoutChanges() {
        String name = "awscli-cloudformation-package-deploy-1798392591";
        create(ChangeSetType.CREATE, "a");
        execute();
        assertThat(create(name, ChangeSetType.UPDATE, "a").status()).isEqualTo(ChangeSetStatus.FAILED);

        assertThat(changes(create(name, ChangeSetType.UPDATE, "b"))).contains("Modify Group True");
        assertThatThrownBy(() -> create(name, ChangeSetType.UPDATE, "c")).isInstanceOf(AlreadyExistsException.class);
    }

    @Test
    void aStackInReviewCanBeDeleted() {
        String id = create(ChangeSetType.CREATE, "a").stackId();
        stacks.delete("s").succeeded();
        assertThat(client.listChangeSets(r -> r.stackName(id)).summaries()).isEmpty();
        assertThat(client.listStacks(r -> r.stackStatusFilters(StackStatus.DELETE_COMPLETE))
                        .stackSummaries())
                .hasSize(1);
    }
}
