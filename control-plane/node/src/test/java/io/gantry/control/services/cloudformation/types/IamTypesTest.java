package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.services.cloudformation.Stacks;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.iam.IamClient;

class IamTypesTest {
    private static final String FULL =
            """
            Resources:
              Role:
                Type: AWS::IAM::Role
                Properties:
                  AssumeRolePolicyDocument: {Version: 2012-10-17, Statement: [{Effect: Allow, Action: sts:AssumeRole, Principal: {Service: ecs-tasks.amazonaws.com}}]}
                  Description: first #-
                  MaxSessionDuration: 7200 #-
                  PermissionsBoundary: arn:aws:iam::aws:policy/ReadOnlyAccess #-
                  ManagedPolicyArns: [arn:aws:iam::aws:policy/ReadOnlyAccess] #-
                  Policies: [{PolicyName: own, PolicyDocument: DOCUMENT}] #-
                  Tags: [{Key: team, Value: a}] #-
              Group:
                Type: AWS::IAM::Group
                Properties: #-
                  Path: /teams/ #-
              User:
                Type: AWS::IAM::User
                Properties:
                  UserName: bob
                  Path: /people/ #-
                  Groups: [!Ref Group] #-
                  Policies: [{PolicyName: own, PolicyDocument: DOCUMENT}] #-
              Shared:
                Type: AWS::IAM::Policy
                Properties:
                  PolicyName: shared-ACTION
                  PolicyDocument: DOCUMENT
                  Roles: [!Ref Role]
                  Users: [!Ref User] #-
              Single:
                Type: AWS::IAM::RolePolicy
                Properties: {RoleName: !Ref Role, PolicyName: single, PolicyDocument: DOCUMENT}
              Managed:
                Type: AWS::IAM::ManagedPolicy
                Properties:
                  PolicyDocument: DOCUMENT
                  Groups: [!Ref Group]
                  Roles: [!Ref Role] #-
              Profile:
                Type: AWS::IAM::InstanceProfile
                Properties: {Roles: [!Ref Role]}
              Linked:
                Type: AWS::IAM::ServiceLinkedRole
                Properties:
                  AWSServiceName: ecs.amazonaws.com
                  Description: first #-
              Provider:
                Type: AWS::IAM::OIDCProvider
                Properties:
                  Url: https://issuer.example
                  ClientIdList: [ACTION]
            Outputs:
              Role: {Value: !GetAtt Role.Arn}
              User: {Value: !GetAtt User.Arn}
              Version: {Value: !GetAtt Managed.DefaultVersionId}
            """.replace("DOCUMENT", "{Statement: [{Effect: Allow, Action: 'ecs:ACTION', Resource: '*'}]}");

    /** Without the lines that end in {@code #-}. */
    private static final String PLAIN = FULL.replaceAll(".*#-\n", "");

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final IamClient iam = node.client(IamClient.builder());

    private Stacks.Result deploy(String template, String action) {
        return stacks.deploy("s", template.replace("ACTION", action));
    }

    private List<String> inline(String role) {
        return iam.listRolePolicies(r -> r.roleName(role)).policyNames();
    }

    private void deleteAndFindNothing() {
        stacks.delete("s").succeeded();
        assertThat(List.of(
                        iam.listRoles().roles(),
                        iam.listUsers().users(),
                        iam.listGroups().groups(),
                        iam.listPolicies(r -> r.scope("Local")).policies(),
                        iam.listInstanceProfiles().instanceProfiles(),
                        iam.listOpenIDConnectProviders().openIDConnectProviderList()))
                .allSatisfy(all -> assertThat(all).isEmpty());
    }

    @Test
    void removedPropertiesReturnToTheirDefaultsAndAPathReplacesARole() {
        var first = deploy(FULL, "ListTasks").succeeded();
        String name = first.ids().get("Role");
        var role = iam.getRole(r -> r.roleName(name)).role();
        assertThat(first.outputs())
                .containsEntry("Role", role.arn())
                .containsEntry(
                        "User", iam.getUser(r -> r.userName("bob")).user().arn());
        assertThat(role.maxSessionDuration()).isEqualTo(7200);
        assertThat(inline(name)).containsExactlyInAnyOrder("own", "shared-ListTasks", "single");
        assertThat(iam.listAttachedRolePolicies(r -> r.roleName(name)).attachedPolicies())
                .hasSize(2);
        assertThat(iam.listGroupsForUser(r -> r.userName("bob")).groups()).hasSize(1);

        var second = deploy(PLAIN, "RunTask").succeeded();
        assertThat(second.ids()).isEqualTo(first.ids());
        assertThat(second.outputs())
                .containsEntry("Version", "v2")
                .containsEntry(
                        "User", iam.getUser(r -> r.userName("bob")).user().arn());
        role = iam.getRole(r -> r.roleName(name)).role();
        assertThat(role.maxSessionDuration()).isEqualTo(3600);
        assertThat(role.description()).isNullOrEmpty();
        assertThat(role.permissionsBoundary()).isNull();
        assertThat(role.tags()).isEmpty();
        assertThat(inline(name)).containsExactlyInAnyOrder("shared-RunTask", "single");
        assertThat(iam.getRolePolicy(r -> r.roleName(name).policyName("single")).policyDocument())
                .contains("RunTask");
        assertThat(iam.listAttachedRolePolicies(r -> r.roleName(name)).attachedPolicies())
                .isEmpty();
        assertThat(iam.listUserPolicies(r -> r.userName("bob")).policyNames()).isEmpty();
        assertThat(iam.listGroupsForUser(r -> r.userName("bob")).groups()).isEmpty();
        assertThat(iam.getOpenIDConnectProvider(
                                r -> r.openIDConnectProviderArn(first.ids().get("Provider")))
                        .clientIDList())
                .containsExactly("RunTask");

        var third = deploy(FULL.replace("Description: first #-\n      Max", "Path: /app/\n      Max"), "StopTask")
                .succeeded();
        String moved = third.ids().get("Role");
        assertThat(iam.listRoles().roles())
                .extracting(each -> each.roleName())
                .containsExactlyInAnyOrder(moved, "AWSServiceRoleForECS")
                .doesNotContain(name);
        assertThat(inline(moved)).containsExactlyInAnyOrder("own", "shared-StopTask", "single");
        assertThat(iam.listInstanceProfilesForRole(r -> r.roleName(moved)).instanceProfiles())
                .hasSize(1);
        deleteAndFindNothing();
    }

    @Test
    @Tag("slow")
    void aManagedPolicyOutlivesTheLimitOfVersions() {
        for (int version = 1; version <= 7; version++) {
            assertThat(deploy(PLAIN, "Action" + version).succeeded().outputs()).containsEntry("Version", "v" + version);
        }
        deleteAndFindNothing();
    }

    @Test
    @Tag("slow")
    void aPartlyAppliedRoleIsRolledBack() {
        String broken = FULL.replace("ManagedPolicyArns: [", "ManagedPolicyArns: [arn:aws:iam::aws:policy/Missing, ");
        assertThat(deploy(broken, "ListTasks").status()).isEqualTo("ROLLBACK_COMPLETE");
        deleteAndFindNothing();
        String name = deploy(PLAIN, "ListTasks").succeeded().ids().get("Role");
        assertThat(deploy(broken, "ListTasks").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(inline(name)).containsExactlyInAnyOrder("shared-ListTasks", "single");
        assertThat(iam.getRole(r -> r.roleName(name)).role().permissionsBoundary())
                .isNull();
        deleteAndFindNothing();
    }
}
