package io.gantry.control.services.kms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.admin.SecretsKeyCalls;
import io.gantry.control.aws.audit.AuditLog;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.services.cloudformation.Stacks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.model.AliasListEntry;
import software.amazon.awssdk.services.kms.model.DecryptRequest;
import software.amazon.awssdk.services.kms.model.KeyMetadata;
import software.amazon.awssdk.services.kms.model.KeyState;
import software.amazon.awssdk.services.kms.model.RotationsListEntry;
import software.amazon.awssdk.services.kms.model.Tag;

final class KeysTest extends KmsFixture {
    private static final Map<String, String> CONTEXT = Map.of("app", "web");
    private final KmsClient asUser = node.client(KmsClient.builder(), TestNode.REGION, user);

    private static SdkBytes encrypt(KmsClient client) {
        return client.encrypt(r -> r.keyId(ALIAS).plaintext(TEXT).encryptionContext(CONTEXT))
                .ciphertextBlob();
    }

    private static SdkBytes decrypt(KmsClient client, SdkBytes blob) {
        return client.decrypt(r -> r.ciphertextBlob(blob).encryptionContext(CONTEXT))
                .plaintext();
    }

    private byte[] material(int version) {
        String id = "kms.keys/" + key.substring(key.indexOf('/') + 1) + ' ' + version;
        var value = node.log.state().get(EncryptedValues.TABLE, id);
        return node.context
                .keyring()
                .require(value.fingerprint())
                .decrypt(value.ciphertext(), "us-east-1:123456789012/" + id);
    }

