package io.gantry.control.services.iam;

import static io.gantry.control.services.iam.IamFixture.AWS;
import static io.gantry.control.services.iam.IamFixture.PREFIX;
import static io.gantry.control.services.iam.IamFixture.TRUST;
import static io.gantry.control.services.iam.IamFixture.allow;
import static io.gantry.control.services.iam.IamFixture.fails;
import static io.gantry.control.services.iam.IamFixture.policy;
import static io.gantry.control.services.iam.IamFixture.tag;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.AccessKey;
import software.amazon.awssdk.services.iam.model.Group;
import software.amazon.awssdk.services.iam.model.Policy;
import software.amazon.awssdk.services.iam.model.PolicyVersion;
import software.amazon.awssdk.services.iam.model.Role;
import software.amazon.awssdk.services.iam.model.User;

final class IamTest {
    private final TestNode node = new TestNode();
    private final IamClient iam = node.client(IamClient.builder());

    private Role role(String name) {
        return iam.createRole(r -> r.roleName(name).assumeRolePolicyDocument(TRUST))
                .role();
    }

    private String managed(String name) {
        return iam.createPolicy(r -> r.policyName(name).policyDocument(allow("ecs:*")))
                .policy()
                .arn();
    }

    @Test
    void rolesAreGlobalToAnAccountAndSurviveASnapshot() throws IOException {
        String other = "210987654321";
        Role created = node.client(IamClient.builder(), "eu-west-1", other)
                .createRole(r -> r.roleName("Web")
                        .path("/app/")
                        .assumeRolePolicyDocument(TRUST)
                        .tags(tag("a", "b")))
                .role();

        assertThat(created.arn()).isEqualTo("arn:aws:iam::210987654321:role/app/Web");
        assertThat(created.roleId()).matches("AROA[A-Z2-7]{17}");
        assertThat(node.restored()
                        .client(IamClient.builder(), "ap-south-1", other)
                        .getRole(r -> r.roleName("wEB"))
                        .role())
                .isEqualTo(created);
        fails(404, "NoSuchEntity", () -> iam.getRole(r -> r.roleName("Web")));
    }

    @Test
    void invalidRolesAreRejected() {
        role("web");
        fails(409, "EntityAlreadyExists", () -> role("WEB"));
        fails(400, "ValidationError", () -> role("a/b"));
        fails(
                400,
                "ValidationError",
                () -> iam.updateRole(r -> r.roleName("web").maxSessionDuration(60)));
        fails(
                400,
                "MalformedPolicyDocument",
                () -> iam.updateAssumeRolePolicy(r -> r.roleName("web").policyDocument(allow("*"))));
        fails(
                400,
                "MalformedPolicyDocument",
                () -> iam.putRolePolicy(r -> r.roleName("web").policyName("p").policyDocument("{")));
        fails(
                404,
                "NoSuchEntity",
                () -> iam.attachRolePolicy(r -> r.roleName("web").policyArn(AWS + "AmazonECSTaskExecutionRolePolicy")));
        fails(
                404,
                "NoSuchEntity",
                () -> iam.putRolePermissionsBoundary(
                        r -> r.roleName("web").permissionsBoundary(PREFIX + "policy/none")));
        fails(
                400,
                "InvalidInput",
                () -> iam.createRole(
                        r -> r.roleName("x").path("/aws-service-role/x/").assumeRolePolicyDocument(TRUST)));
    }

    @Test
    void documentsComeBackAsTheyWereWritten() {
        role("web");
        String document = policy("Allow", "s3:*", "arn:aws:s3:::a+b c/100%/é<&>") + "\r\n";
        iam.putRolePolicy(r -> r.roleName("web").policyName("p").policyDocument(document));

        String encoded =
                iam.getRolePolicy(r -> r.roleName("web").policyName("p")).policyDocument();
        assertThat(encoded).matches("[A-Za-z0-9%._~-]+");
        assertThat(URI.create("x:" + encoded).getSchemeSpecificPart()).isEqualTo(document);
    }

