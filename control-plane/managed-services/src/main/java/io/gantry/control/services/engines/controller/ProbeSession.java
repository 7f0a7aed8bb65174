package io.gantry.control.services.engines.controller;

import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.services.ecs.stream.ExecSession;
import io.gantry.control.services.engines.controller.ProbeTransport.Update;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.plan.ScriptCalls;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Probes one member through a session, and tells a slow member from a silent one. A late reply is awaited, not
 * requested again, so that an overloaded machine gets no further work. It runs on the loop of its timers.
 */
final class ProbeSession {
    /** For how long a member may be slow without any reply. */
    static final Duration MAX_SLOW = Duration.ofSeconds(60);

    private static final Duration PING_DELAY = Duration.ofSeconds(1);

    /** The script waits 3.2 s for its engine. */
    private static final Duration CANARY_DELAY = Duration.ofMillis(3_500);

    /** A connection that carries no pong for this long may be broken. */
    private static final Duration MAX_WORKER_SILENCE = Duration.ofSeconds(20);

    private final ExecSession session;
    private final Supplier<CompletableFuture<?>> canaries;
    private final Clock clock;
    private final Timers timers;
    private String preamble;
    private CompletableFuture<?> outstanding = CompletableFuture.completedFuture(true);
    private long sentNanos;
    private long heardNanos;
    private @Nullable Report latest;
    private @Nullable CompletableFuture<?> canary;

    /**
     * @param script what the session's command reads first
     * @param canaries runs a trivial command in the container. That costs far more CPU than a probe, so if it ends
     *     while a probe is unanswered, the container does not merely lack CPU
     */
    ProbeSession(
            ExecSession session, String script, Supplier<CompletableFuture<?>> canaries, Clock clock, Timers timers) {
        this.session = session;
        this.preamble = script;
        this.canaries = canaries;
        this.clock = clock;
        this.timers = timers;
        heardNanos = clock.nanoTime();
    }

    /** The report of a slow member is its latest one, marked as slow. */
    CompletableFuture<Report> probe(@Nullable Update update, Duration timeout) {
        var report = new CompletableFuture<Report>();
        long begun = clock.nanoTime();
        var _ = outstanding.whenComplete((_, _) -> {
            if (!report.isDone()) {
                send(update, report);
            }
        });
        var ping = timers.after(PING_DELAY, this::ping);
        var suspicion = timers.after(CANARY_DELAY, this::startCanary);
        var deadline = timers.after(timeout, () -> expire(report, begun));
        return report.whenComplete((_, _) -> {
            ping.cancel();
            suspicion.cancel();
            deadline.cancel();
        });
    }

    private void send(@Nullable Update update, CompletableFuture<Report> report) {
        String request =
                preamble + (update == null ? ScriptCalls.PROBE : ScriptCalls.probe(update.stamp(), update.text()));
        preamble = "";
        sentNanos = clock.nanoTime();
        canary = null;
        var settled = new CompletableFuture<Boolean>();
        outstanding = settled;
        var _ = session.call(request)
                .thenApply(Report::parse)
                .whenCompleteAsync(
                        (reply, failure) -> {
                            if (failure == null) {
                                latest = reply;
                                heardNanos = clock.nanoTime();
                                report.complete(reply);
                            } else {
                                session.close();
                                report.completeExceptionally(failure);
                            }
                            settled.complete(true);
                        },
                        timers::run);
    }

    private void ping() {
        var _ = session.ping().thenRunAsync(() -> heardNanos = clock.nanoTime(), timers::run);
    }

    /** A session that has never answered is still starting, which takes longer than a canary. */
    private void startCanary() {
        if (canary == null && latest != null && age(sentNanos).compareTo(CANARY_DELAY) >= 0) {
            canary = canaries.get();
        }
    }

    private void expire(CompletableFuture<Report> report, long begunNanos) {
        boolean workerAnswers = heardNanos - begunNanos > 0;
        boolean stuck = canary != null && canary.isDone();
        if (workerAnswers && !stuck && age(sentNanos).compareTo(MAX_SLOW) < 0) {
            report.complete(Report.slow(latest));
            return;
        }
        Duration silence = Collections.min(List.of(age(heardNanos), age(sentNanos)));
        if (stuck || (!workerAnswers && silence.compareTo(MAX_WORKER_SILENCE) >= 0)) {
            session.close();
        }
        report.completeExceptionally(
                new TimeoutException(workerAnswers ? "The container does not answer." : "The worker does not answer."));
    }

    private Duration age(long nanos) {
        return Duration.ofNanos(clock.nanoTime() - nanos);
    }
}
