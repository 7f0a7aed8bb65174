package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.lambda.TestFunctions;
import java.util.List;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.Filter;
import software.amazon.awssdk.services.secretsmanager.model.Tag;

final class SecretsManagerContract extends ServiceContract<SecretsManagerClient> {
    private static final String VERSION = "1".repeat(32);
    private static final String POLICY = """
            {"Statement":{"Effect":"Deny","Principal":"*","Action":"secretsmanager:RotateSecret","Resource":"*"}}""";

    private final String value = secret("private-value");
    private final ResourceContract<SecretsManagerClient> secret = resource(
                    "secretsmanager:secret", n -> create("app/s" + n))
            .policy(
                    (c, it, policy) ->
                            c.putResourcePolicy(r -> r.secretId(it.arn()).resourcePolicy(policy)),
                    ".*ResourcePolicy")
            .notFound("ResourceNotFoundException")
            .quota("secretsmanager.secrets", "LimitExceededException")
            .delete((c, it) -> c.deleteSecret(r -> r.secretId(it.arn()).forceDeleteWithoutRecovery(true)))
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.secretId(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) -> c.untagResource(r -> r.secretId(it.arn()).tagKeys(keys)),
                    (c, it) -> c.describeSecret(r -> r.secretId(it.arn())).tags());

    SecretsManagerContract() {
        super("secretsmanager", SecretsManagerClient.class);
        configure("DeleteSecret@.*", Example::succeedsIfMissing);
        exempt(
                "auth.read-only",
                "(Batch)?GetSecretValue|GetRandomPassword",
                "ReadOnlyAccess has only Describe*, GetResourcePolicy and List*");

        write(c -> c.createSecret(r -> r.name("new").secretString(value).tags(tags(Tag::builder))))
                .creates(secret, arn("secret:new-??????"));
        write(this::putValue);
        write(c -> c.updateSecret(r -> r.secretId(secret.name()).secretString(value)));
        write(c -> c.updateSecretVersionStage(
                r -> r.secretId(secret.name()).versionStage("live").moveToVersionId(VERSION)));
        write(this::scheduleDeletion);
        write(c -> c.restoreSecret(r -> r.secretId(secret.name())));
        write(c -> {
            scheduleDeletion(client());
            c.restoreSecret(r -> r.secretId(secret.name()));
        });
        exempt("tags.condition|policy", "RestoreSecret#2", "a secret gets no tag or policy in its recovery window");
        write(this::putPolicy);
        write(this::rotate)
                .needs("lambda:InvokeFunction", () -> "arn:aws:lambda:us-east-1:123456789012:function:secretsmanager");
        write(c -> {
            rotate(client());
            c.cancelRotateSecret(r -> r.secretId(secret.name()));
        });
        write(c -> {
            putPolicy(client());
            c.deleteResourcePolicy(r -> r.secretId(secret.name()));
        });

        read(c -> {
            putPolicy(client());
            c.getResourcePolicy(r -> r.secretId(secret.name()));
        });
        read(c -> c.getSecretValue(r -> r.secretId(secret.arn()))).readsSecret();
        read(c -> {
            putValue(client());
            c.listSecretVersionIds(r -> r.secretId(secret.name()));
        });
        Filter app = Filter.builder().key("name").values("app").build();
        read(SecretsManagerClient::listSecrets).lists(secret).otherFilter("Filters", List.of(app));
        read(c -> c.batchGetSecretValue(r -> r.filters(app)))
                .readsSecret()
                .lists(secret)
                .needs("secretsmanager:ListSecrets", () -> "*")
                .otherFilter("Filters", List.of(app.toBuilder().values("other").build()));
        read(SecretsManagerClient::getRandomPassword).sensitive("RandomPassword");
        exempt("snapshot", "GetRandomPassword", "each password is new");
    }

    private Instance create(String name) {
        var created =
                client().createSecret(r -> r.name(name).secretString(value).clientRequestToken(VERSION));
        return new Instance(name, created.arn());
    }

    private void putValue(SecretsManagerClient c) {
        c.putSecretValue(r -> r.secretId(secret.name()).secretString(value).clientRequestToken("2".repeat(32)));
    }

    private void scheduleDeletion(SecretsManagerClient c) {
        c.deleteSecret(r -> r.secretId(secret.name()));
    }

    private void putPolicy(SecretsManagerClient c) {
        c.putResourcePolicy(r -> r.secretId(secret.name()).resourcePolicy(POLICY));
    }

    private void rotate(SecretsManagerClient c) {
        c.rotateSecret(r -> r.secretId(secret.name())
                .rotationRules(rules -> rules.automaticallyAfterDays(30L))
                .rotationLambdaARN(TestFunctions.invokedBy(
                        client(LambdaClient.class), role("lambda.amazonaws.com"), "secretsmanager")));
    }
}
