package io.gantry.worker.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.AwsLogsOptions;
import io.gantry.common.time.Await;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.StreamPeer.Output;
import io.gantry.worker.runtime.WriteCredit;
import io.gantry.worker.session.AccessKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
final class LogShipperTest {
    private static final List<String> LINES = IntStream.range(0, 1_000)
            .mapToObj(i -> "%04d".formatted(i) + "x".repeat(9_970))
            .toList();

    private final FakeLogs server = new FakeLogs();

    @TempDir
    private Path directory;

    /** Returns the lines; the quota is full until the last one was read. */
    private final class Lines implements OutputReader {
        private int next;

        @Override
        public Chunk poll(Duration timeout) {
            if (ended()) {
                server.quotaFull = false;
                return null;
            }
            next++;
            return new Chunk(Output.STDOUT, 1, LINES.get(next - 1) + '\n', new Position(next, 0));
        }

        @Override
        public boolean ended() {
            return next == LINES.size();
        }

        @Override
        public void close() {}
    }

    @Test
    void nonBlockingModeCountsWhatExceedsTheBuffer() throws Exception {
        server.quotaFull = true;
        var options = new AwsLogsOptions("g", "eu-west-1", null, true, null, 3_000_000L);
        var stream = new LogStream(
                new LogsClient(server, FakeLogs.ENDPOINTS),
                () -> List.of(new AccessKey("id", "secret", null)),
                options,
                "s");

        var losses = new LogLosses();
        new LogShipper(
                        stream,
                        _ -> new Lines(),
                        directory.resolve("checkpoint"),
                        new BatchBudget().share(),
                        new WriteCredit(),
                        losses)
                .run();

        // Each event counts 10,000 bytes.
        List<String> messages = server.messages("s");
        assertThat(messages.subList(0, 300).equals(LINES.subList(0, 300))).isTrue();
        assertThat(messages.stream()
                        .skip(300)
                        .map(marker -> marker.replaceFirst(
                                "^\\[gantry] dropped (\\d+) log events: max-buffer-size was full$", "$1"))
                        .mapToInt(Integer::parseInt)
                        .sum())
                .isEqualTo(700);
        assertThat(losses.events().sum()).isEqualTo(700);
    }

    private LogShipper shipper(Long maxBufferBytes, BatchBudget budget) {
        var stream = new LogStream(
                new LogsClient(server, FakeLogs.ENDPOINTS),
                () -> List.of(new AccessKey("id", "secret", null)),
                new AwsLogsOptions("g", "eu-west-1", null, true, null, maxBufferBytes),
                "s");
        return new LogShipper(
                stream,
                _ -> new Lines(),
                directory.resolve("checkpoint"),
                budget.share(),
                new WriteCredit(),
                new LogLosses());
    }

    @Test
    void nonBlockingModeDropsNothingInAnOutage() throws Exception {
        server.down = true;
        Thread.startVirtualThread(() -> {
            Await.seconds(120).everyMillis(1).until("eight refusals", () -> server.refused.get() >= 8);
            server.down = false;
        });

        shipper(3_000_000L, new BatchBudget()).run();

        assertThat(server.messages("s").equals(LINES)).isTrue();
    }

    @Test
    void quietContainersLeaveABusyOneItsFullBatches() throws Exception {
        var budget = new BatchBudget();
        IntStream.range(0, 100).forEach(_ -> budget.share().recordBatch(100));

        shipper(null, budget).run();

        assertThat(server.maxRequestLength).isGreaterThan(900_000);
    }

    @Test
    void theBacklogsOfManyContainersAreReadInSmallerBatches() throws Exception {
        var budget = new BatchBudget();
        IntStream.range(0, 32).forEach(_ -> budget.share().recordBatch(1 << 20));

        shipper(null, budget).run();

        assertThat(server.messages("s").equals(LINES)).isTrue();
        assertThat(32L * server.maxRequestLength).isLessThan(10_000_000);
    }
}
