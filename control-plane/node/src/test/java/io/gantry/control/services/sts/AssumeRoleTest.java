package io.gantry.control.services.sts;

import static io.gantry.control.TestNode.ACCOUNT;
import static io.gantry.control.TestNode.REGION;
import static io.gantry.control.services.sts.Iam.allow;
import static io.gantry.control.services.sts.Iam.keys;
import static io.gantry.control.services.sts.Iam.policy;
import static io.gantry.control.services.sts.Iam.trust;
import static io.gantry.control.services.sts.Iam.when;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import software.amazon.awssdk.services.sts.model.MalformedPolicyDocumentException;
import software.amazon.awssdk.services.sts.model.Tag;

class AssumeRoleTest {
    private static final String OTHER = "210987654321";
    private static final String OWN_ACCOUNT = trust("AWS", ACCOUNT);

    private final TestNode node = new TestNode();
    private final Iam iam = Iam.of(node, ACCOUNT);
    private final AwsCredentials ann = iam.user("ann", allow("sts:*", "*"));

    private StsClient sts(AwsCredentials keys) {
        return node.client(StsClient.builder(), REGION, keys);
    }

    private EcsClient ecs(AwsCredentials keys) {
        return node.client(EcsClient.builder(), REGION, keys);
    }

    private AwsCredentials assume(AwsCredentials caller, String role, Consumer<AssumeRoleRequest.Builder> more) {
        return keys(sts(caller)
                .assumeRole(r -> more.accept(r.roleArn(role).roleSessionName("ci")))
                .credentials());
    }

    private void assertDenied(AwsCredentials caller, String role) {
        assertThatThrownBy(() -> assume(caller, role, _ -> {}))
                .hasMessageContaining("is not authorized to perform: sts:AssumeRole on resource: " + role);
    }

    @Test
    void aSessionHasTheRightsOfItsRoleUntilItExpires() {
        AwsCredentials session =
                assume(ann, iam.role("reader", OWN_ACCOUNT, allow("ecs:List*", "*")), r -> r.durationSeconds(900));
        assertThat(sts(ann).getCallerIdentity().arn()).isEqualTo("arn:aws:iam::123456789012:user/ann");
        assertThat(sts(session).getCallerIdentity().arn())
                .isEqualTo("arn:aws:sts::123456789012:assumed-role/reader/ci");
        assertThat(ecs(session).listClusters().clusterArns()).isEmpty();
        assertThatThrownBy(() -> ecs(session).createCluster())
                .hasMessageContaining("assumed-role/reader/ci is not authorized to perform: ecs:CreateCluster");
        node.time.advance(Duration.ofMinutes(15));
        assertThatThrownBy(() -> ecs(session).listClusters()).hasMessageContaining("expired");
    }

    @Test
    void theTrustPolicyMustAllowAndSufficesOnlyIfItNamesTheCaller() {
        AwsCredentials bob = iam.user("bob");
        String forBob = iam.role("bobs", trust("AWS", "arn:aws:iam::123456789012:user/bob"));
        assume(bob, forBob, _ -> {});
        assertDenied(ann, forBob);
        assertDenied(bob, iam.role("any", OWN_ACCOUNT));
        assertDenied(ann, "arn:aws:iam::123456789012:role/missing");
    }

    @Test
    void aSessionInAnotherAccountNeedsItsExternalIdAndActsThere() {
        String role = Iam.of(node, OTHER)
                .role("guest", when(OWN_ACCOUNT, "StringEquals", "sts:ExternalId", "k7"), allow("ecs:*", "*"));
        assertDenied(ann, role);
        assertThat(ecs(assume(ann, role, r -> r.externalId("k7")))
                        .createCluster()
                        .cluster()
                        .clusterArn())
                .isEqualTo("arn:aws:ecs:us-east-1:210987654321:cluster/default");
    }

    @Test
    void aSessionPolicyLimitsAndNeverExtends() {
        String role = iam.role("ecs", OWN_ACCOUNT, allow("ecs:List*", "*"));
        EcsClient ecs = ecs(assume(ann, role, r -> r.policy(policy(allow("ecs:*Cluster*", "*")))));
        ecs.listClusters();
        assertThatThrownBy(ecs::listTaskDefinitions).hasMessageContaining("no session policy allows");
        assertThatThrownBy(ecs::createCluster).hasMessageContaining("no identity-based policy allows");
        assertThatThrownBy(() -> assume(ann, role, r -> r.policy("{")))
                .isInstanceOf(MalformedPolicyDocumentException.class);
    }

    @Test
    void sessionTagsArePrincipalTags() {
        String role = iam.role(
                "tagged", OWN_ACCOUNT, when(allow("ecs:*", "*"), "StringEquals", "aws:PrincipalTag/team", "red"));
        ecs(assume(ann, role, r -> r.tags(Tag.builder().key("team").value("red").build())))
                .listClusters();
        assertThatThrownBy(() -> ecs(assume(ann, role, _ -> {})).listClusters()).hasMessageContaining("not authorized");
    }

    @Test
    void durationsAreLimitedByTheRoleAndByChaining() {
        String role = iam.role("long", OWN_ACCOUNT, allow("sts:*", "*"));
        assertThatThrownBy(() -> assume(ann, role, r -> r.durationSeconds(3601)))
                .hasMessageContaining("MaxSessionDuration");
        iam.client().updateRole(r -> r.roleName("long").maxSessionDuration(7200));
        AwsCredentials session = assume(ann, role, r -> r.durationSeconds(7200));
        assertThatThrownBy(() -> assume(session, role, r -> r.durationSeconds(7200)))
                .hasMessageContaining("role chaining");
    }

    @Test
    void aSessionOfADeletedRoleGetsNothingFromANewRoleOfThatName() {
        String first = iam.role("first", OWN_ACCOUNT);
        String second = iam.role("second", trust("AWS", first));
        AwsCredentials session = assume(ann, first, _ -> {});
        assume(session, second, _ -> {});
        iam.client().deleteRole(r -> r.roleName("first"));
        iam.role("first", OWN_ACCOUNT, allow("*", "*"));
        assertDenied(session, second);
        assertThatThrownBy(() -> ecs(session).listClusters()).hasMessageContaining("not authorized");
    }

    @Test
    void onlyTransitiveTagsPassThroughAChainOfRoles() {
        String role = iam.role(
                "chained",
                OWN_ACCOUNT,
                allow("sts:*", "*"),
                when(allow("ecs:ListClusters", "*"), "StringEquals", "aws:PrincipalTag/team", "red"),
                when(allow("ecs:CreateCluster", "*"), "StringEquals", "aws:PrincipalTag/stage", "test"));
        Tag team = Tag.builder().key("team").value("red").build();
        Tag stage = Tag.builder().key("stage").value("test").build();
        AwsCredentials first = assume(ann, role, r -> r.tags(team, stage).transitiveTagKeys("Team"));
        AwsCredentials third = assume(assume(first, role, _ -> {}), role, _ -> {});

        ecs(first).createCluster();
        ecs(third).listClusters();
        assertThatThrownBy(() -> ecs(third).createCluster()).hasMessageContaining("not authorized");
        assertThatThrownBy(() -> assume(third, role, r -> r.tags(team))).hasMessageContaining("would override");
        assertThatThrownBy(() -> assume(ann, role, r -> r.transitiveTagKeys("team")))
                .hasMessageContaining("key of a session tag");
    }
}
