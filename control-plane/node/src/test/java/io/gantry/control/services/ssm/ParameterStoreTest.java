package io.gantry.control.services.ssm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sts.Iam;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.InvalidAllowedPatternException;
import software.amazon.awssdk.services.ssm.model.InvalidKeyIdException;
import software.amazon.awssdk.services.ssm.model.Parameter;
import software.amazon.awssdk.services.ssm.model.ParameterAlreadyExistsException;
import software.amazon.awssdk.services.ssm.model.ParameterHistory;
import software.amazon.awssdk.services.ssm.model.ParameterMaxVersionLimitExceededException;
import software.amazon.awssdk.services.ssm.model.ParameterMetadata;
import software.amazon.awssdk.services.ssm.model.ParameterNotFoundException;
import software.amazon.awssdk.services.ssm.model.ParameterPatternMismatchException;
import software.amazon.awssdk.services.ssm.model.ParameterStringFilter;
import software.amazon.awssdk.services.ssm.model.ParameterVersionNotFoundException;
import software.amazon.awssdk.services.ssm.model.PutParameterRequest;
import software.amazon.awssdk.services.ssm.model.Tag;

class ParameterStoreTest {
    private final TestNode node = new TestNode();
    private final SsmClient ssm = node.client(SsmClient.builder());

    private long put(String name, String value) {
        return ssm.putParameter(
                        r -> r.name(name).value(value).type("SecureString").overwrite(true))
                .version();
    }

    private String get(String name) {
        return ssm.getParameter(r -> r.name(name).withDecryption(true))
                .parameter()
                .value();
    }

    @Test
    void versionsAreSelectedByNumberOrLabel() {
        assertThat(put("/app/db", "first")).isEqualTo(1);
        var labelled = ssm.labelParameterVersion(r -> r.name("/app/db").labels("stable", "1st"));
        assertThat(labelled.invalidLabels()).containsExactly("1st");
        assertThat(put("/app/db", "zwei\nü")).isEqualTo(2);

        assertThat(List.of(get("/app/db"), get("/app/db:1"), get("/app/db:stable")))
                .containsExactly("zwei\nü", "first", "first");
        assertThat(ssm.getParameterHistory(r -> r.name("/app/db")).parameters())
                .extracting(ParameterHistory::labels)
                .containsExactly(List.of("stable"), List.of());
        ssm.unlabelParameterVersion(r -> r.name("/app/db").parameterVersion(1L).labels("stable"));
        assertThatThrownBy(() -> get("/app/db:stable")).isInstanceOf(ParameterVersionNotFoundException.class);
        assertThatThrownBy(
                        () -> ssm.putParameter(r -> r.name("/app/db").value("x").type("String")))
                .isInstanceOf(ParameterAlreadyExistsException.class);
    }

    @Test
    void onlyTheLatestHundredVersionsAreKeptAndDeletionLeavesNoValue() {
        for (int i = 1; i <= 101; i++) {
            put("p", "v" + i);
        }
        assertThat(get("p:2")).isEqualTo("v2");
        assertThat(node.log.state().get(EncryptedValues.TABLE).size()).isEqualTo(100);
        ssm.labelParameterVersion(r -> r.name("p").parameterVersion(2L).labels("keep"));
        assertThatThrownBy(() -> put("p", "x")).isInstanceOf(ParameterMaxVersionLimitExceededException.class);

        var deleted = ssm.deleteParameters(r -> r.names("p", "q"));
        assertThat(deleted.deletedParameters()).containsExactly("p");
        assertThat(deleted.invalidParameters()).containsExactly("q");
        assertThat(node.log.state().get(EncryptedValues.TABLE).size()).isZero();
    }

    @Test
    void pathsAndFiltersArePaged() {
        List.of("/a/1", "/a/2", "/a/b/3", "/ab/4", "top").forEach(name -> put(name, "v"));
        ssm.addTagsToResource(r -> r.resourceType("Parameter")
                .resourceId("/a/2")
                .tags(Tag.builder().key("team").value("web").build()));

        assertThat(ssm.getParametersByPath(r -> r.path("/a")).parameters())
                .extracting(Parameter::name)
                .containsExactly("/a/1", "/a/2");
        assertThat(ssm
                        .getParametersByPathPaginator(
                                r -> r.path("/a/").recursive(true).maxResults(2))
                        .stream()
                        .map(page -> page.parameters().size()))
                .containsExactly(2, 1);
        assertThat(describe("Name", "Equals", "top")).containsExactly("top");
        assertThat(describe("Name", "BeginsWith", "/ab")).containsExactly("/ab/4");
        assertThat(describe("Path", "OneLevel", "/a/b")).containsExactly("/a/b/3");
        assertThat(describe("tag:team", "Equals", "web")).containsExactly("/a/2");
        ssm.removeTagsFromResource(
                r -> r.resourceType("Parameter").resourceId("/a/2").tagKeys("team"));
        assertThat(ssm.listTagsForResource(r -> r.resourceType("Parameter").resourceId("/a/2"))
                        .tagList())
                .isEmpty();
    }

