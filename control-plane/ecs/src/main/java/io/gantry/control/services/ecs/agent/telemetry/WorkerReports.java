package io.gantry.control.services.ecs.agent.telemetry;

import io.gantry.common.acs.TcsMessage.GantryCheckReportMessage;
import io.gantry.common.acs.TcsMessage.GantryProbePlanMessage;
import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.Probe;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.state.State;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The results of the host checks that workers have recently sent to this node. Thread-safe. */
public final class WorkerReports {
    /** Workers report every 30 s, but a slow round takes longer. */
    private static final Duration MAX_AGE = Duration.ofMinutes(3);

    private static final Duration MAX_PLAN_AGE = Duration.ofSeconds(5);
    private static final int MAX_FINDINGS = 50;

    /** The longest DNS name. */
    private static final int MAX_ADDRESS_LENGTH = 253;

    /** A worker's last report, and how old it is. */
    public record Received(String worker, long ageMillis, CheckReport report) {}

    private record Stored(CheckReport report, long atNanos) {}

    private record Plans(Map<WorkerId, List<Probe>> byWorker, long atNanos) {}

    private final Supplier<State> state;
    private final Clock clock;
    private final Map<WorkerId, Stored> reports = new ConcurrentHashMap<>();
    private volatile @Nullable Plans plans;
    private volatile LongConsumer workerTimes = _ -> {};

    WorkerReports(Supplier<State> state, Clock clock) {
        this.state = state;
        this.clock = clock;
    }

    /** Calls {@code listener} with the time of a worker's clock whenever one reports. */
    public void onWorkerTime(LongConsumer listener) {
        workerTimes = listener;
    }

    /** Stores a report, without what it says about probes that are not its worker's. */
    GantryProbePlanMessage record(WorkerId worker, GantryCheckReportMessage message) {
        List<Probe> plan = plans().byWorker().getOrDefault(worker, List.of());
        CheckReport report = message.report();
        List<String> balancers = plan.stream()
                .filter(probe -> probe.kind() == Probe.Kind.LISTENER)
                .map(Probe::to)
                .toList();
        var accepted = new CheckReport(
                report.findings().stream().limit(MAX_FINDINGS).toList(),
                planned(report.sent(), plan),
                planned(report.passed(), plan),
                planned(report.failed(), plan),
                balancers.stream()
                        .distinct()
                        .filter(report.addresses()::contains)
                        .toList());
        reports.put(worker, new Stored(accepted, clock.nanoTime()));
        workerTimes.accept(message.sentMillis());
        return new GantryProbePlanMessage(message.sentMillis(), clock.nowMillis(), plan);
    }

    private static List<Probe> planned(List<Probe> probes, List<Probe> plan) {
        return probes.stream()
                .limit(2L * ProbePlanner.MAX_PROBES)
                .filter(probe -> isChosenByWorker(probe) || plan.contains(probe))
                .toList();
    }

    private static boolean isChosenByWorker(Probe probe) {
        return (probe.kind() == Probe.Kind.API || probe.kind() == Probe.Kind.CREDENTIALS)
                && Math.max(probe.from().length(), probe.to().length()) <= MAX_ADDRESS_LENGTH;
    }

    private Plans plans() {
        Plans current = plans;
        long now = clock.nanoTime();
        if (current == null || now - current.atNanos() > MAX_PLAN_AGE.toNanos()) {
            current = new Plans(ProbePlanner.plan(state.get()), now);
            plans = current;
            expire();
        }
        return current;
    }

    private void expire() {
        long now = clock.nanoTime();
        reports.values().removeIf(stored -> now - stored.atNanos() > MAX_AGE.toNanos());
    }

    public List<Received> all() {
        expire();
        long now = clock.nanoTime();
        return reports.entrySet().stream()
                .map(entry -> new Received(
                        entry.getKey().toString(),
                        (now - entry.getValue().atNanos()) / 1_000_000,
                        entry.getValue().report()))
                .toList();
    }
}
