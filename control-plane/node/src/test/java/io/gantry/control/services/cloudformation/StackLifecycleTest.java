package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;

class StackLifecycleTest {
    private static final String TEMPLATE = """
            Parameters:
              Name: {Type: String, Default: a}
              Days: {Type: Number, Default: 1}
            Resources:
              First:
                Type: AWS::Logs::LogGroup
                Properties: {LogGroupName: !Ref Name}
              Second:
                Type: AWS::Logs::LogGroup
                Properties: {LogGroupName: !Sub "${First}-2", RetentionInDays: !Ref Days}
            Outputs:
              Second: {Value: !Ref Second}
            """;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());

    private List<String> groups() {
        return logs.describeLogGroups().logGroups().stream()
                .map(each -> each.logGroupName() + ':' + each.retentionInDays())
                .toList();
    }

    @Test
    void createsUpdatesReplacesRollsBackAndDeletes() {
        assertThat(stacks.deploy("s", TEMPLATE).succeeded().outputs()).isEqualTo(Map.of("Second", "a-2"));
        stacks.deploy("s", TEMPLATE, "Days=3").succeeded();
        assertThat(groups()).containsExactly("a:null", "a-2:3");
        assertThatThrownBy(() -> stacks.deploy("s", TEMPLATE, "Days=3"))
                .hasMessageContaining("No updates are to be performed.");
        stacks.deploy("s", TEMPLATE, "Name=b").succeeded();
        assertThat(groups()).containsExactly("b:null", "b-2:1");

        Stacks.Result failed = stacks.deploy("s", TEMPLATE, "Name=c", "Days=2");
        assertThat(failed.status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(failed.failures()).singleElement().asString().startsWith("Second: ");
        assertThat(failed.ids()).isEqualTo(Map.of("First", "b", "Second", "b-2"));
        assertThat(groups()).containsExactly("b:null", "b-2:1");

        stacks.delete("s").succeeded();
        assertThat(groups()).isEmpty();
        assertThatThrownBy(() -> stacks.describe("s")).hasMessageContaining("Stack with id s does not exist");
    }
}
