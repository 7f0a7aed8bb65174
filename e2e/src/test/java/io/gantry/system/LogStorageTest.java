package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.volume.TestCephServices;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.control.ControlPlane;
import io.gantry.control.aws.blob.S3BlobStore;
import io.gantry.control.config.ControlPlaneConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilteredLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.GetQueryResultsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.QueryStatus;
import software.amazon.awssdk.services.s3.S3Client;

/** Log events in the real object stores, with control-plane nodes in this process. */
@Tag("not-quick")
class LogStorageTest {
    private static final String KEY = "AKIDEXAMPLE";
    private static final String SECRET = "example-secret";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private final int port = TestPorts.reserve(30);
    private final Map<Integer, ControlPlane> nodes = new HashMap<>();

    @AfterEach
    void stop() {
        nodes.values().forEach(ControlPlane::close);
    }

    private int port(int node) {
        return port + 3 * node;
    }

    private void start(int node, int size, Map<String, String> more) throws IOException {
        Path data = Files.createDirectories(directory.resolve("n" + node));
        Files.writeString(
                data.resolve("root-credentials"),
                "aws_access_key_id = " + KEY + "\naws_secret_access_key = " + SECRET + "\n");
        var settings = new HashMap<>(more);
        settings.put("GANTRY_NODE_ID", "n" + node);
        settings.put("GANTRY_DATA_DIR", data.toString());
        settings.put(
                "GANTRY_PEERS",
                IntStream.range(0, size)
                        .mapToObj(i -> "n" + i + "=127.0.0.1:" + port(i))
                        .collect(Collectors.joining(",")));
        nodes.put(node, ControlPlane.start(ControlPlaneConfig.from(Settings.of(null, settings))));
    }

