package io.gantry.worker.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.session.AccessKey;
import io.gantry.worker.session.Transport;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("not-quick")
final class LogSpoolTest {
    @TempDir
    private Path directory;

    /** Has the group "kept", at first without streams. */
    private static final class ControlPlane implements Transport {
        final List<String> stored = new ArrayList<>();
        boolean available;
        private boolean hasStream;

        @Override
        public void post(
                URI uri, Map<String, String> headers, String body, Duration timeout, Consumer<HttpAnswer> answer) {
            JsonNode request = JsonMapper.shared().readTree(body);
            if (!available) {
                answer.accept(new HttpAnswer(503, "{}"));
            } else if (!request.path("logGroupName").asString().equals("kept")
                    || (!hasStream && request.has("logEvents"))) {
                answer.accept(new HttpAnswer(400, "{\"__type\":\"ResourceNotFoundException\"}"));
            } else {
                hasStream = true;
                request.path("logEvents")
                        .forEach(event -> stored.add(headers.get("x-gantry-log-offset")
                                + ' '
                                + event.path("message").asString()));
                answer.accept(new HttpAnswer(200, "{}"));
            }
        }

        @Override
        public Transport.Socket open(URI uri, Map<String, String> headers, Transport.SocketListener listener) {
            throw new UnsupportedOperationException();
        }
    }

    private long bytes() {
        return Stream.of(directory.toFile().listFiles()).mapToLong(File::length).sum();
    }

    @Test
    void linesWaitForTheControlPlaneAndArriveInOrder() throws IOException {
        var plane = new ControlPlane();
        var shipper = new SpoolShipper(
                new LogsClient(plane, List.of(URI.create("http://127.0.0.1:1"))),
                () -> new AccessKey("id", "secret", null));
        var spool = new LogSpool(directory, "eu-west-1", List.of("deleted", "kept"), "app/");
        spool.add("a");
        spool.add("b");
        spool.flush();
        Files.writeString(directory.resolve("0.json"), "{\"region\":");
        shipper.ship(directory);
        spool.add("c");
        spool.flush();
        plane.available = true;
        shipper.ship(directory);
        assertThat(plane.stored).containsExactly("0 a", "0 b", "2 c");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void memoryAndDiskAreBounded() {
        var spool = new LogSpool(directory, "eu-west-1", List.of("kept"), "app/");
        String line = "x".repeat(100_000);
        for (int round = 0; round < 20; round++) {
            IntStream.range(0, 100).forEach(_ -> spool.add(line));
            spool.flush();
            if (round == 0) {
                assertThat(bytes()).isBetween(3L << 20, 5L << 20);
            }
        }
        assertThat(bytes()).isBetween(60L << 20, 66L << 20);

        long full = bytes();
        var neighbour = new LogSpool(directory, "eu-west-1", List.of("kept"), "other/");
        for (int round = 0; round < 5; round++) {
            IntStream.range(0, 100).forEach(_ -> neighbour.add(line));
            neighbour.flush();
        }
        assertThat(bytes() - full).isBetween(8L << 20, 9L << 20);
    }

    @Test
    void aQuietBalancerLosesNoLineInAnOutageOfThreeHours() {
        var spool = new LogSpool(directory, "eu-west-1", List.of("kept"), "app/");
        long start = System.nanoTime();
        int seconds = 3 * 3600;
        for (int second = 0; second < seconds; second += 2) {
            spool.add("line");
            spool.flushIfDue(start + Duration.ofSeconds(second).toNanos());
        }
        spool.flush();

        var plane = new ControlPlane();
        plane.available = true;
        new SpoolShipper(
                        new LogsClient(plane, List.of(URI.create("http://127.0.0.1:1"))),
                        () -> new AccessKey("id", "secret", null))
                .ship(directory);
        assertThat(plane.stored).hasSize(seconds / 2);
    }
}
