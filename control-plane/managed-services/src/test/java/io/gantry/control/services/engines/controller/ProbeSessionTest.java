package io.gantry.control.services.engines.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.services.ecs.stream.ExecSession;
import io.gantry.control.services.engines.controller.ProbeTransport.Update;
import io.gantry.control.services.engines.core.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The test plays the worker and the container. */
final class ProbeSessionTest implements ExecSession {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final VirtualTime time = new VirtualTime();
    private final List<String> requests = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> canaries = new ArrayList<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final ProbeSession session = new ProbeSession(this, "script;", this::canary, time, time);
    private CompletableFuture<String> reply;
    private boolean workerAnswers = true;

    @Override
    public CompletableFuture<String> call(String request) {
        requests.add(request);
        reply = new CompletableFuture<>();
        return reply;
    }

    @Override
    public CompletableFuture<?> ping() {
        return workerAnswers ? CompletableFuture.completedFuture(true) : new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<?> closed() {
        return closed;
    }

    @Override
    public void close() {
        closed.complete(true);
    }

    private CompletableFuture<?> canary() {
        canaries.add(new CompletableFuture<>());
        return canaries.getLast();
    }

    private void answer(String text) {
        reply.complete(text);
        time.settle();
    }

    private void establish() {
        var report = session.probe(null, TIMEOUT);
        answer("ready=true\rconnections=3\r");
        assertThat(report).isCompletedWithValue(new Report(Map.of("ready", "true", "connections", "3")));
    }

    private CompletableFuture<Report> unansweredProbe() {
        var report = session.probe(null, TIMEOUT);
        time.advance(TIMEOUT);
        return report;
    }

    @Test
    void promptProbesCostNoCommandAndSendTheScriptOnce() {
        establish();
        time.advance(TIMEOUT);
        establish();
        time.advance(TIMEOUT);
        assertThat(requests).containsExactly("script;probe_in_session\n", "probe_in_session\n");
        assertThat(canaries).isEmpty();
    }

    @Test
    void aStarvedContainerRepeatsItsReportForAMinuteAndGetsNoFurtherWork() {
        establish();
        for (int round = 0; round < 11; round++) {
            assertThat(unansweredProbe())
                    .isCompletedWithValue(new Report(Map.of("ready", "true", "connections", "3", "slow", "true")));
        }
        assertThat(unansweredProbe()).isCompletedExceptionally();
        assertThat(requests).hasSize(2);
        assertThat(canaries).hasSize(1);
    }

    @Test
    void aSessionThatStartsSlowlyIsUncheckedUntilItsLateReply() {
        assertThat(unansweredProbe()).isCompletedWithValue(new Report(Map.of("unchecked", "true", "slow", "true")));
        var report = session.probe(new Update("1-2-3", "a='é'\n"), TIMEOUT);
        answer("ready=true\r");
        assertThat(requests).containsExactly("script;probe_in_session\n", "probe_in_session 1-2-3 7\na='é'\n");
        time.advance(TIMEOUT);
        assertThat(report).isCompletedWithValue(new Report(Map.of("ready", "true", "slow", "true")));
        assertThat(closed).isNotDone();
    }

    @Test
    void aStoppedContainerFailsItsFirstProbeAndGetsANewSession() {
        establish();
        var report = session.probe(null, TIMEOUT);
        time.advance(Duration.ofSeconds(4));
        canaries.getFirst().complete(true);
        time.advance(Duration.ofSeconds(1));
        assertThat(report).isCompletedExceptionally();
        assertThat(closed).isDone();
    }

    @Test
    void aSilentWorkerFailsItsFirstProbeAndLaterLosesItsSession() {
        establish();
        time.advance(Duration.ofSeconds(30));
        workerAnswers = false;
        for (int round = 0; round < 4; round++) {
            assertThat(closed).isNotDone();
            assertThat(unansweredProbe()).isCompletedExceptionally();
        }
        assertThat(closed).isDone();
    }

    @Test
    void aSessionThatEndsFailsItsProbeAtOnce() {
        establish();
        var report = session.probe(null, TIMEOUT);
        reply.completeExceptionally(new IOException("exit status 137"));
        time.settle();
        assertThat(report).isCompletedExceptionally();
    }
}
