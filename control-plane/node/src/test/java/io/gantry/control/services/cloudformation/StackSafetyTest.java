package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.iam.IamClient;

/** What a stack rejects in order to lose nothing and to stay within its limits. */
class StackSafetyTest {
    private static final String GROUP =
            "Resources: {Logs: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: %s}}}";
    private static final String TRUST = """
  {"Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "cloudformation.amazonaws.com"}}]}
  """;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final IamClient iam = node.client(IamClient.builder());

    @Test
    void aReplacementNeedsRollback() {
        stacks.deploy("s", GROUP.formatted("a")).succeeded();
        stacks.client.updateStack(
                r -> r.stackName("s").templateBody(GROUP.formatted("b")).disableRollback(true));
        var result = stacks.await("s");
        assertThat(result.status()).isEqualTo("UPDATE_FAILED");
        assertThat(result.failures())
                .containsExactly("Logs: Replacement type updates not supported on stack with disable-rollback.");
        assertThat(result.ids()).containsEntry("Logs", "a");
    }

    @Test
    void aRoleMustExist() {
        String role = iam.createRole(r -> r.roleName("deploy").assumeRolePolicyDocument(TRUST))
                .role()
                .arn();
        String template = "Resources: {Handle: {Type: AWS::CloudFormation::WaitConditionHandle}}";
        assertThatThrownBy(() -> stacks.client.createStack(
                        r -> r.stackName("s").templateBody(template).roleARN(role + "x")))
                .hasMessageContaining("deployx is invalid or cannot be assumed");
        stacks.client.createStack(r -> r.stackName("s").templateBody(template).roleARN(role));
        stacks.await("s").succeeded();
        iam.deleteRole(r -> r.roleName("deploy"));
        assertThatThrownBy(() -> stacks.delete("s")).hasMessageContaining("deploy is invalid or cannot be assumed");
    }

    @Test
    void anInlinePolicyOutsideTheStackStays() {
        iam.createRole(r -> r.roleName("app").assumeRolePolicyDocument(TRUST));
        String policy = "{\"Statement\": [{\"Effect\": \"Allow\", \"Action\": \"%s:*\", \"Resource\": \"*\"}]}";
        iam.putRolePolicy(r -> r.roleName("app").policyName("p").policyDocument(policy.formatted("logs")));
        var result = stacks.deploy(
                "s",
                "Resources: {P: {Type: AWS::IAM::RolePolicy, Properties: {RoleName: app, PolicyName: p, PolicyDocument: %s}}}"
                        .formatted(policy.formatted("ecs")));
        assertThat(result.failures()).containsExactly("P: p|app already exists.");
        assertThat(iam.getRolePolicy(r -> r.roleName("app").policyName("p")).policyDocument())
                .contains("logs");
    }

    @Test
    void aResourceThatGrowsAtRunTimeFails() {
        String name = "!Sub ['${a}${a}${a}${a}', {a: ".repeat(8) + "!Ref First" + "}]".repeat(8);
        var result = stacks.deploy("s", """
   Resources:
     First: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: first}}
     Second: {Type: AWS::Logs::LogGroup, Properties: {LogGroupName: %s}}
   """.formatted(name));
        assertThat(result.failures()).singleElement().asString().contains("exceed 262144 characters");
    }

    @Test
    void aResourceIsRecordedAlthoughTheStoreFillsDuringItsCreation() {
        var limits = node.context.storage().limits();
        String id = stacks.begin("s", GROUP.formatted("a"));
        node.log.addListener(new Replica.Listener() {
            @Override
            public void applied(State state, Changes changes) {
                limits.measured(Map.of(TestNode.ACCOUNT, limits.quotaBytes()));
            }

            @Override
            public void restored(State state) {}
        });
        assertThat(stacks.await(id).succeeded().ids()).containsEntry("Logs", "a");
    }

    @Test
    void aDeletedStackDoesNotCountAgainstTheQuota() {
        node.submit(new Command.SetPolicy(Policy.DEFAULT.withQuotas(Map.of("cloudformation.stacks.existing", 1))));
        stacks.deploy("s", GROUP.formatted("a")).succeeded();
        assertThatThrownBy(() -> stacks.begin("t", GROUP.formatted("b")))
                .hasMessageContaining("cloudformation.stacks.existing");
        stacks.delete("s").succeeded();
        stacks.deploy("t", GROUP.formatted("b")).succeeded();
    }
}
