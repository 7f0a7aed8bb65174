package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.sample.SampleImage;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ecs.EcsClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An installation of three nodes and two workers, with the launchers of both releases. */
final class UpgradeInstallation implements AutoCloseable {
    static final List<String> NODES = List.of("n1", "n2", "n3");
    static final String REGION = "us-east-1";
    private static final int PORTS = 50;

    private final int port = TestPorts.reserve(PORTS);
    private final Path oldRelease;
    private final GantryScript old;
    private final GantryScript current;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** The command {@code gantry} of one of the two releases. */
    interface Launcher {
        String run(String... arguments) throws Exception;
    }

    UpgradeInstallation(String release) throws IOException {
        oldRelease = TestTools.environment("release-" + release);
        assertThat(oldRelease.resolve("gantry"))
                .as("built by scripts/build-old-release.sh, from a full clone")
                .exists();
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "upgrade");
        Path home = directory.resolve("home");
        Path java = Path.of(System.getProperty("java.home"));
        old = new GantryScript(directory, home, oldRelease.resolve("distribution"), java);
        current = new GantryScript(directory, home, Path.of(System.getProperty("gantry.distribution")), java);
    }

    void quickstartOldRelease(String engine) throws Exception {
        try {
            old("quickstart", "--port", String.valueOf(port), "--engine", engine);
        } finally {
            if (engine.equals("docker")) {
                // The old release has put its own image under the name that other tests use.
                try (ContainerEngine docker = ContainerEngine.open()) {
                    assertThat(SampleImage.build(docker)).isTrue();
                }
            }
        }
    }

    void buildImages(String... engines) throws Exception {
        Databases.buildImages(current, engines);
    }

    /** Runs a command of the old release, which must succeed, and returns its output. */
    String old(String... arguments) throws Exception {
        return output(old.runScript(oldRelease.resolve("gantry"), arguments));
    }

    /** Runs a command of this release, which must succeed, and returns its output. */
    String current(String... arguments) throws Exception {
        return output(current.run(arguments));
    }

    /** Runs a command of this release, which may fail. */
    GantryScript.Result attempt(String... arguments) throws Exception {
        return current.run(arguments);
    }

    /** Whether any command, also one that still runs, has printed the text. */
    boolean hasPrinted(String text) throws IOException {
        try (var outputs = Files.newDirectoryStream(current.directory(), "output*.txt")) {
            for (Path output : outputs) {
                if (Files.readString(output).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    Path config(String member) {
        return home().resolve("conf/" + member + ".yaml");
    }

    List<Integer> levels() {
        return NODES.stream().map(node -> status(node).path("level").asInt()).toList();
    }

    void awaitCurrentLevel() {
        Await.PROCESSES.value("feature level 5", this::levels, List.of(5, 5, 5)::equals);
    }

    private static String output(GantryScript.Result result) {
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    Path home() {
        return current.home();
    }

    /** The API of a node, or the metadata endpoint of a worker. */
    URI url(String member) {
        int number = Integer.parseInt(member.substring(1)) + (member.startsWith("w") ? NODES.size() : 0);
        return URI.create("http://127.0.0.1:" + (port + 10 * (number - 1)));
    }

    HttpResponse<String> get(URI url) {
        var request =
                HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(20)).build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }

    JsonNode status(String node) {
        return JsonMapper.shared().readTree(get(url(node).resolve("/status")).body());
    }

    /** Parses a credentials file. */
    static AwsCredentials key(String text) {
        var values = new Properties();
        try {
            values.load(new StringReader(text));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return AwsBasicCredentials.create(
                values.getProperty("aws_access_key_id"), values.getProperty("aws_secret_access_key"));
    }

    AwsCredentials rootKey() {
        try {
            return key(Files.readString(home().resolve("data/n1/root-credentials")));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    EcsClient ecs(String node) {
        return client(EcsClient.builder(), node, REGION, rootKey());
    }

    <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(B builder, String node) {
        return client(builder, node, REGION, rootKey());
    }

    <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(
            B builder, String node, String region, AwsCredentials key) {
        return builder.region(Region.of(region))
                .endpointOverride(url(node))
                .credentialsProvider(StaticCredentialsProvider.create(key))
                .httpClient(UrlConnectionHttpClient.create())
                .build();
    }

    /** Stops all processes and tasks, and keeps the logs. */
    @Override
    public void close() throws IOException {
        try {
            output(current.run("down"));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        } finally {
            http.close();
        }
    }
}
