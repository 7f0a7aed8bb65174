package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** {@code gantry recover} on an installation of {@code gantry up}. */
@Tag("storage")
class RecoverIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final int port = TestPorts.reserve(50);
    private GantryScript gantry;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        gantry = new GantryScript(
                directory,
                directory.resolve("home"),
                Path.of(System.getProperty("gantry.distribution")),
                Path.of(System.getProperty("java.home")));
        succeed("up", "--port", String.valueOf(port), "--nodes", "3", "--workers", "0");
    }

    @AfterEach
    void stop() throws Exception {
        gantry.run("down", "--wipe");
    }

    @Test
    void aSurvivorGetsTheBlobsOfTheOthersAndNamesTheLostOnes() throws Exception {
        List<Path> lost;
        try (S3Client s3 = s3("n1")) {
            s3.createBucket(r -> r.bucket("files"));
            s3.putObject(r -> r.bucket("files").key("lost"), RequestBody.fromString("one"));
            lost = blobs("n1");
            s3.putObject(r -> r.bucket("files").key("kept"), RequestBody.fromString("two"));
        }
        succeed("kill", "n2", "n3");
        assertThat(succeed("status")).contains("There is no quorum", "gantry recover n1");
        succeed("kill", "n1");
        String survivor = nodeWithTheLatestLog();
        for (String node : NODES) {
            for (Path blob : node.equals(survivor) ? blobs(node) : lost) {
                Files.deleteIfExists(data(node).resolve("blobs").resolve(blob));
            }
        }

        assertThat(succeed("recover", survivor, "--yes-i-accept-data-loss"))
                .contains("s3://files/lost")
                .doesNotContain("s3://files/kept");
        succeed("up");
        succeed("members", "add", "n4");

        try (S3Client s3 = s3(survivor)) {
            assertThat(s3.getObjectAsBytes(r -> r.bucket("files").key("kept")).asUtf8String())
                    .isEqualTo("two");
            assertThatThrownBy(() -> s3.getObjectAsBytes(r -> r.bucket("files").key("lost")))
                    .isInstanceOfSatisfying(
                            S3Exception.class,
                            error -> assertThat(error.awsErrorDetails().errorCode())
                                    .isEqualTo("DataLost"));
        }
    }

    @Test
    void whatRootRestoresOrRecoversIsUsableForTheNodesUser() throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "chown needs root");
        succeed("snapshot", "save", "saved");
        succeed("backup", "create");
        succeed("kill", "n1", "n2", "n3");
        for (var command : List.of(List.of("snapshot", "saved"), List.of("backup", "--workers-lost"))) {
            Path existing = Files.createDirectory(gantry.directory().resolve(command.getFirst()));
            Path parent = gantry.directory().resolve("new-" + command.getFirst());
            Files.setAttribute(existing, "unix:uid", 4321);

            succeed(
                    command.getFirst(),
                    "restore",
                    command.getLast(),
                    "--data-dir=" + existing,
                    "--data-dir=" + parent.resolve("node"));

            assertOwner(existing, 4321);
            assertThat(Files.getPosixFilePermissions(parent)).isEqualTo(PosixFilePermissions.fromString("rwxr-xr-x"));
            assertThat(Files.getPosixFilePermissions(parent.resolve("node")))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
        String survivor = nodeWithTheLatestLog();
        Files.setAttribute(data(survivor), "unix:uid", 4321);
        Path unrelated = Files.createFile(data(survivor).resolve("notes"));
        assertThat(gantry.run("recover", survivor).output()).contains("Nothing was changed");
        assertOwner(data(survivor).resolve("raft"), 4321);

        succeed("recover", survivor, "--yes-i-accept-data-loss");

        assertOwner(data(survivor).resolve("raft"), 4321);
        assertThat(Files.getAttribute(unrelated, "unix:uid")).isEqualTo(0);
    }

    private static void assertOwner(Path directory, int user) throws IOException {
        try (var files = Files.walk(directory)) {
            assertThat(files)
                    .hasSizeGreaterThan(1)
                    .allSatisfy(file ->
                            assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(user));
        }
    }

    /** For any other node, the command fails before it asks for confirmation. */
    private String nodeWithTheLatestLog() throws Exception {
        for (String node : NODES) {
            if (gantry.run("recover", node).output().contains("Type the word")) {
                return node;
            }
        }
        throw new AssertionError("no node can be recovered");
    }

    private Path data(String node) {
        return gantry.home().resolve("data").resolve(node);
    }

    private List<Path> blobs(String node) throws IOException {
        try (var files = Files.list(data(node).resolve("blobs"))) {
            return files.map(Path::getFileName).toList();
        }
    }

    private S3Client s3(String node) throws IOException {
        var key = new Properties();
        try (var in = Files.newBufferedReader(data(node).resolve("root-credentials"))) {
            key.load(in);
        }
        return S3Client.builder()
                .region(Region.US_EAST_1)
                .endpointOverride(URI.create("http://127.0.0.1:" + (port + 10 * NODES.indexOf(node))))
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(
                        key.getProperty("aws_access_key_id"), key.getProperty("aws_secret_access_key"))))
                .httpClient(UrlConnectionHttpClient.create())
                .build();
    }

    private String succeed(String... arguments) throws Exception {
        Result result = gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }
}