    @Test
    void inlinePoliciesShareAQuotaThatIgnoresWhiteSpace() {
        iam.createUser(r -> r.userName("u"));
        String half = policy("Allow", "s3:*", "arn:aws:s3:::" + "x".repeat(1_000)) + " ".repeat(70_000);
        iam.putUserPolicy(r -> r.userName("u").policyName("a").policyDocument(half));
        iam.putUserPolicy(r -> r.userName("u").policyName("A").policyDocument(half));

        fails(
                409,
                "LimitExceeded",
                () -> iam.putUserPolicy(r -> r.userName("u").policyName("b").policyDocument(half.strip())));
        fails(
                409,
                "LimitExceeded",
                () -> iam.putUserPolicy(
                        r -> r.userName("u").policyName("b").policyDocument(allow("*") + " ".repeat(70_000))));
        assertThat(iam.listUserPolicies(r -> r.userName("u")).policyNames()).containsExactly("a");
    }

    @Test
    void aRoleIsDeletedOnlyWhenNothingDependsOnIt() {
        role("web");
        String arn = managed("p");
        Runnable conflict = () -> fails(409, "DeleteConflict", () -> iam.deleteRole(r -> r.roleName("web")));

        iam.attachRolePolicy(r -> r.roleName("web").policyArn(arn));
        conflict.run();
        fails(409, "DeleteConflict", () -> iam.deletePolicy(r -> r.policyArn(arn)));
        iam.detachRolePolicy(r -> r.roleName("web").policyArn(arn));
        iam.putRolePolicy(r -> r.roleName("web").policyName("i").policyDocument(allow("*")));
        conflict.run();
        iam.deleteRolePolicy(r -> r.roleName("web").policyName("i"));
        iam.createInstanceProfile(r -> r.instanceProfileName("i"));
        iam.addRoleToInstanceProfile(r -> r.instanceProfileName("i").roleName("web"));
        conflict.run();
        fails(
                409,
                "LimitExceeded",
                () -> iam.addRoleToInstanceProfile(
                        r -> r.instanceProfileName("i").roleName("web")));
        fails(409, "DeleteConflict", () -> iam.deleteInstanceProfile(r -> r.instanceProfileName("i")));
        assertThat(iam.listInstanceProfilesForRole(r -> r.roleName("web")).instanceProfiles())
                .hasSize(1);
        iam.removeRoleFromInstanceProfile(r -> r.instanceProfileName("i").roleName("web"));
        iam.putRolePermissionsBoundary(r -> r.roleName("web").permissionsBoundary(arn));
        fails(409, "DeleteConflict", () -> iam.deletePolicy(r -> r.policyArn(arn)));

        iam.deleteRole(r -> r.roleName("web"));
        iam.deletePolicy(r -> r.policyArn(arn));
        assertThat(iam.listRoles().roles()).isEmpty();
    }

    @Test
    void aPolicyKeepsFiveVersionsAndNeverReusesANumber() {
        String arn = managed("p");
        for (int i = 0; i < 4; i++) {
            iam.createPolicyVersion(r -> r.policyArn(arn).policyDocument(allow("logs:*")));
        }
        fails(
                409,
                "LimitExceeded",
                () -> iam.createPolicyVersion(r -> r.policyArn(arn).policyDocument(allow("*"))));
        fails(
                409,
                "DeleteConflict",
                () -> iam.deletePolicyVersion(r -> r.policyArn(arn).versionId("v1")));
        fails(409, "DeleteConflict", () -> iam.deletePolicy(r -> r.policyArn(arn)));
        iam.deletePolicyVersion(r -> r.policyArn(arn).versionId("v5"));
        iam.createPolicyVersion(r -> r.policyArn(arn).policyDocument(allow("*")).setAsDefault(true));

        assertThat(iam.getPolicy(r -> r.policyArn(arn)).policy().defaultVersionId())
                .isEqualTo("v6");
        assertThat(iam.listPolicyVersionsPaginator(r -> r.policyArn(arn).maxItems(2))
                        .versions())
                .extracting(PolicyVersion::versionId)
                .containsExactly("v6", "v4", "v3", "v2", "v1");
    }