    @Test
    void aCiphertextHasTheStoredFormatAndTheNewestMaterial() throws Exception {
        kms.rotateKeyOnDemand(r -> r.keyId(key));
        byte[] blob = encrypt(kms).asByteArray();
        String id = key.substring(key.indexOf('/') + 1);
        assertThat(HexFormat.of().formatHex(blob, 0, 21)).isEqualTo("01" + id.replace("-", "") + "00000001");
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                Cipher.DECRYPT_MODE, new SecretKeySpec(material(1), "AES"), new GCMParameterSpec(128, blob, 21, 12));
        cipher.updateAAD((id + "/1 3:app 3:web").getBytes(UTF_8));
        assertThat(cipher.doFinal(blob, 33, blob.length - 33)).isEqualTo(TEXT.asByteArray());
        assertThat(material(1)).isNotEqualTo(material(0));
    }

    @Test
    void anyChangeOfACiphertextOrItsContextIsRejected() {
        SdkBytes blob = encrypt(kms);
        var random = new Random(1);
        for (int i = 0; i < blob.asByteArray().length; i++) {
            byte[] changed = blob.asByteArray();
            byte[] cut = Arrays.copyOf(changed, Math.max(1, i));
            changed[i] ^= (byte) random.nextInt(1, 256);
            assertFails(
                    i >= 1 && i <= 16 ? "NotFoundException" : "InvalidCiphertextException",
                    () -> decrypt(kms, SdkBytes.fromByteArray(changed)));
            assertFails("InvalidCiphertextException", () -> decrypt(kms, SdkBytes.fromByteArray(cut)));
        }
        assertFails(
                "InvalidCiphertextException",
                () -> kms.decrypt(r -> r.ciphertextBlob(blob).encryptionContext(Map.of("ap", "pweb"))));
        String other = kms.createKey().keyMetadata().arn();
        assertFails(
                "IncorrectKeyException",
                () -> kms.decrypt(r -> r.keyId(other).ciphertextBlob(blob).encryptionContext(CONTEXT)));
        var moved = kms.reEncrypt(
                r -> r.ciphertextBlob(blob).sourceEncryptionContext(CONTEXT).destinationKeyId(other));
        assertThat(kms.decrypt(r -> r.keyId(other).ciphertextBlob(moved.ciphertextBlob()))
                        .plaintext())
                .isEqualTo(TEXT);
    }

    @Test
    @Fuzzing
    void aMutatedCiphertextIsAnErrorOfTheClient() {
        byte[] valid = encrypt(kms).asByteArray();
        var fuzzer = new Fuzzer();
        fuzzer.run(_ -> fuzzer.mutate(valid.clone()), input -> {
            var request = DecryptRequest.builder()
                    .ciphertextBlob(SdkBytes.fromByteArray(input))
                    .encryptionContext(Arrays.equals(input, valid) ? Map.of() : CONTEXT)
                    .build();
            assertThatThrownBy(() -> node.dispatcher.call(Identity.ANONYMOUS, request, Map.of()))
                    .isInstanceOfSatisfying(
                            AwsServiceException.class,
                            error -> assertThat(error.statusCode()).isEqualTo(400));
        });
    }

    @Test
    void ciphertextsSurviveAllRotations() throws Exception {
        SdkBytes blob = encrypt(kms);
        kms.rotateKeyOnDemand(r -> r.keyId(key));
        kms.enableKeyRotation(r -> r.keyId(key).rotationPeriodInDays(90));
        var calls = new SecretsKeyCalls(node.context).byName();
        String active =
                calls.get("rotate-secrets-key").answer(null).path("fingerprint").asString();
        var _ = calls.get("reencrypt-secrets").answer(null);
        assertThat(node.log.state().get(EncryptedValues.TABLE).values())
                .hasSize(2)
                .allMatch(value -> value.fingerprint().equals(active));
        assertThat(afterDays(89)
                        .client(KmsClient.builder())
                        .listKeyRotations(r -> r.keyId(key))
                        .rotations())
                .hasSize(1);
        KmsClient later = afterDays(90).client(KmsClient.builder());
        assertThat(later.listKeyRotations(r -> r.keyId(key)).rotations())
                .extracting(RotationsListEntry::rotationTypeAsString)
                .containsExactly("ON_DEMAND", "AUTOMATIC");
        assertThat(decrypt(later, blob)).isEqualTo(TEXT);
        assertThat(decrypt(later, encrypt(later))).isEqualTo(TEXT);
    }

    @Test
    void deletionCanBeCancelledAndThenRemovesMaterialAndAliases() throws IOException {
        kms.scheduleKeyDeletion(r -> r.keyId(key).pendingWindowInDays(7));
        assertFails("KMSInvalidStateException", () -> encrypt(kms));
        assertFails("KMSInvalidStateException", () -> kms.enableKey(r -> r.keyId(key)));
        kms.cancelKeyDeletion(r -> r.keyId(key));
        assertFails("DisabledException", () -> encrypt(afterDays(8).client(KmsClient.builder())));
        kms.scheduleKeyDeletion(r -> r.keyId(key));
        assertThat(afterDays(29).log.state().get(EncryptedValues.TABLE).values())
                .hasSize(1);
        TestNode later = afterDays(30);
        assertThat(later.log.state().get(EncryptedValues.TABLE).values()).isEmpty();
        assertThat(later.client(KmsClient.builder()).listAliases().aliases())
                .noneMatch(alias -> alias.aliasName().equals(ALIAS));
    }

    @Test
    void theKeyPolicyMustAllowDirectlyOrByDelegation() {
        assertFails(DENIED, () -> encrypt(asUser));
        allowUser("kms:*");
        SdkBytes blob = encrypt(asUser);
        String admin = allow(ROOT, "kms:PutKeyPolicy");
        keyPolicy(admin, allow(ROOT, "kms:*").replace(",'Resource':'*'", ""));
        assertFails(DENIED, () -> decrypt(asUser, blob));
        assertFails(DENIED, () -> decrypt(kms, blob));
        assertFails(DENIED, () -> kms.disableKey(r -> r.keyId(key)));
        assertFails(DENIED, () -> kms.deleteAlias(r -> r.aliasName(ALIAS)));
        assertFails(DENIED, () -> kms.listResourceTags(r -> r.keyId(key)));
        allowUser("none:None");
        keyPolicy(admin, allow(USER, "kms:*crypt", "'kms:EncryptionContext:app':'web'"));
        assertThat(decrypt(asUser, blob)).isEqualTo(TEXT);
        assertFails(DENIED, () -> asUser.encrypt(r -> r.keyId(key).plaintext(TEXT)));
    }

    @Test
    void aPolicyThatLocksItsAuthorOutNeedsTheBypass() {
        String policy = policy(allow(USER, "kms:*"));
        assertFails("MalformedPolicyDocumentException", () -> kms.createKey(r -> r.policy(policy)));
        assertFails(
                "MalformedPolicyDocumentException",
                () -> kms.putKeyPolicy(r -> r.keyId(key).policy(policy)));
        assertFails(
                "MalformedPolicyDocumentException",
                () -> kms.createKey(r -> r.policy("{").bypassPolicyLockoutSafetyCheck(true)));
        kms.putKeyPolicy(r -> r.keyId(key).policy(policy).bypassPolicyLockoutSafetyCheck(true));
        assertFails(DENIED, () -> kms.describeKey(r -> r.keyId(ALIAS)));
        assertThat(asUser.getKeyPolicy(r -> r.keyId(key)).policy()).isEqualTo(policy);
    }

    @Test
    void managedKeysCanOnlyBeLookedUp() {
        var managed = kms.describeKey(r -> r.keyId("alias/aws/ssm")).keyMetadata();
        assertThat(managed.keyManagerAsString()).isEqualTo("AWS");
        assertThat(kms.listAliases(r -> r.keyId(managed.arn())).aliases())
                .extracting(AliasListEntry::aliasArn)
                .containsExactly("arn:aws:kms:us-east-1:123456789012:alias/aws/ssm");
        assertFails(DENIED, () -> kms.encrypt(r -> r.keyId(managed.arn()).plaintext(TEXT)));
        assertFails(DENIED, () -> kms.disableKey(r -> r.keyId(managed.arn())));
        assertFails(
                "InvalidAliasNameException",
                () -> kms.createAlias(r -> r.aliasName("alias/aws/mine").targetKeyId(key)));
        assertFails("UnsupportedOperationException", () -> kms.createKey(r -> r.keySpec("RSA_2048")));
    }

    @Test
    void noPlaintextIsAuditedOrStored(@TempDir Path directory) throws IOException {
        var secrets = new ArrayList<>(List.of(material(0), "private-valu".getBytes(UTF_8)));
        try (var audit = new AuditLog(
                directory, Duration.ofDays(1), _ -> node.log.state().realm(), node.time, node.catalog)) {
            node.observer = audit::answered;
            var data = kms.generateDataKey(r -> r.keyId(key).keySpec("AES_128").encryptionContext(CONTEXT));
            assertThat(decrypt(kms, data.ciphertextBlob()).asByteArray())
                    .hasSize(16)
                    .isEqualTo(data.plaintext().asByteArray());
            secrets.add(data.plaintext().asByteArray());
            secrets.add(kms.generateRandom(r -> r.numberOfBytes(16)).plaintext().asByteArray());
            assertFails(
                    "ValidationException",
                    () -> kms.encrypt(
                            r -> r.keyId(key).plaintext(SdkBytes.fromUtf8String("private-value".repeat(316)))));
        }
        var written = new StringBuilder(new String(node.snapshot(), StandardCharsets.ISO_8859_1));
        try (var files = Files.list(directory)) {
            for (Path file : files.toList()) {
                written.append(Files.readString(file));
            }
        }
        assertThat(written).contains("GenerateDataKey", "kms.keys");
        for (byte[] secret : secrets) {
            assertThat(written)
                    .doesNotContain(
                            Base64.getEncoder().encodeToString(secret),
                            HexFormat.of().formatHex(secret),
                            new String(secret, StandardCharsets.ISO_8859_1));
        }
    }

    @Test
    void aStackCreatesChangesAndDeletesAKey() {
        String template = """
    Resources:
      Key: {Type: AWS::KMS::Key, Properties: {PendingWindowInDays: 7, %s}}
      Alias: {Type: AWS::KMS::Alias, Properties: {AliasName: alias/stack, TargetKeyId: %s}}
    """;
        var stacks = new Stacks(node);
        String id = stacks.deploy(
                        "s",
                        template.formatted(
                                "Enabled: false, EnableKeyRotation: true, Tags: [{Key: a, Value: b}]",
                                "!GetAtt Key.Arn"))
                .succeeded()
                .ids()
                .get("Key");
        assertThat(kms.describeKey(r -> r.keyId("alias/stack")).keyMetadata().enabled())
                .isFalse();
        assertThat(kms.getKeyRotationStatus(r -> r.keyId(id)).rotationPeriodInDays())
                .isEqualTo(365);
        String policy = policy(allow(ROOT, "kms:*"), allow(USER, "kms:DescribeKey"));
        stacks.deploy(
                        "s",
                        template.formatted(
                                "Description: new, Tags: [{Key: c, Value: d}], KeyPolicy: " + policy, '"' + key + '"'))
                .succeeded();
        assertThat(asUser.describeKey(r -> r.keyId(id)).keyMetadata())
                .extracting(KeyMetadata::description, KeyMetadata::enabled)
                .containsExactly("new", true);
        assertThat(kms.getKeyRotationStatus(r -> r.keyId(id)).keyRotationEnabled())
                .isFalse();
        assertThat(kms.listResourceTags(r -> r.keyId(id)).tags())
                .containsExactly(Tag.builder().tagKey("c").tagValue("d").build());
        assertThat(kms.describeKey(r -> r.keyId("alias/stack")).keyMetadata().arn())
                .isEqualTo(key);
        stacks.delete("s").succeeded();
        assertThat(kms.describeKey(r -> r.keyId(id)).keyMetadata().keyState()).isEqualTo(KeyState.PENDING_DELETION);
        assertFails("NotFoundException", () -> kms.describeKey(r -> r.keyId("alias/stack")));
    }
}