    private static <B extends AwsClientBuilder<B, C>, C> C client(B builder, int port) {
        return builder.region(Region.US_EAST_1)
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET)))
                .build();
    }

    private CloudWatchLogsClient logs(int node) {
        return client(CloudWatchLogsClient.builder(), port(node));
    }

    private static <T> T retry(Callable<T> call) {
        return Await.atMost(TIMEOUT)
                .ignoring(SdkException.class, IOException.class, AssertionError.class)
                .value("the call succeeds", call, _ -> true);
    }

    /** Sends an event to each of some new streams, all at once. */
    private List<String> write(int node, String prefix) throws Exception {
        var names = IntStream.range(0, 20).mapToObj(i -> prefix + i).toList();
        try (var logs = logs(node);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var calls = new ArrayList<Callable<Object>>();
            for (String name : names) {
                retry(() -> logs.createLogStream(r -> r.logGroupName("g").logStreamName(name)));
                var event = InputLogEvent.builder()
                        .timestamp(System.currentTimeMillis())
                        .message(name)
                        .build();
                calls.add(() -> retry(() -> logs.putLogEvents(r -> r.logGroupName("g")
                        .logStreamName(name)
                        .logEvents(event)
                        .overrideConfiguration(o -> o.putHeader("x-gantry-log-offset", "0")))));
            }
            for (var result : threads.invokeAll(calls)) {
                result.get();
            }
        }
        return names;
    }

    @Test
    void callsBetweenNodesAcceptOnlyTheRootKey() throws Exception {
        start(0, 1, Map.of("GANTRY_AUTH", "none"));
        createGroup();
        for (String call : List.of(
                "blob",
                "blob-copy",
                "blob-list",
                "sync-data",
                "event-copies",
                "exchange-encryption-keys",
                "log-queries")) {
            assertThat(post(call, "AKIDOTHER")).as(call).contains("Only the root key");
            assertThat(post(call, KEY)).as(call).doesNotContain("Only the root key");
        }
    }

    private String post(String call, String key) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + port(0) + "/gantry/" + call);
        byte[] body = {'{', '}'};
        var request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        SigV4Signer.sign("POST", uri, Map.of(), body, key, SECRET, null, "us-east-1", "ecs", Instant.now())
                .forEach(request::header);
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private void createGroup() throws Exception {
        try (var logs = logs(0)) {
            retry(() -> logs.createLogGroup(r -> r.logGroupName("g")));
        }
    }

    private List<String> read(int node) throws Exception {
        try (var logs = logs(node)) {
            return retry(() -> logs.filterLogEvents(r -> r.logGroupName("g"))).events().stream()
                    .map(FilteredLogEvent::message)
                    .toList();
        }
    }

    @Test
    void eventsOutliveTheNodeThatTookThemAndReachOneThatWasAway() throws Exception {
        for (int node = 0; node < 3; node++) {
            start(node, 3, Map.of());
        }
        createGroup();
        var written = new ArrayList<>(write(0, "all-up-"));
        nodes.remove(2).close();
        written.addAll(write(0, "one-down-"));
        nodes.remove(0).close();
        retry(() -> {
            start(2, 3, Map.of());
            return null;
        });
        assertThat(read(2)).containsExactlyInAnyOrderElementsOf(written);
    }

    @Test
    void aQueryAndATailWorkAtAnyNode() throws Exception {
        for (int node = 0; node < 3; node++) {
            start(node, 3, Map.of());
        }
        createGroup();
        var written = new ArrayList<String>();
        Path output = directory.resolve("tail.txt");
        var command = new ProcessBuilder(
                "aws",
                "logs",
                "start-live-tail",
                "--endpoint-url=http://127.0.0.1:" + port(2),
                "--region=us-east-1",
                "--log-group-identifiers=arn:aws:logs:us-east-1:000000000000:log-group:g",
                "--log-stream-name-prefixes=seen");
        command.environment()
                .putAll(Map.of(
                        "AWS_ACCESS_KEY_ID",
                        KEY,
                        "AWS_SECRET_ACCESS_KEY",
                        SECRET,
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "AWS_DISABLE_HOST_PREFIX_INJECTION",
                        "true"));
        Process tail = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            // The CLI does not say when its session has begun.
            Await.atMost(TIMEOUT).until("a tailed line", () -> {
                assertThat(tail.isAlive()).as(Files.readString(output)).isTrue();
                written.addAll(write(0, "hidden-" + written.size() + '-'));
                written.addAll(write(0, "seen-" + written.size() + '-'));
                return Files.readString(output).contains("seen-");
            });
            assertThat(Files.readString(output)).doesNotContain("hidden");
        } finally {
            tail.destroyForcibly();
        }

        try (var first = logs(0);
                var second = logs(1)) {
            String id = first.startQuery(r -> r.logGroupName("g")
                            .startTime(0L)
                            .endTime(Instant.now().getEpochSecond())
                            .queryString("fields @message"))
                    .queryId();
            GetQueryResultsResponse result = Await.atMost(TIMEOUT)
                    .value(
                            "the result",
                            () -> second.getQueryResults(r -> r.queryId(id)),
                            answer -> answer.status() == QueryStatus.COMPLETE);
            assertThat(result.results().stream().map(row -> row.getFirst().value()))
                    .containsExactlyInAnyOrderElementsOf(written);
            assertThat(second.describeQueries().queries()).hasSize(1);
            assertThatThrownBy(() -> second.stopQuery(r -> r.queryId(id))).hasMessageContaining("already ended");
            nodes.remove(0).close();
            assertThatThrownBy(() -> second.getQueryResults(r -> r.queryId(id)))
                    .hasMessageContaining("n0, which has the query, does not answer");
        }
    }

    @Test
    @Tag("slow")
    void eventsAreKeptInSeaweedFs() throws Exception {
        try (var _ = new SeaweedFs(directory, port(1), KEY, SECRET)) {
            keepEventsIn(port(1));
        }
    }

    @Test
    @Tag("ceph")
    void eventsAreKeptInTheGatewayOfCeph() throws Exception {
        try (var ceph = new TestCephServices(directory.resolve("ceph"))) {
            keepEventsIn(ceph.startGateway(KEY, SECRET));
        }
    }

    private void keepEventsIn(int s3Port) throws Exception {
        String url = "http://127.0.0.1:" + s3Port + "/bucket/gantry";
        try (var s3 = client(S3Client.builder().forcePathStyle(true), s3Port);
                var store = new S3BlobStore(
                        new S3BlobStore.Config(S3BlobStore.Location.parse(url), "us-east-1", KEY, SECRET))) {
            retry(() -> s3.createBucket(r -> r.bucket("bucket")));
            start(
                    0,
                    1,
                    Map.of(
                            "GANTRY_OBJECT_STORE",
                            url,
                            "GANTRY_OBJECT_STORE_ACCESS_KEY",
                            KEY,
                            "GANTRY_OBJECT_STORE_SECRET_KEY",
                            SECRET));
            createGroup();
            List<String> written = write(0, "s");
            assertThat(read(0)).containsExactlyInAnyOrderElementsOf(written);
            assertThat(directory.resolve("n0/blobs")).doesNotExist();
            nodes.remove(0).close();

            assertThat(s3.listObjectsV2(r -> r.bucket("bucket")).contents())
                    .anyMatch(object -> object.key().startsWith("gantry/logs-"))
                    .allMatch(object -> object.key().matches("gantry/(logs|audit|owner|backup|backupdata)-.*"));
            for (String id : store.list("logs-")) {
                store.delete(id);
            }
            assertThat(s3.listObjectsV2(r -> r.bucket("bucket").prefix("gantry/logs-"))
                            .contents())
                    .isEmpty();
        }
    }
}
