package io.gantry.control.services.iam;

import static io.gantry.control.services.iam.IamFixture.AWS;
import static io.gantry.control.services.iam.IamFixture.PREFIX;
import static io.gantry.control.services.iam.IamFixture.TRUST;
import static io.gantry.control.services.iam.IamFixture.policy;
import static io.gantry.control.services.iam.IamFixture.tag;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.AddRoleToInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.AttachRolePolicyRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleRequest;
import software.amazon.awssdk.services.iam.model.UpdateUserRequest;

final class IamPermissionsTest {
    private static final String BOUNDARY = AWS + "ReadOnlyAccess";

    private final TestNode node = new TestNode();
    private final IamClient iam = node.client(IamClient.builder());

    IamPermissionsTest() {
        iam.createRole(r -> r.roleName("Web")
                .path("/app/")
                .assumeRolePolicyDocument(TRUST)
                .permissionsBoundary(BOUNDARY)
                .tags(tag("team", "a")));
    }

    /** For a request that is signed for a region other than home. */
    private List<Permission> needs(SdkPojo request) {
        var region = new AccountRegion("eu-west-1", TestNode.ACCOUNT);
        String action = "iam:" + request.getClass().getSimpleName().replace("Request", "");
        return node.catalog
                .operationOf(request)
                .permissionsOf(
                        new Scope(node.log.state(), node.log.state().in(region), region, action, "AKIA"), request);
    }

    private static String text(Permission permission) {
        return permission.action() + " " + permission.resource().replace(PREFIX, "");
    }

    @Test
    void anEntityIsNamedByItsStoredArn() {
        Permission needed = needs(AttachRolePolicyRequest.builder()
                        .roleName("wEB")
                        .policyArn(AWS + "IAMFullAccess")
                        .build())
                .getFirst();
        assertThat(text(needed)).isEqualTo("iam:AttachRolePolicy role/app/Web");
        assertThat(needed.valuesOf("iam:PolicyARN")).containsExactly(AWS + "IAMFullAccess");
        assertThat(needed.valuesOf("iam:PermissionsBoundary")).containsExactly(BOUNDARY);
        assertThat(needed.valuesOf("aws:ResourceTag/team")).containsExactly("a");
    }

    @Test
    void creatingUsesOnlyTheRequest() {
        List<Permission> needed = needs(CreateRoleRequest.builder()
                .roleName("Web")
                .path("/ci/")
                .tags(tag("team", "b"))
                .build());
        assertThat(needed)
                .map(IamPermissionsTest::text)
                .containsExactly("iam:CreateRole role/ci/Web", "iam:TagRole role/ci/Web");
        assertThat(needed.getFirst().valuesOf("iam:PermissionsBoundary")).isEmpty();
        assertThat(needed.getFirst().valuesOf("aws:RequestTag/team")).containsExactly("b");
    }

    @Test
    void addingARoleToAProfilePassesIt() {
        List<Permission> needed = needs(AddRoleToInstanceProfileRequest.builder()
                .instanceProfileName("p")
                .roleName("web")
                .build());
        assertThat(needed)
                .map(IamPermissionsTest::text)
                .containsExactly("iam:AddRoleToInstanceProfile instance-profile/p", "iam:PassRole role/app/Web");
        assertThat(needed.getLast().valuesOf("iam:PassedToService")).containsExactly("ec2.amazonaws.com");
    }

    @Test
    void aUserManagesItsOwnKeysWithoutNamingItself() {
        iam.createUser(r -> r.userName("ann"));
        iam.createUser(r -> r.userName("bo"));
        iam.putUserPolicy(r -> r.userName("ann")
                .policyName("self")
                .policyDocument(policy("Allow", "iam:*", PREFIX + "user/${aws:username}")));
        var key = iam.createAccessKey(r -> r.userName("ann")).accessKey();
        IamClient ann = node.client(
                IamClient.builder(), "eu-west-1", AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));

        assertThat(ann.getUser().user().userName()).isEqualTo("ann");
        assertThat(ann.createAccessKey().accessKey().userName()).isEqualTo("ann");
        assertThatThrownBy(() -> ann.createAccessKey(r -> r.userName("bo")))
                .hasMessageContaining(
                        "not authorized to perform: iam:CreateAccessKey on resource: " + PREFIX + "user/bo");
    }

    @Test
    void movingAUserNeedsBothPaths() {
        iam.createUser(r -> r.userName("ann").path("/a/"));
        assertThat(needs(UpdateUserRequest.builder()
                        .userName("ann")
                        .newPath("/b/")
                        .build()))
                .map(IamPermissionsTest::text)
                .containsExactly("iam:UpdateUser user/a/ann", "iam:UpdateUser user/b/ann");
    }

    @Test
    void aPathCannotPassForAnotherArn() {
        iam.createUser(r -> r.userName("ann").path("/" + PREFIX + "user/"));
        assertThat(needs(UpdateUserRequest.builder().userName("ann").build()))
                .map(Permission::resource)
                .containsExactly(PREFIX + "user/" + PREFIX + "user/ann");
        IamFixture.fails(
                400,
                "ValidationError",
                () -> iam.createUser(r -> r.userName("bo").path(PREFIX + "user/a/")));
    }

    @Test
    void anAwsManagedPolicyCannotBeTagged() {
        IamFixture.fails(
                403,
                "AccessDenied",
                () -> iam.tagPolicy(r -> r.policyArn(BOUNDARY).tags(tag("team", "a"))));
    }
}