    @Test
    void awsManagedPoliciesAreValidReadOnlyAndTakeNoState() {
        long rows = node.log.state().rows();
        List<Policy> all = iam.listPoliciesPaginator(r -> r.scope("AWS").maxItems(70)).policies().stream()
                .toList();
        assertThat(all).extracting(Policy::policyId).doesNotHaveDuplicates().hasSizeGreaterThan(30);
        for (Policy each : all) {
            String encoded = iam.getPolicyVersion(r -> r.policyArn(each.arn()).versionId(each.defaultVersionId()))
                    .policyVersion()
                    .document();
            String document = URI.create("x:" + encoded).getSchemeSpecificPart();
            assertThat(iam.simulateCustomPolicy(r -> r.policyInputList(document).actionNames("gantry:Operate"))
                            .evaluationResults()
                            .getFirst()
                            .evalDecisionAsString())
                    .as(each.arn())
                    .endsWith(each.policyName().equals("AdministratorAccess") ? "allowed" : "Deny");
        }
        assertThat(node.log.state().rows()).isEqualTo(rows);
        fails(403, "AccessDenied", () -> iam.deletePolicy(r -> r.policyArn(AWS + "ReadOnlyAccess")));
    }

    @Test
    void policiesKnowWhoUsesThem() {
        String arn = managed("ReadOnlyAccess");
        role("web");
        iam.createUser(r -> r.userName("u").permissionsBoundary(arn));
        iam.attachRolePolicy(r -> r.roleName("web").policyArn(arn));
        iam.attachRolePolicy(r -> r.roleName("web").policyArn(AWS + "ReadOnlyAccess"));

        assertThat(iam.listPoliciesPaginator(r -> r.onlyAttached(true).maxItems(1))
                        .policies())
                .map(each -> each.arn() + " " + each.attachmentCount() + " " + each.permissionsBoundaryUsageCount())
                .containsExactly(arn + " 1 1", AWS + "ReadOnlyAccess 1 0");
        var boundaries = iam.listEntitiesForPolicy(r -> r.policyArn(arn).policyUsageFilter("PermissionsBoundary"));
        assertThat(boundaries.policyUsers()).hasSize(1);
        assertThat(boundaries.policyRoles()).isEmpty();
    }

    @Test
    void aUserHasTwoKeysWhichOnlyItsOwnAccountCanChange() throws IOException {
        IamClient other = node.client(IamClient.builder(), "us-east-1", "210987654321");
        other.createUser(r -> r.userName("u"));
        iam.createUser(r -> r.userName("u"));
        AccessKey key = other.createAccessKey(r -> r.userName("u")).accessKey();
        String second = other.createAccessKey(r -> r.userName("u")).accessKey().accessKeyId();
        assertThat(key.accessKeyId()).matches("AKIA[A-Z2-7]{16}");
        assertThat(key.secretAccessKey()).hasSize(40);

        fails(409, "LimitExceeded", () -> other.createAccessKey(r -> r.userName("u")));
        fails(409, "DeleteConflict", () -> other.deleteUser(r -> r.userName("u")));
        fails(
                404,
                "NoSuchEntity",
                () -> iam.deleteAccessKey(r -> r.userName("u").accessKeyId(second)));
        other.deleteAccessKey(r -> r.userName("u").accessKeyId(second));
        other.updateAccessKey(
                r -> r.userName("u").accessKeyId(key.accessKeyId()).status("Inactive"));
        assertThat(node.restored()
                        .client(IamClient.builder(), "eu-west-1", "210987654321")
                        .listAccessKeys(r -> r.userName("u"))
                        .accessKeyMetadata())
                .map(each -> each.accessKeyId() + each.statusAsString())
                .containsExactly(key.accessKeyId() + "Inactive");
    }

    @Test
    void membershipKeepsUsersAndGroups() {
        iam.createUser(r -> r.userName("Ann"));
        iam.createGroup(r -> r.groupName("Ops"));
        iam.addUserToGroup(r -> r.userName("ann").groupName("ops"));
        iam.updateUser(r -> r.userName("Ann").newPath("/staff/"));

        assertThat(iam.getGroup(r -> r.groupName("Ops")).users())
                .extracting(User::arn)
                .containsExactly(PREFIX + "user/staff/Ann");
        assertThat(iam.listGroupsForUser(r -> r.userName("Ann")).groups())
                .extracting(Group::groupName)
                .containsExactly("Ops");
        fails(400, "InvalidInput", () -> iam.updateUser(r -> r.userName("Ann").newUserName("Bo")));
        fails(409, "DeleteConflict", () -> iam.deleteUser(r -> r.userName("Ann")));
        fails(409, "DeleteConflict", () -> iam.deleteGroup(r -> r.groupName("Ops")));
        iam.removeUserFromGroup(r -> r.userName("Ann").groupName("Ops"));
        iam.deleteGroup(r -> r.groupName("Ops"));
        iam.deleteUser(r -> r.userName("Ann"));
        assertThat(iam.getUser().user().arn()).isEqualTo(PREFIX + "root");
    }