    private List<String> describe(String key, String option, String value) {
        return ssm
                .describeParameters(r -> r.parameterFilters(ParameterStringFilter.builder()
                        .key(key)
                        .option(option)
                        .values(value)
                        .build()))
                .parameters()
                .stream()
                .map(ParameterMetadata::name)
                .toList();
    }

    @Test
    void aForeignArnResolvesByNameButAnotherTenantsDoesNot() {
        put("token", "mine");
        String arn = "arn:aws:ssm:us-east-1:111122223333:parameter/token";
        assertThat(get(arn)).isEqualTo("mine");
        assertThatThrownBy(() -> get(arn.replace("us-east-1", "eu-west-1")))
                .isInstanceOf(ParameterNotFoundException.class);

        node.submit(new Command.CreateAccountKey(new InstallationIdentity.AccessKey("AKIB", "s"), "111122223333"));
        node.client(SsmClient.builder(), TestNode.REGION, "111122223333")
                .putParameter(r -> r.name("token").value("theirs").type("String"));
        assertThat(ssm.getParameters(r -> r.names(arn)).invalidParameters()).containsExactly(arn);
    }

    @Test
    void aSnapshotHasNoValueAndNeedsTheKey() throws IOException {
        ssm.putParameter(r -> r.name("plain").value("swordfish").type("String"));
        put("secure", "swordfish");
        assertThat(ssm.getParameter(r -> r.name("secure")).parameter().value()).doesNotContain("swordfish");
        assertThat(node.log
                        .state()
                        .get(EncryptedValues.TABLE)
                        .streamFrom("")
                        .map(row -> new String(
                                Base64.getDecoder().decode(row.getValue().ciphertext()), ISO_8859_1)))
                .hasSize(2)
                .noneMatch(text -> text.contains("swordfish"));
        assertThat(new String(node.snapshot(), ISO_8859_1)).doesNotContain("swordfish");

        TestNode restored = node.restored();
        SsmClient client = restored.client(SsmClient.builder());
        assertThatThrownBy(() -> client.getParameter(r -> r.name("plain")))
                .isInstanceOf(InvalidKeyIdException.class)
                .hasMessageContaining("secrets-key");
        assertThatThrownBy(
                        () -> client.putParameter(r -> r.name("new").value("v").type("String")))
                .isInstanceOf(InvalidKeyIdException.class);
        restored.context.keyring().merge(node.context.keyring().merge(List.of()));
        assertThat(client.getParameter(r -> r.name("plain")).parameter().value())
                .isEqualTo("swordfish");
    }

    @Test
    void badInputIsRejectedWithoutQuotingTheValue() {
        for (String name : List.of("a/b", "/aws/x", "SSMx", "/a//b", "a b", "/a/")) {
            assertThatThrownBy(() -> put(name, "v")).hasMessageContaining("Parameter name must");
        }
        assertThatThrownBy(() -> put("big", "swordfish".repeat(500)))
                .hasMessageContaining("4096")
                .hasMessageNotContaining("swordfish");
        var request = PutParameterRequest.builder().name("p").type("String").value("swordfish");
        assertThatThrownBy(() -> ssm.putParameter(request.allowedPattern("\\d+").build()))
                .isInstanceOf(ParameterPatternMismatchException.class)
                .hasMessageNotContaining("swordfish");
        assertThatThrownBy(() -> ssm.putParameter(request.allowedPattern("(.*a){20}(?=b)")
                        .value("a".repeat(100))
                        .build()))
                .isInstanceOf(InvalidAllowedPatternException.class);
        assertThat(ssm.describeParameters().parameters()).isEmpty();
    }

    @Test
    void publicParametersOfEcsTemplatesExist() {
        assertThat(get("/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id"))
                .matches("ami-[0-9a-f]{17}");
        assertThat(get("/aws/service/aws-for-fluent-bit/stable")).endsWith("aws-for-fluent-bit:stable");
    }

