package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;

/**
 * The quickstart's installation, three nodes and two workers, started once for all end-to-end tests of a run. A test
 * uses names of its own, stops its tasks and restarts what it killed. In the default suite, one that kills or restarts
 * a process needs {@code @Isolated}.
 */
final class SharedInstallation {
    /** Built by the quickstart from the machine's busybox. */
    static final String IMAGE = "gantry-sample:latest";

    private static final int PORTS = 50;
    private static final int MAX_REPORTED_CHARS = 4000;
    private static final Duration SCRIPT_TIMEOUT = Duration.ofMinutes(10);
    private static SharedInstallation started;
    private static boolean wantsStrictIam;
    private static int workers = 2;
    private static Map<String, String> moreSettings = Map.of();

    final GantryScript gantry;
    private final int port = TestPorts.reserve(PORTS);
    private final int prometheusPort = TestPorts.reserve();

    /** Where the nodes expect the engine of DynamoDB; a test that needs one starts it. */
    final int tablesPort = TestPorts.reserve();

    private final Properties credentials = new Properties();
    private final Map<String, String> settings = new HashMap<>();

    private SharedInstallation() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target").toAbsolutePath()), "shared");
        settings.put("GANTRY_PROMETHEUS_URL", "http://" + prometheusAddress());
        settings.put("GANTRY_DYNAMODB_ENGINE", "http://127.0.0.1:" + tablesPort);
        settings.putAll(moreSettings);
        updateIamSetting();
        gantry = GantryScript.packed(directory, directory.resolve("home"), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
        Result up = gantry.run("quickstart", "--port", String.valueOf(port), "--workers", String.valueOf(workers));
        assertThat(up.code()).as(up.output()).isZero();
        try (var in = Files.newBufferedReader(gantry.home().resolve("data/n1/root-credentials"))) {
            credentials.load(in);
        }
    }

    static synchronized SharedInstallation get() throws IOException, InterruptedException {
        if (started == null) {
            started = new SharedInstallation();
        } else if (started.updateIamSetting()) {
            Result restart = started.gantry.run("restart", "n1", "n2", "n3");
            assertThat(restart.code()).as(restart.output()).isZero();
        }
        return started;
    }

    /** For a suite of its own, before the first {@link #get}. */
    static synchronized void useWorkers(int count) {
        assertThat(started).as("an installation that has started").isNull();
        workers = count;
    }

    /** Like {@link #useWorkers}. */
    static synchronized void useSettings(Map<String, String> variables) {
        assertThat(started).as("an installation that has started").isNull();
        moreSettings = variables;
    }

    /** Stops it if it has started, so that the next {@link #get} starts a new one without special settings. */
    static synchronized void discard() {
        if (started != null) {
            started.stop();
        }
        started = null;
        moreSettings = Map.of();
    }

    /** Takes effect at the next {@link #get}, so that consecutive strict tests share one restart. */
    static synchronized void useStrictIam(boolean strict) {
        wantsStrictIam = strict;
    }

    /** Returns whether the setting has changed. */
    private boolean updateIamSetting() {
        return wantsStrictIam ? settings.put("GANTRY_IAM", "strict") == null : settings.remove("GANTRY_IAM") != null;
    }

    private void stop() {
        try {
            gantry.run("down");
        } catch (IOException | InterruptedException failure) {
            System.err.println("The shared installation did not stop: " + failure);
        }
    }

    /** Restarts the nodes with a setting, or without it if the value is null. */
    void restartNodesWith(String variable, String value) throws IOException, InterruptedException {
        settings.compute(variable, (_, _) -> value);
        Result restart = gantry.run("restart", "n1", "n2", "n3");
        assertThat(restart.code()).as(restart.output()).isZero();
    }

    /** Runs the command that a rejection names. */
    void waive(String... names) throws IOException, InterruptedException {
        Result added = gantry.run(
                Stream.concat(Stream.of("waivers", "add"), Stream.of(names)).toArray(String[]::new));
        assertThat(added.code()).as(added.output()).isZero();
    }

    /** The name of the node that leads. */
    String leader() throws IOException, InterruptedException {
        var leader = Pattern.compile("(?m)^(n\\d) +leader")
                .matcher(gantry.run("status").output());
        assertThat(leader.find()).isTrue();
        return leader.group(1);
    }

    /** Kills the leader and starts it again. */
    void killLeader() throws IOException, InterruptedException {
        assertThat(gantry.run("kill", leader()).code()).isZero();
        assertThat(gantry.run("up").code()).isZero();
    }

    /** Where the nodes expect a Prometheus; a test that needs one starts it. */
    String prometheusAddress() {
        return "127.0.0.1:" + prometheusPort;
    }

    /** The API of a node, numbered from 1. */
    URI endpoint(int node) {
        return URI.create("http://127.0.0.1:" + (port + 10 * (node - 1)));
    }

    /** A client of the Java SDK for a node and a region. */
    <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(B builder, int node, String region) {
        var key = AwsBasicCredentials.create(
                credentials.getProperty("aws_access_key_id"), credentials.getProperty("aws_secret_access_key"));
        return builder.region(Region.of(region))
                .endpointOverride(endpoint(node))
                .credentialsProvider(StaticCredentialsProvider.create(key))
                .httpClient(UrlConnectionHttpClient.create())
                .build();
    }

    /** The variables that point AWS clients at the first node, and nowhere else. */
    Map<String, String> environment(String region) {
        return Map.of(
                "AWS_ENDPOINT_URL",
                endpoint(1).toString(),
                "AWS_REGION",
                region,
                "AWS_DEFAULT_REGION",
                region,
                "AWS_ACCESS_KEY_ID",
                credentials.getProperty("aws_access_key_id"),
                "AWS_SECRET_ACCESS_KEY",
                credentials.getProperty("aws_secret_access_key"),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_PAGER",
                "",
                "GANTRY_TEST_IMAGE",
                IMAGE);
    }

    /** Runs a client in a directory, fails unless it succeeds, and returns its output. */
    String run(String region, Path directory, String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(gantry.directory(), "client", ".txt");
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment(region));
        Process process = builder.start();
        boolean ended = process.waitFor(SCRIPT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        process.destroyForcibly();
        String text = Files.readString(output);
        assertThat(ended && process.exitValue() == 0)
                .as(
                        "%s ends with this; all its output is in %s:%n%s",
                        List.of(command), output, text.substring(Math.max(0, text.length() - MAX_REPORTED_CHARS)))
                .isTrue();
        return text;
    }
}
