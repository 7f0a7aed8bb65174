package io.gantry.control.aws.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class AuditArchiverTest {
    private static final Duration RETENTION = Duration.ofDays(3);

    private final MemoryBlobStore blobs = new MemoryBlobStore();
    private TestNode node = new TestNode(State.EMPTY, new NodeContext.Storage(blobs, 1 << 20));

    @TempDir
    private Path directory;

    private AuditArchiver archiver(String disk) {
        return new AuditArchiver(node.context, directory.resolve(disk), RETENTION);
    }

    private void append(String disk, String text) throws IOException {
        Path file = Files.createDirectories(directory.resolve(disk))
                .resolve(node.time.now().toString().substring(0, 10) + ".jsonl");
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Writes records of about 1 KB, a second after the previous ones. */
    private List<String> write(String disk, int count) throws IOException {
        node.time.advance(Duration.ofSeconds(1));
        List<String> records = Stream.generate(() -> "{\"eventTime\":\"%s\",\"eventID\":\"%s\",\"text\":\"%s\"}"
                        .formatted(node.time.now().truncatedTo(ChronoUnit.SECONDS), UUID.randomUUID(), "é".repeat(450)))
                .limit(count)
                .toList();
        append(disk, String.join("\n", records) + '\n');
        return records;
    }

    /** What a node without any file answers. */
    private List<String> stored() throws IOException {
        var out = new ByteArrayOutputStream();
        new AuditDownload(
                        new AuditFiles(directory.resolve("none"), RETENTION),
                        new StoredRecords(node.context),
                        node.time)
                .open(JsonMapper.shared().createObjectNode().put("since", "30d").put("stored", true))
                .writeTo(out);
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void theRecordsOfEveryDiskAreStoredOnceAndInOrder() throws Exception {
        var expected = new ArrayList<String>();
        for (int count : List.of(1, 700, 700, 2_300, 1)) {
            for (String disk : List.of("lost", "replacement")) {
                expected.addAll(write(disk, count));
                archiver(disk).archive();
            }
        }

        assertThat(stored().equals(expected)).isTrue();
        assertThat(Modules.blobs(List.of(), node.log.state())).hasSize(8);
    }

    @Test
    void aTornLineCostsNoOther() throws Exception {
        var expected = new ArrayList<>(write("disk", 2));
        append("disk", "{\"eventTi");
        archiver("disk").archive();
        append("disk", "\0\0\n");
        expected.addAll(write("disk", 1));
        archiver("disk").archive();

        assertThat(stored()).isEqualTo(expected);
    }

    @Test
    void aNodeCopiesAgainWhatARestoredStateLacks() throws Exception {
        var expected = new ArrayList<>(write("disk", 2));
        archiver("disk").archive();
        State backup = node.log.state();
        expected.addAll(write("disk", 2));
        archiver("disk").archive();

        node = node.successor(backup.asRestored(), Duration.ZERO);
        assertThat(stored()).isEqualTo(expected.subList(0, 2));
        archiver("disk").archive();
        assertThat(stored()).isEqualTo(expected);
    }

    @Test
    void replacedAndExpiredSegmentsAreDeleted() throws Exception {
        AuditArchiver archiver = archiver("disk");
        write("disk", 1);
        archiver.archive();
        write("disk", 1);
        archiver.archive();
        sweepAfter(Duration.ofDays(2), archiver);
        assertThat(blobs.list("audit-")).hasSize(1);
        assertThat(stored()).hasSize(2);

        List<String> recent = write("disk", 1);
        archiver.archive();
        sweepAfter(Duration.ofDays(2), archiver);
        archiver("disk").archive();
        assertThat(stored()).isEqualTo(recent);
        assertThat(blobs.list("audit-")).hasSize(1);
    }

    private void sweepAfter(Duration time, AuditArchiver archiver) throws Exception {
        node.time.advance(time);
        node.submit(new Command.Tick());
        for (int i = 0; i < 3; i++) {
            archiver.sweep();
        }
    }

    @Test
    void aFullQuotaRaisesAnAlertAndKeepsWhatIsStored() throws Exception {
        node = new TestNode(State.EMPTY, new NodeContext.Storage(blobs, 8_000));
        AuditArchiver archiver = archiver("disk");
        List<String> first = write("disk", 2);
        archiver.archive();
        assertThat(archiver.ownHeadroom()).isEmpty();
        write("disk", 500);

        assertThat(warning(archiver))
                .contains("audit log of node", "quota of audit records is full", "raise log-quota");
        assertThat(stored()).isEqualTo(first);
    }

    @Test
    void aFullDiskRaisesAnAlert() throws Exception {
        var full = new DirectoryBlobStore(directory.resolve("blobs"), Long.MAX_VALUE);
        node = new TestNode(State.EMPTY, new NodeContext.Storage(full, 1 << 20));
        write("disk", 1);

        assertThat(warning(archiver("disk"))).contains("not in the object store", "disk");
    }

    private static String warning(AuditArchiver archiver) throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            archiver.archive();
        }
        return archiver.ownHeadroom()
                .filter(Headroom::isLow)
                .findAny()
                .orElseThrow()
                .warning();
    }

    @Test
    void aLostBlobIsNamedAmongTheOtherRecords() throws Exception {
        write("one", 1);
        archiver("one").archive();
        blobs.delete(blobs.list("audit-").getFirst());
        String other = write("two", 1).getFirst();
        archiver("two").archive();

        assertThat(stored()).hasSize(2).endsWith(other).first().asString().contains("MissingAuditRecords");
    }

    @Test
    void readsOfSecretsAreRecordedWithoutTheirValues() throws Exception {
        SecretsManagerClient secrets = node.client(SecretsManagerClient.builder());
        SsmClient ssm = node.client(SsmClient.builder());
        String arn =
                secrets.createSecret(r -> r.name("db").secretString("hunter2")).arn();
        ssm.putParameter(r -> r.name("key").type("SecureString").value("hunter2"));
        try (var log = new AuditLog(directory.resolve("disk"), RETENTION, _ -> null, node.time, node.catalog)) {
            node.observer = log::answered;
            secrets.describeSecret(r -> r.secretId("db"));
            ssm.getParameter(r -> r.name("key"));
            ssm.getParameter(r -> r.name("key").withDecryption(true));
            secrets.batchGetSecretValue(r -> r.secretIdList(arn));
        }
        archiver("disk").archive();

        assertThat(stored())
                .allSatisfy(
                        line -> assertThat(line).contains("\"readOnly\":true").doesNotContain("hunter2"));
        List<JsonNode> calls =
                stored().stream().map(JsonMapper.shared()::readTree).toList();
        assertThat(calls)
                .extracting(call -> call.path("eventName").asString())
                .containsExactly("GetParameter", "GetSecretValue", "BatchGetSecretValue");
        assertThat(calls.get(1).path("requestParameters").toString()).contains(arn);
    }
}
