package io.gantry.control.services.sts;

import static io.gantry.control.services.sts.Iam.policy;
import static io.gantry.control.services.sts.Iam.trust;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.lambda.TestFunctions;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sts.StsClient;

/** A policy trusts the user or role that it named, and no later one of the same name. */
final class RecreatedPrincipalsTest {
    private static final String TENANT = "222222222222";
    private static final String ANN = "arn:aws:iam::123456789012:user/ann";

    private final TestNode node = new TestNode();
    private final Iam iam = Iam.of(node, TestNode.ACCOUNT);

    private static void deleteUser(Iam account, String name, AwsCredentials key) {
        account.client().deleteAccessKey(r -> r.userName(name).accessKeyId(key.accessKeyId()));
        account.client().deleteUser(r -> r.userName(name));
    }

    private static String trustOf(Iam account, String role) {
        return URLDecoder.decode(
                account.client().getRole(r -> r.roleName(role)).role().assumeRolePolicyDocument(),
                StandardCharsets.UTF_8);
    }

    private AwsCredentials assume(AwsCredentials caller, String role) {
        return Iam.keys(node.client(StsClient.builder(), TestNode.REGION, caller)
                .assumeRole(r -> r.roleArn(role).roleSessionName("work"))
                .credentials());
    }

    @Test
    void aTrustPolicyShowsTheIdOfADeletedUserAndTrustsTheNewOneOnlyWhenSavedAgain() {
        AwsCredentials old = iam.user("ann");
        String id = iam.client().getUser(r -> r.userName("ann")).user().userId();
        String role = iam.role("admin", trust("AWS", ANN));
        iam.role("other", trust("AWS", ANN + "a"));
        assume(old, role);

        deleteUser(iam, "ann", old);
        AwsCredentials recreated = iam.user("ann");
        assertThat(trustOf(iam, "admin")).isEqualTo(policy(trust("AWS", id)));
        assertThat(trustOf(iam, "other")).isEqualTo(policy(trust("AWS", ANN + "a")));
        assertThatThrownBy(() -> assume(recreated, role)).hasMessageContaining("not authorized");

        iam.client().updateAssumeRolePolicy(r -> r.roleName("admin").policyDocument(policy(trust("AWS", ANN))));
        assume(recreated, role);
    }

    @Test
    void aConditionOnTheArnMatchesTheNewUser() {
        AwsCredentials old = iam.user("ann");
        String role = iam.role("admin", Iam.when(trust("AWS", "*"), "ArnEquals", "aws:PrincipalArn", ANN));
        deleteUser(iam, "ann", old);
        assertThat(assume(iam.user("ann"), role)).isNotNull();
    }

    @Test
    void aPolicyFollowsAUserToAnotherPath() {
        AwsCredentials key = iam.user("ann");
        String role = iam.role("admin", trust("AWS", ANN).replace("/", "\\/"));
        iam.client().updateUser(r -> r.userName("ann").newPath("/team/"));
        assume(key, role);

        deleteUser(iam, "ann", key);
        assertThatThrownBy(() -> assume(iam.user("ann"), role)).hasMessageContaining("not authorized");
    }

    @Test
    void theSessionsOfARecreatedRoleAreNotTrusted() {
        AwsCredentials key = iam.user("ann");
        String first = iam.role("first", trust("AWS", ANN));
        String second = iam.role("second", trust("AWS", "arn:aws:sts::123456789012:assumed-role/first/work"));
        assume(assume(key, first), second);

        iam.client().deleteRole(r -> r.roleName("first"));
        AwsCredentials session = assume(key, iam.role("first", trust("AWS", ANN)));
        assertThatThrownBy(() -> assume(session, second)).hasMessageContaining("not authorized");
    }

    @Test
    void aDeletionReachesThePoliciesOfAllAccountsAndRegions() {
        node.submit(new Command.CreateAccountKey(new InstallationIdentity.AccessKey("AKIATENANT", "secret"), TENANT));
        Iam tenant = Iam.of(node, TENANT);
        String bob = "arn:aws:iam::222222222222:user/bob";
        AwsCredentials annsKey = iam.user("ann");
        AwsCredentials bobsKey = tenant.user("bob");
        iam.role("admin", trust("AWS", bob));
        tenant.role("admin", trust("AWS", ANN));
        SnsClient sns = node.client(SnsClient.builder(), "eu-west-1", TENANT);
        String topic = sns.createTopic(r -> r.name("t")).topicArn();
        sns.setTopicAttributes(
                r -> r.topicArn(topic).attributeName("Policy").attributeValue(policy(trust("AWS", bob))));

        deleteUser(iam, "ann", annsKey);
        deleteUser(tenant, "bob", bobsKey);
        assertThat(trustOf(iam, "admin")).contains("AIDA").doesNotContain(bob);
        assertThat(trustOf(tenant, "admin")).contains("AIDA").doesNotContain(ANN);
        assertThat(sns.getTopicAttributes(r -> r.topicArn(topic)).attributes().get("Policy"))
                .contains("AIDA")
                .doesNotContain(bob);
    }

    @Test
    void aFunctionDoesNotTrustARecreatedUser() {
        AwsCredentials old = iam.user("ann");
        LambdaClient lambda = node.client(LambdaClient.builder());
        lambda.createFunction(TestFunctions.function("sum", iam.role("sum", trust("Service", "lambda.amazonaws.com"))));
        lambda.addPermission(
                r -> r.functionName("sum").statementId("ann").action("lambda:*").principal(ANN));
        node.client(LambdaClient.builder(), TestNode.REGION, old).getPolicy(r -> r.functionName("sum"));

        deleteUser(iam, "ann", old);
        LambdaClient recreated = node.client(LambdaClient.builder(), TestNode.REGION, iam.user("ann"));
        assertThatThrownBy(() -> recreated.getPolicy(r -> r.functionName("sum")))
                .hasMessageContaining("not authorized");
    }

    @Test
    void aPolicyOfThePreviousReleaseFollowsItsUser() throws Exception {
        TestNode previous = TestNode.besidePreviousRelease(EngineSettings.DEFAULT);
        AwsCredentials key = Iam.of(previous, TestNode.ACCOUNT).user("ann");
        Iam.of(previous, TestNode.ACCOUNT).role("admin", trust("AWS", ANN));

        Iam upgraded = Iam.of(previous.restored(), TestNode.ACCOUNT);
        deleteUser(upgraded, "ann", key);
        assertThat(trustOf(upgraded, "admin")).contains("AIDA").doesNotContain(ANN);
    }

    @Test
    void theAccountCanReplaceTheKeyPolicyOfADeletedAdministrator() {
        AwsCredentials key = iam.user("ann");
        KmsClient kms = node.client(KmsClient.builder());
        String own = "{'Effect':'Allow','Action':'kms:*','Resource':'*','Principal':{'AWS':'%s'}}";
        String id = kms.createKey(r -> r.policy(policy(own.formatted(ANN))).bypassPolicyLockoutSafetyCheck(true))
                .keyMetadata()
                .keyId();
        Runnable recover = () -> kms.putKeyPolicy(r -> r.keyId(id).policy(policy(own.formatted(TestNode.ACCOUNT))));
        assertThatThrownBy(recover::run).hasMessageContaining("not authorized");

        deleteUser(iam, "ann", key);
        assertThatThrownBy(() -> kms.describeKey(r -> r.keyId(id))).hasMessageContaining("not authorized");
        recover.run();
        assertThat(kms.describeKey(r -> r.keyId(id)).keyMetadata().keyId()).isEqualTo(id);
    }
}
