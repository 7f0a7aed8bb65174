package io.gantry.control.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.LoggedBytes;
import io.gantry.control.TestNode;
import io.gantry.control.aws.core.EncryptedValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.Tag;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.ParameterHistory;

/** Writes log about as much for a resource with a long history as for one with a short one. */
final class HistoryGrowthTest {
    private static final software.amazon.awssdk.services.ssm.model.Tag PARAMETER_TAG =
            software.amazon.awssdk.services.ssm.model.Tag.builder()
                    .key("k")
                    .value("v")
                    .build();
    private static final Tag SECRET_TAG = Tag.builder().key("k").value("v").build();
    private static final software.amazon.awssdk.services.kms.model.Tag KEY_TAG =
            software.amazon.awssdk.services.kms.model.Tag.builder()
                    .tagKey("k")
                    .tagValue("v")
                    .build();

    private final TestNode node = new TestNode();

    private void assertNoGrowth(String young, String old, Consumer<String> write) {
        int expected = LoggedBytes.largest(node, () -> write.accept(young));
        assertThat(LoggedBytes.largest(node, () -> write.accept(old))).isLessThan(expected + LoggedBytes.MAX_GROWTH);
    }

    private static void putVersions(SsmClient ssm, String name, int count) {
        for (int i = 1; i <= count; i++) {
            String value = "v" + i;
            ssm.putParameter(r -> r.name(name).type("String").value(value).overwrite(true));
        }
    }

    private static List<ParameterHistory> history(SsmClient ssm, String name) {
        return ssm.getParameterHistoryPaginator(r -> r.name(name)).stream()
                .flatMap(page -> page.parameters().stream())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {TestNode.REGION, "eu-west-1"})
    void labelsAndTagsOfAParameter(String region) {
        var ssm = node.client(SsmClient.builder(), region, TestNode.ACCOUNT);
        putVersions(ssm, "new", 2);
        putVersions(ssm, "old", 100);
        List<ParameterHistory> before = history(ssm, "old");

        assertNoGrowth(
                "new",
                "old",
                id -> ssm.labelParameterVersion(
                        r -> r.name(id).parameterVersion(2L).labels("live")));
        assertThat(ssm.getParameter(r -> r.name("old:live")).parameter().value())
                .isEqualTo("v2");
        assertNoGrowth(
                "new",
                "old",
                id -> ssm.unlabelParameterVersion(
                        r -> r.name(id).parameterVersion(2L).labels("live")));
        assertNoGrowth(
                "new",
                "old",
                id -> ssm.addTagsToResource(
                        r -> r.resourceType("Parameter").resourceId(id).tags(PARAMETER_TAG)));
        assertThat(ssm.listTagsForResource(r -> r.resourceType("Parameter").resourceId("old"))
                        .tagList())
                .hasSize(1);
        assertNoGrowth(
                "new",
                "old",
                id -> ssm.removeTagsFromResource(
                        r -> r.resourceType("Parameter").resourceId(id).tagKeys("k")));

        assertThat(history(ssm, "old")).hasSize(100).isEqualTo(before);
    }

    private static String token(int version) {
        return "%032d".formatted(version);
    }

    private static void putVersions(SecretsManagerClient secrets, String name, int count) {
        secrets.createSecret(r -> r.name(name));
        for (int i = 1; i <= count; i++) {
            int version = i;
            secrets.putSecretValue(
                    r -> r.secretId(name).clientRequestToken(token(version)).secretString("v" + version));
        }
    }