    @Test
    void aReferenceReadsASecret() {
        var secrets = node.client(SecretsManagerClient.builder());
        String first = secrets.createSecret(r -> r.name("app/db@1").secretString("old"))
                .versionId();
        secrets.putSecretValue(r -> r.secretId("app/db@1").secretString("new"));
        String name = "/aws/reference/secretsmanager/app/db@1";

        assertThat(get(name)).isEqualTo("new");
        assertThat(get("arn:aws:ssm:us-east-1:123456789012:parameter" + name)).isEqualTo("new");
        assertThat(get(name + ":AWSPREVIOUS")).isEqualTo("old");
        assertThat(get(name + ':' + first)).isEqualTo("old");
        var both = ssm.getParameters(r -> r.names(name, name + "x").withDecryption(true));
        assertThat(both.parameters().getFirst().name()).isEqualTo(name);
        assertThat(both.invalidParameters()).containsExactly(name + "x");
        assertThatThrownBy(() -> get(name + "x")).isInstanceOf(ParameterNotFoundException.class);
        assertThatThrownBy(() -> ssm.getParameter(r -> r.name(name))).hasMessageContaining("WithDecryption");
        var keys = Iam.of(node, TestNode.ACCOUNT).user("ann", Iam.allow("ssm:*", "*"));
        SsmClient limited = node.client(SsmClient.builder(), TestNode.REGION, keys);
        assertThatThrownBy(() -> limited.getParameter(r -> r.name(name).withDecryption(true)))
                .hasMessageContaining("secretsmanager:GetSecretValue");
    }

    @Test
    void aWriteDoesNotGrowWithTheHistory() {
        var secrets = node.client(SecretsManagerClient.builder());
        String first =
                secrets.createSecret(r -> r.name("s").secretString("first")).versionId();
        secrets.updateSecretVersionStage(
                r -> r.secretId("s").versionStage("kept").moveToVersionId(first));
        var sizes = new ArrayList<Integer>();
        node.log.observer = command -> sizes.add(LogCodec.encode(command).length);
        for (int i = 0; i < 120; i++) {
            put("p", "v");
            secrets.putSecretValue(r -> r.secretId("s").secretString("v"));
        }

        assertThat(sizes).hasSize(240).allMatch(bytes -> bytes < 1_000);
        assertThat(ssm.getParameterHistoryPaginator(r -> r.name("p")).stream()
                        .flatMap(page -> page.parameters().stream())
                        .map(each -> each.version()))
                .containsExactlyElementsOf(
                        LongStream.rangeClosed(21, 120).boxed().toList());
        assertThat(secrets.getSecretValue(r -> r.secretId("s").versionStage("kept"))
                        .secretString())
                .isEqualTo("first");
        assertThat(node.log.state().get(EncryptedValues.TABLE).size()).isEqualTo(200);
    }

    @Test
    void aNodeThatLagsDecidesNoWriteFromItsOldRow() {
        var plain = PutParameterRequest.builder().name("p").type("String").value("v");
        ssm.putParameter(plain.build());
        State old = node.log.state();
        put("p", "second");

        node.log.lagging = old;
        assertThat(ssm.labelParameterVersion(
                                r -> r.name("p").parameterVersion(2L).labels("two"))
                        .parameterVersion())
                .isEqualTo(2);
        node.log.lagging = old;
        assertThat(ssm.putParameter(plain.overwrite(true).build()).version()).isEqualTo(3);
        assertThat(get("p:two")).isEqualTo("second");

        for (boolean overwrite : List.of(false, true)) {
            ssm.deleteParameter(r -> r.name("p"));
            node.log.lagging = old;
            assertThat(ssm.putParameter(plain.overwrite(overwrite).build()).version())
                    .isEqualTo(1);
        }
    }

    @Test
    void concurrentWritesOfOneParameterTakeOneCommandEach() {
        put("p", "v");
        var commands = new AtomicInteger();
        node.log.observer = _ -> commands.incrementAndGet();

        List<Long> versions = Stream.generate(() -> "v")
                .limit(40)
                .gather(Gatherers.mapConcurrent(4, value -> put("p", value)))
                .toList();

        assertThat(versions).doesNotHaveDuplicates().contains(2L, 41L);
        assertThat(commands).hasValue(40);
    }
}
