package io.gantry.control.services.secretsmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.Filter;
import software.amazon.awssdk.services.secretsmanager.model.InvalidParameterException;
import software.amazon.awssdk.services.secretsmanager.model.InvalidRequestException;
import software.amazon.awssdk.services.secretsmanager.model.PutSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.ResourceExistsException;
import software.amazon.awssdk.services.secretsmanager.model.ResourceNotFoundException;
import software.amazon.awssdk.services.secretsmanager.model.SecretListEntry;
import software.amazon.awssdk.services.secretsmanager.model.Tag;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretVersionStageRequest;

class SecretsManagerTest {
    private final TestNode node = new TestNode();
    private final SecretsManagerClient secrets = node.client(SecretsManagerClient.builder());

    private CreateSecretResponse create(String name, String value) {
        return secrets.createSecret(r -> r.name(name).secretString(value));
    }

    private String get(String id) {
        return secrets.getSecretValue(r -> r.secretId(id)).secretString();
    }

    private String get(String id, String stage) {
        return secrets.getSecretValue(r -> r.secretId(id).versionStage(stage)).secretString();
    }

    @Test
    void stagesFollowNewVersions() {
        String first = create("db", "one").versionId();
        String second =
                secrets.updateSecret(r -> r.secretId("db").secretString("two")).versionId();
        String third = secrets.putSecretValue(
                        r -> r.secretId("db").secretString("three").versionStages("AWSPENDING"))
                .versionId();
        assertThat(List.of(get("db", "AWSPREVIOUS"), get("db"), get("db", "AWSPENDING")))
                .containsExactly("one", "two", "three");

        var move = UpdateSecretVersionStageRequest.builder()
                .secretId("db")
                .versionStage("AWSCURRENT")
                .moveToVersionId(third);
        assertThatThrownBy(() -> secrets.updateSecretVersionStage(move.build()))
                .isInstanceOf(InvalidParameterException.class);
        secrets.updateSecretVersionStage(move.removeFromVersionId(second).build());
        assertThat(secrets.describeSecret(r -> r.secretId("db")).versionIdsToStages())
                .isEqualTo(Map.of(second, List.of("AWSPREVIOUS"), third, List.of("AWSCURRENT", "AWSPENDING")));
        assertThat(secrets.getSecretValue(r -> r.secretId("db").versionId(first))
                        .secretString())
                .isEqualTo("one");
        assertThat(secrets.listSecretVersionIds(r -> r.secretId("db")).versions())
                .hasSize(2);
        assertThat(secrets.listSecretVersionIds(r -> r.secretId("db").includeDeprecated(true))
                        .versions())
                .hasSize(3);
    }

    @Test
    void aTokenRepeatsAVersionButCannotChangeIt() {
        var request = PutSecretValueRequest.builder().secretId("db").clientRequestToken("t".repeat(32));
        secrets.createSecret(r -> r.name("db"));
        assertThatThrownBy(() -> get("db")).isInstanceOf(ResourceNotFoundException.class);
        secrets.putSecretValue(request.secretString("one").build());
        secrets.putSecretValue(r -> r.secretId("db").secretString("two"));
        secrets.putSecretValue(request.build());
        assertThat(List.of(get("db", "AWSPREVIOUS"), get("db"))).containsExactly("one", "two");
        assertThatThrownBy(() ->
                        secrets.putSecretValue(request.secretString("other").build()))
                .isInstanceOf(ResourceExistsException.class);
        assertThatThrownBy(() -> create("db", "x")).isInstanceOf(ResourceExistsException.class);
    }

    @Test
    void aSecretCanBeRestoredUntilItsRecoveryWindowEnds() throws IOException {
        create("db", "one");
        secrets.deleteSecret(r -> r.secretId("db").recoveryWindowInDays(7L));
        assertThatThrownBy(() -> get("db")).isInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> create("db", "x")).hasMessageContaining("scheduled for deletion");
        assertThat(secrets.listSecrets().secretList()).isEmpty();
        secrets.restoreSecret(r -> r.secretId("db"));
        assertThat(get("db")).isEqualTo("one");

        secrets.deleteSecret(r -> r.secretId("db").recoveryWindowInDays(9L));
        State state = node.log.state();
        assertThat(valuesAfter(state, Duration.ofDays(8))).isOne();
        assertThat(valuesAfter(state, Duration.ofDays(10))).isZero();
        assertThat(node.restored()
                        .client(SecretsManagerClient.builder())
                        .describeSecret(r -> r.secretId("db"))
                        .deletedDate())
                .isNotNull();