    @Test
    void stagesTagsAndUpdatesOfASecret() {
        var secrets = node.client(SecretsManagerClient.builder());
        var kms = node.client(KmsClient.builder());
        String key = kms.createKey().keyMetadata().arn();
        putVersions(secrets, "new", 3);
        putVersions(secrets, "old", 100);

        assertNoGrowth(
                "new",
                "old",
                id -> secrets.updateSecretVersionStage(
                        r -> r.secretId(id).versionStage("live").moveToVersionId(token(1))));
        assertNoGrowth(
                "new", "old", id -> secrets.tagResource(r -> r.secretId(id).tags(SECRET_TAG)));
        assertNoGrowth(
                "new", "old", id -> secrets.updateSecret(r -> r.secretId(id).description("changed")));
        assertNoGrowth(
                "new", "old", id -> secrets.updateSecret(r -> r.secretId(id).kmsKeyId(key)));
        assertNoGrowth("new", "old", id -> secrets.deleteSecret(r -> r.secretId(id)));
        assertNoGrowth("new", "old", id -> secrets.restoreSecret(r -> r.secretId(id)));

        assertThat(secrets.describeSecret(r -> r.secretId("old")).description()).isEqualTo("changed");
        assertThat(secrets.getSecretValue(r -> r.secretId("old").versionStage("live"))
                        .secretString())
                .isEqualTo("v1");
        assertThat(IntStream.rangeClosed(1, 100))
                .allSatisfy(version -> assertThat(
                                secrets.getSecretValue(r -> r.secretId("old").versionId(token(version)))
                                        .secretString())
                        .isEqualTo("v" + version));
        // The values that were encrypted again under the key have replaced the earlier ones.
        assertThat(node.log
                        .state()
                        .get(EncryptedValues.TABLE)
                        .values()
                        .filter(value -> value.id().startsWith("secretsmanager")))
                .hasSize(103);
    }

    @Test
    void updatesAndRotationsOfAKey() {
        var kms = node.client(KmsClient.builder());
        String young = kms.createKey().keyMetadata().arn();
        String old = kms.createKey().keyMetadata().arn();
        SdkBytes text = SdkBytes.fromUtf8String("text");
        var ciphertexts = new ArrayList<SdkBytes>();
        for (int i = 0; i < 24; i++) {
            ciphertexts.add(kms.encrypt(r -> r.keyId(old).plaintext(text)).ciphertextBlob());
            kms.rotateKeyOnDemand(r -> r.keyId(old));
            node.time.advance(Duration.ofSeconds(1));
        }
        var before = kms.listKeyRotations(r -> r.keyId(old)).rotations();

        assertNoGrowth(
                young, old, id -> kms.updateKeyDescription(r -> r.keyId(id).description("changed")));
        assertNoGrowth(young, old, id -> kms.tagResource(r -> r.keyId(id).tags(KEY_TAG)));
        assertNoGrowth(young, old, id -> kms.enableKeyRotation(r -> r.keyId(id)));
        assertNoGrowth(young, old, id -> kms.rotateKeyOnDemand(r -> r.keyId(id)));

        var after = kms.listKeyRotations(r -> r.keyId(old)).rotations();
        assertThat(after).hasSize(25);
        assertThat(after.subList(0, 24)).isEqualTo(before);
        assertThat(ciphertexts)
                .allSatisfy(blob -> assertThat(
                                kms.decrypt(r -> r.ciphertextBlob(blob)).plaintext())
                        .isEqualTo(text));
    }

    @Test
    void versionsOfAManagedPolicy() {
        var iam = node.client(IamClient.builder());
        String document =
                "{\"Version\":\"2012-10-17\",\"Statement\":[{\"Effect\":\"Allow\",\"Action\":\"s3:*\",\"Resource\":\"*\"}]}";
        String young = iam.createPolicy(r -> r.policyName("new").policyDocument(document))
                .policy()
                .arn();
        String old = iam.createPolicy(r -> r.policyName("old").policyDocument(document))
                .policy()
                .arn();
        for (int i = 0; i < 3; i++) {
            iam.createPolicyVersion(r -> r.policyArn(old).policyDocument(document));
        }

        assertNoGrowth(
                young, old, id -> iam.createPolicyVersion(r -> r.policyArn(id).policyDocument(document)));

        assertThat(iam.listPolicyVersions(r -> r.policyArn(old)).versions()).hasSize(5);
    }
}
