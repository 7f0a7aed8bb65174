package io.gantry.control.services.sqs.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class MergedCallsTest {
    private record Statement(List<String> entries, CompletableFuture<List<String>> results) {}

    private final BlockingQueue<Statement> statements = new LinkedBlockingQueue<>();
    private MergedCalls<String, String> calls = new MergedCalls<>(Duration.ofHours(1));
    private Thread caller;

    /** Returns once the call waits. */
    private Future<List<String>> call(String key, String... entries) {
        var call = new FutureTask<>(() -> calls.call(List.of(key), List.of(entries), entries.length, all -> {
            var statement = new Statement(List.copyOf(all), new CompletableFuture<>());
            statements.add(statement);
            return statement.results().join();
        }));
        caller = Thread.startVirtualThread(call);
        while (caller.getState() != Thread.State.WAITING && caller.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return call;
    }

    /** Starts as many statements as run side by side, and returns the first. */
    private Statement occupy() throws InterruptedException {
        var running = new ArrayList<Statement>();
        while (running.size() < MergedCalls.MAX_RUNNING) {
            var _ = call("q", "alone");
            running.add(statements.take());
        }
        return running.getFirst();
    }

    @Test
    void waitingCallsShareAStatementAndEachGetsItsOwnResults() throws Exception {
        Statement running = occupy();
        var first = call("q", "a");
        Thread interrupted = caller;
        var second = call("q", "b", "c");
        var third = call("q", "d", "e");
        var fourth = call("q", "f");
        var _ = call("other", "x");
        assertThat(statements.take().entries()).containsExactly("x");
        interrupted.interrupt();
        assertThatThrownBy(first::get).hasMessageContaining("stopping");

        running.results().complete(List.of());
        Statement merged = statements.take();
        assertThat(merged.entries()).containsExactly("a", "b", "c", "d", "e", "f");
        merged.results().complete(List.of("A", "B", "C", "D"));
        assertThat(second.get()).containsExactly("B", "C");
        assertThat(third.get()).containsExactly("D");
        assertThat(fourth.get()).isEmpty();
    }

    @Test
    void aStatementHasAtMostAFullBatchAndFailsForAllItsCallers() throws Exception {
        var _ = occupy();
        var failing = List.of(call("q", "1", "2", "3", "4"), call("q", "5", "6", "7", "8"));
        var _ = call("q", "9", "10", "11");

        Statement merged = statements.take();
        assertThat(merged.entries()).hasSize(8);
        merged.results().completeExceptionally(new IllegalStateException("lost"));
        failing.forEach(call -> assertThatThrownBy(call::get).hasRootCauseMessage("lost"));
    }

    @Test
    void aCallDoesNotWaitLongForStatementsThatHang() throws Exception {
        calls = new MergedCalls<>(Duration.ofMillis(20));
        var _ = occupy();
        var late = call("q", "a");

        statements.take().results().complete(List.of("A"));
        assertThat(late.get()).containsExactly("A");
    }
}
