package io.gantry.control.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Removes a node that has blobs which the others lack. */
@Tag("not-quick")
class MemberRemovalTest {
    @TempDir
    Path directory;

    @Test
    void theOthersFirstCopyWhatOnlyItHas() throws Exception {
        try (var trio = new Trio(directory)) {
            int leaving = 3;
            Files.writeString(blobs(leaving).resolve("part-of-an-upload"), "bytes");

            assertThat(remove(trio, leaving, false).statusCode()).isEqualTo(200);

            assertThat(others(leaving))
                    .allSatisfy(node ->
                            assertThat(blobs(node).resolve("part-of-an-upload")).hasContent("bytes"));
        }
    }

    @Test
    void oneThatIsDownAndMayHaveTheOnlyCopyNeedsForce() throws Exception {
        try (var trio = new Trio(directory)) {
            int leaving = 3;
            upload(trio, 1);
            trio.stop(leaving);
            for (int node : others(leaving)) {
                Await.THREADS.until("a copy on each node", () -> !files(node).isEmpty());
            }
            for (int node : others(leaving)) {
                for (Path blob : files(node)) {
                    Files.delete(blob);
                }
            }

            HttpResponse<String> refused = remove(trio, leaving, false);
            assertThat(refused.statusCode()).isEqualTo(409);
            assertThat(refused.body()).contains("n" + leaving + " does not answer", "--force");
            assertThat(remove(trio, leaving, true).statusCode()).isEqualTo(200);
        }
    }

    /** Returns their number, once two of the archiver's rounds have had time to store what the test has done. */
    private int awaitAuditSegments() throws Exception {
        Thread.sleep(12_000);
        return (int) files(1).stream()
                .filter(blob -> blob.getFileName().toString().startsWith("audit-"))
                .count();
    }

    @Test
    void aNodeThatHasLostItsBlobsCopiesThemAgainAndTheStatusFollows() throws Exception {
        try (var trio = new Trio(directory)) {
            upload(trio, 1);
            assertThat(trio.operate(1, "create-backup", "{}").statusCode()).isEqualTo(200);
            int stored = 4 + awaitAuditSegments();
            for (int node = 1; node <= Trio.COUNT; node++) {
                int each = node;
                Await.PROCESSES.until(
                        "an object, a backup and the audit log on each node",
                        () -> files(each).size() == stored);
            }
            trio.stop(3);
            for (int node : others(1)) {
                for (Path blob : files(node)) {
                    Files.delete(blob);
                }
            }
            JsonNode status = redundancy(trio);
            int blobs = status.path("blobs").asInt();
            assertThat(blobs)
                    .as("without the audit segments that longer ones have replaced")
                    .isBetween(5, stored);
            assertThat(status)
                    .hasToString(
                            "{\"blobs\":%d,\"singleCopy\":%1$d,\"unavailable\":0,\"toCopy\":{\"n1\":0,\"n2\":%1$d},\"silent\":[\"n3\"],\"safeToLoseNode\":false}",
                            blobs);

            trio.start(3);

            Await.PROCESSES.until(
                    "two copies of each",
                    () -> redundancy(trio).path("safeToLoseNode").asBoolean());
            assertThat(files(1))
                    .filteredOn(blob -> others(1).stream()
                            .anyMatch(node -> Files.exists(blobs(node).resolve(blob.getFileName()))))
                    .hasSizeGreaterThanOrEqualTo(blobs)
                    .filteredOn(blob -> !blob.getFileName().toString().startsWith("audit-"))
                    .hasSize(4);
        }
    }

    private static JsonNode redundancy(Trio trio) throws Exception {
        return JsonMapper.shared().readTree(trio.operate(1, "redundancy", "{}").body());
    }

    private static void upload(Trio trio, int node) {
        try (S3Client s3 = S3Client.builder()
                .region(Region.US_EAST_1)
                .endpointOverride(trio.url(node))
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(ControlNode.ACCESS_KEY, ControlNode.SECRET)))
                .build()) {
            s3.createBucket(r -> r.bucket("files"));
            s3.putObject(r -> r.bucket("files").key("a"), RequestBody.fromBytes(new byte[100_000]));
        }
    }

    private static HttpResponse<String> remove(Trio trio, int leaving, boolean force) throws Exception {
        String request = "{\"id\": \"n%d\", \"force\": %s, \"token\": \"t\"}".formatted(leaving, force);
        return Await.PROCESSES.value("the end of the copying", () -> {
            int leader = trio.leader(others(leaving).getFirst());
            if (leader == 0 || !trio.runs(leader)) {
                return null;
            }
            HttpResponse<String> reply = trio.operate(leader, "members-remove", request);
            return reply.statusCode() == 503
                            || !JsonMapper.shared()
                                    .readTree(reply.body())
                                    .path("begun")
                                    .asBoolean(true)
                    ? null
                    : reply;
        });
    }

    private static List<Integer> others(int node) {
        return IntStream.rangeClosed(1, Trio.COUNT)
                .filter(each -> each != node)
                .boxed()
                .toList();
    }

    private Path blobs(int node) {
        return directory.resolve("n" + node).resolve("data/blobs");
    }

    private List<Path> files(int node) throws IOException {
        try (Stream<Path> files = Files.list(blobs(node))) {
            return files.filter(file -> !file.getFileName().toString().contains("."))
                    .toList();
        }
    }
}