    @Test
    void listingsArePaged() {
        List.of("c", "A", "b").forEach(this::role);
        assertThat(iam.listRolesPaginator(r -> r.maxItems(1)).roles())
                .extracting(Role::roleName)
                .containsExactly("A", "b", "c");
        assertThat(iam.listRoles(r -> r.pathPrefix("/app")).roles()).isEmpty();
        fails(400, "InvalidInput", () -> iam.listRoles(r -> r.marker("wrong")));
    }

    @Test
    void tagKeysOfRolesIgnoreLetterCase() {
        role("web");
        iam.tagRole(r -> r.roleName("web").tags(tag("Team", "a"), tag("x", ""), tag("y", "1")));
        iam.tagRole(r -> r.roleName("web").tags(tag("team", "b")));
        iam.untagRole(r -> r.roleName("web").tagKeys("Y"));

        assertThat(iam.listRoleTagsPaginator(r -> r.roleName("web").maxItems(1)).tags())
                .containsExactly(tag("team", "b"), tag("x", ""));
        fails(400, "InvalidInput", () -> iam.tagRole(r -> r.roleName("web").tags(tag("k", "1"), tag("K", "2"))));
        fails(400, "InvalidInput", () -> iam.tagRole(r -> r.roleName("web").tags(tag("aws:k", "1"))));
    }

    @Test
    void serviceLinkedRolesAreProtected() {
        Role role = iam.createServiceLinkedRole(r -> r.awsServiceName("ecs.amazonaws.com"))
                .role();
        assertThat(role.arn()).isEqualTo(PREFIX + "role/aws-service-role/ecs.amazonaws.com/AWSServiceRoleForECS");
        String policy = iam.listAttachedRolePolicies(r -> r.roleName(role.roleName()))
                .attachedPolicies()
                .getFirst()
                .policyArn();
        assertThat(iam.getPolicy(r -> r.policyArn(policy)).policy().attachmentCount())
                .isOne();
        fails(400, "InvalidInput", () -> iam.createServiceLinkedRole(r -> r.awsServiceName("ecs.amazonaws.com")));
        fails(400, "UnmodifiableEntity", () -> iam.deleteRole(r -> r.roleName(role.roleName())));
        fails(
                400,
                "UnmodifiableEntity",
                () -> iam.detachRolePolicy(r -> r.roleName(role.roleName()).policyArn(policy)));

        String task =
                iam.deleteServiceLinkedRole(r -> r.roleName(role.roleName())).deletionTaskId();
        assertThat(iam.getServiceLinkedRoleDeletionStatus(r -> r.deletionTaskId(task))
                        .statusAsString())
                .isEqualTo("SUCCEEDED");
        assertThat(iam.listRoles().roles()).isEmpty();
    }

    @Test
    void providersAreNamedByTheirIssuer() {
        String arn = iam.createOpenIDConnectProvider(
                        r -> r.url("https://ci.example.com/a").clientIDList("x"))
                .openIDConnectProviderArn();
        iam.addClientIDToOpenIDConnectProvider(
                r -> r.openIDConnectProviderArn(arn).clientID("y"));
        iam.removeClientIDFromOpenIDConnectProvider(
                r -> r.openIDConnectProviderArn(arn).clientID("x"));

        assertThat(arn).isEqualTo(PREFIX + "oidc-provider/ci.example.com/a");
        assertThat(iam.getOpenIDConnectProvider(r -> r.openIDConnectProviderArn(arn))
                        .clientIDList())
                .containsExactly("y");
        fails(
                409,
                "EntityAlreadyExists",
                () -> iam.createOpenIDConnectProvider(r -> r.url("https://ci.example.com/a")));
        for (String url :
                List.of("http://ci.example.com", "https://ci.example.com?a", "https://", " https://ci.example.com")) {
            fails(400, "ValidationError", () -> iam.createOpenIDConnectProvider(r -> r.url(url)));
        }
        iam.deleteOpenIDConnectProvider(r -> r.openIDConnectProviderArn(arn));
        assertThat(iam.listOpenIDConnectProviders().openIDConnectProviderList()).isEmpty();
    }
}