        secrets.deleteSecret(r -> r.secretId("db").forceDeleteWithoutRecovery(true));
        assertThatThrownBy(() -> get("db")).isInstanceOf(ResourceNotFoundException.class);
        assertThat(node.log.state().get(EncryptedValues.TABLE).size()).isZero();
    }

    private static int valuesAfter(State state, Duration time) {
        State later = io.gantry.control.kernel.state.Transitions.apply(
                        state, new Command.Tick(), state.nowMillis() + time.toMillis())
                .state();
        assertThat(later.get(SecretsState.SECRETS.table()).size())
                .isEqualTo(later.get(EncryptedValues.TABLE).size());
        return later.get(EncryptedValues.TABLE).size();
    }

    @Test
    void arnsResolveInTheCallersAccountOnly() {
        String arn = create("rds!db-secret", "mine").arn();
        String own = "arn:aws:secretsmanager:us-east-1:123456789012:secret:rds!db-secret";
        String foreign = own.replace("123456789012", "111122223333");
        assertThat(arn).matches(own + "-[A-Za-z0-9]{6}");
        for (String id : List.of(arn, own, foreign, foreign + "-AbCdEf")) {
            assertThat(get(id)).isEqualTo("mine");
        }
        assertThatThrownBy(() -> get(own + "-AbCdEf")).isInstanceOf(ResourceNotFoundException.class);
        assertThatThrownBy(() -> secrets.deleteSecret(r -> r.secretId(foreign)))
                .isInstanceOf(ResourceNotFoundException.class);

        var tenant = node.client(SecretsManagerClient.builder(), TestNode.REGION, "444455556666");
        tenant.createSecret(r -> r.name("rds!db-secret").secretString("theirs"));
        assertThatThrownBy(() -> tenant.getSecretValue(r -> r.secretId(arn)))
                .isInstanceOf(ResourceNotFoundException.class);
    }

    @Test
    void listingsAreFilteredAndPaged() {
        List.of("app/a", "app/b", "app/c", "other").forEach(name -> create(name, "v"));
        secrets.tagResource(r ->
                r.secretId("app/b").tags(Tag.builder().key("old").value("yes").build()));
        assertThat(secrets
                        .listSecretsPaginator(r -> r.maxResults(1)
                                .sortOrder("desc")
                                .filters(
                                        Filter.builder()
                                                .key("name")
                                                .values("app/")
                                                .build(),
                                        Filter.builder()
                                                .key("tag-key")
                                                .values("!old")
                                                .build()))
                        .stream()
                        .flatMap(page -> page.secretList().stream()))
                .extracting(SecretListEntry::name)
                .containsExactly("app/c", "app/a");
        secrets.untagResource(r -> r.secretId("app/b").tagKeys("old"));
        assertThat(secrets.describeSecret(r -> r.secretId("app/b")).tags()).isEmpty();
    }

    @Test
    void binaryValuesSurviveAndOversizedOnesAreNotQuoted() {
        var bytes = SdkBytes.fromByteArray(new byte[] {0, -1, 7});
        secrets.createSecret(r -> r.name("bin").secretBinary(bytes));
        assertThat(secrets.getSecretValue(r -> r.secretId("bin")).secretBinary())
                .isEqualTo(bytes);
        assertThatThrownBy(() -> create("big", "swordfish".repeat(8000)))
                .hasMessageContaining("65536")
                .hasMessageNotContaining("swordfish");
    }

    @Test
    void randomPasswordsHaveEachIncludedType() {
        for (int i = 0; i < 20; i++) {
            assertThat(secrets.getRandomPassword(r -> r.passwordLength(3L)
                                    .excludePunctuation(true)
                                    .excludeCharacters("012345678"))
                            .randomPassword())
                    .hasSize(3)
                    .contains("9")
                    .containsPattern("[a-z]")
                    .containsPattern("[A-Z]");
        }
        assertThat(secrets.getRandomPassword().randomPassword()).hasSize(32);
        assertThatThrownBy(() -> secrets.getRandomPassword(r -> r.passwordLength(3L)))
                .isInstanceOf(InvalidParameterException.class);
    }
}
