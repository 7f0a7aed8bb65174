package io.gantry.control.services.kms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.services.cloudformation.Stacks;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

final class CustomerKeysTest extends KmsFixture {
    private final SsmClient ssm = node.client(SsmClient.builder());
    private final SecretsManagerClient secrets = node.client(SecretsManagerClient.builder());

    private static void putParameter(SsmClient client, String keyId) {
        client.putParameter(
                r -> r.name("/p").type("SecureString").keyId(keyId).value("one").overwrite(true));
    }

    private static String parameter(SsmClient client) {
        return client.getParameter(r -> r.name("/p").withDecryption(true))
                .parameter()
                .value();
    }

    private static String secret(SecretsManagerClient client) {
        return client.getSecretValue(r -> r.secretId("s")).secretString();
    }

    private String storeBoth(String keyId) {
        putParameter(ssm, keyId);
        return secrets.createSecret(r -> r.name("s").kmsKeyId(keyId).secretString("one"))
                .arn();
    }

    @Test
    void valuesAreEncryptedUnderTheKeyAndUnreadableWhileItIsDisabled() {
        storeBoth(ALIAS);
        assertThat(node.log
                        .state()
                        .get(EncryptedValues.TABLE)
                        .values()
                        .map(value -> node.context
                                .keyring()
                                .require(value.fingerprint())
                                .decrypt(value.ciphertext(), "us-east-1:123456789012/" + value.id())))
                .hasSize(3)
                .noneMatch(bytes -> new String(bytes, UTF_8).endsWith("one"));
        kms.disableKey(r -> r.keyId(key));
        assertFails("InvalidKeyId", () -> parameter(ssm));
        assertFails(
                "InvalidKeyId", () -> ssm.getParameterHistory(r -> r.name("/p").withDecryption(true)));
        assertFails("DecryptionFailure", () -> secret(secrets));
        assertFails(
                "DecryptionFailure",
                () -> secrets.updateSecret(r -> r.secretId("s").kmsKeyId("")));
        assertFails(
                "EncryptionFailure",
                () -> secrets.putSecretValue(r -> r.secretId("s").secretString("two")));
        kms.enableKey(r -> r.keyId(key));
        assertThat(List.of(parameter(ssm), secret(secrets))).containsOnly("one");
    }

    @Test
    void aReaderNeedsDecryptThroughTheService() {
        String arn = storeBoth(key);
        var userSsm = node.client(SsmClient.builder(), TestNode.REGION, user);
        var userSecrets = node.client(SecretsManagerClient.builder(), TestNode.REGION, user);
        allowUser("ssm:*", "secretsmanager:*");
        assertFails(DENIED, () -> parameter(userSsm));
        assertFails(DENIED, () -> putParameter(userSsm, key));
        assertFails(DENIED, () -> secret(userSecrets));
        assertFails(DENIED, () -> userSecrets.updateSecret(r -> r.secretId("s").kmsKeyId("")));
        assertThat(userSecrets.batchGetSecretValue(r -> r.secretIdList("s")).errors())
                .hasSize(1);
        keyPolicy(
                allow(ROOT, "kms:*"),
                allow(
                        "*",
                        "kms:Decrypt",
                        "'kms:CallerAccount':'123456789012'",
                        "'kms:ViaService':'secretsmanager.us-east-1.amazonaws.com'",
                        "'kms:EncryptionContext:SecretARN':'" + arn + "'"));
        assertThat(secret(userSecrets)).isEqualTo("one");
        assertFails(DENIED, () -> parameter(userSsm));
        keyPolicy(
                allow(ROOT, "kms:*"),
                allow(
                        USER,
                        "kms:Decrypt",
                        "'kms:EncryptionContext:PARAMETER_ARN':'arn:aws:ssm:us-east-1:123456789012:parameter/p'"));
        assertThat(parameter(userSsm)).isEqualTo("one");
    }

    @Test
    void aDynamicReferenceNeedsDecrypt() {
        storeBoth(key);
        String template = """
    Resources:
      Copy: {Type: AWS::SecretsManager::Secret, Properties: {SecretString: "{{resolve:secretsmanager:s}}"}}
    """;
        var stacks = new Stacks(node);
        stacks.deploy("allowed", template).succeeded();
        keyPolicy(allow(ROOT, "kms:PutKeyPolicy"));
        assertThat(stacks.deploy("denied", template).failures()).anyMatch(text -> text.contains("kms:Decrypt"));
    }

    @Test
    void anotherKeyAlsoProtectsTheVersionsInUse() {
        storeBoth(null);
        secrets.putSecretValue(r -> r.secretId("s").secretString("two"));
        secrets.updateSecret(r -> r.secretId("s").kmsKeyId(key));
        assertThat(secret(secrets)).isEqualTo("two");
        kms.disableKey(r -> r.keyId(key));
        assertFails("DecryptionFailure", () -> secret(secrets));
        assertFails(
                "DecryptionFailure",
                () -> secrets.getSecretValue(r -> r.secretId("s").versionStage("AWSPREVIOUS")));
        secrets.updateSecret(r -> r.secretId("s").kmsKeyId("").secretString("three"));
        assertThat(secret(secrets)).isEqualTo("three");
    }

    @Test
    void aDeletedAliasDoesNotRemoveTheProtection() {
        storeBoth(ALIAS);
        kms.deleteAlias(r -> r.aliasName(ALIAS));
        assertFails("InvalidKeyId", () -> putParameter(ssm, null));
        assertFails(
                "EncryptionFailure",
                () -> secrets.putSecretValue(r -> r.secretId("s").secretString("two")));
        assertThat(List.of(parameter(ssm), secret(secrets))).containsOnly("one");
    }

    @Test
    void aManagedKeyMeansTheDefaultButAnUnknownOneIsRejected() {
        allowUser("ssm:*");
        var userSsm = node.client(SsmClient.builder(), TestNode.REGION, user);
        String managed =
                kms.describeKey(r -> r.keyId("alias/aws/ssm")).keyMetadata().arn();
        for (String keyId : List.of("alias/unknown", "arn:aws:kms:eu-west-1:999999999999:key/1")) {
            assertThatThrownBy(() -> putParameter(userSsm, keyId))
                    .hasMessageContainingAll(keyId + " does not exist", "gantry waivers add ssm:KeyId");
        }
        for (String keyId : List.of("alias/aws/ssm", managed)) {
            putParameter(userSsm, keyId);
            assertThat(parameter(userSsm)).isEqualTo("one");
        }
        assertFails(
                "InvalidKeyId",
                () -> putParameter(node.client(SsmClient.builder(), "eu-west-1", TestNode.ACCOUNT), key));
        assertFails(
                "InvalidKeyId",
                () -> putParameter(node.client(SsmClient.builder(), TestNode.REGION, "222222222222"), key));
    }
}
