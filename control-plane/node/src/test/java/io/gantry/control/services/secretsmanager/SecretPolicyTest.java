package io.gantry.control.services.secretsmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.sts.Iam;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.MalformedPolicyDocumentException;
import software.amazon.awssdk.services.secretsmanager.model.PublicPolicyException;

class SecretPolicyTest {
    private static final String READ =
            "{'Effect':'%s','Principal':{'AWS':'%s'},'Action':'secretsmanager:GetSecretValue','Resource':'*'}";
    private static final String USERS = "arn:aws:iam::" + TestNode.ACCOUNT + ":user/";

    private final TestNode node = new TestNode();
    private final SecretsManagerClient secrets = node.client(SecretsManagerClient.builder());

    private Supplier<String> reader(String name, String... statements) {
        var keys = Iam.of(node, TestNode.ACCOUNT).user(name, statements);
        var client = node.client(SecretsManagerClient.builder(), TestNode.REGION, keys);
        return () -> client.getSecretValue(r -> r.secretId("db")).secretString();
    }

    @Test
    void aPolicyAllowsAndDeniesUntilItIsDeleted() {
        secrets.createSecret(r -> r.name("db").secretString("one"));
        Supplier<String> guest = reader("guest");
        Supplier<String> admin = reader("admin", Iam.allow("*", "*"));
        String policy = Iam.policy(READ.formatted("Allow", USERS + "guest"), READ.formatted("Deny", USERS + "admin"));
        secrets.putResourcePolicy(r -> r.secretId("db").resourcePolicy(policy).blockPublicPolicy(true));
        secrets.putSecretValue(r -> r.secretId("db").secretString("two"));
        assertThat(secrets.getResourcePolicy(r -> r.secretId("db")).resourcePolicy())
                .isEqualTo(policy);
        assertThat(guest.get()).isEqualTo("two");
        assertThatThrownBy(admin::get).hasMessageContaining("explicit deny");

        secrets.deleteResourcePolicy(r -> r.secretId("db"));
        assertThat(admin.get()).isEqualTo("two");
        assertThatThrownBy(guest::get).hasMessageContaining("not authorized");
    }

    @Test
    void malformedAndBlockedPoliciesAreRejected() {
        secrets.createSecret(r -> r.name("db").secretString("one"));
        assertThatThrownBy(() -> secrets.putResourcePolicy(r -> r.secretId("db").resourcePolicy("{")))
                .isInstanceOf(MalformedPolicyDocumentException.class);
        assertThatThrownBy(() -> secrets.putResourcePolicy(r -> r.secretId("db")
                        .resourcePolicy(Iam.policy(READ.formatted("Allow", "*")))
                        .blockPublicPolicy(true)))
                .isInstanceOf(PublicPolicyException.class);
        assertThat(secrets.getResourcePolicy(r -> r.secretId("db")).resourcePolicy())
                .isNull();
    }
}
