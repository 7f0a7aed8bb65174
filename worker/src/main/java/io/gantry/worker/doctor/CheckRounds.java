package io.gantry.worker.doctor;

import io.gantry.common.acs.TcsMessage.GantryCheckReportMessage;
import io.gantry.common.acs.TcsMessage.GantryProbePlanMessage;
import io.gantry.common.doctor.CheckReport;
import io.gantry.common.doctor.ClockSkew;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Probe;
import io.gantry.common.doctor.TcpProbes;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.worker.network.NetworkSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a worker's checks, and reports the confirmed results to its node. The node's answer has the probes and the
 * time.
 */
public final class CheckRounds implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CheckRounds.class);
    private static final Duration CHEAP_INTERVAL = Duration.ofMinutes(1);
    private static final Duration COSTLY_INTERVAL = Duration.ofMinutes(10);
    private static final int ROUNDS_PER_REPORT = 3;

    /**
     * What the rounds ask of the worker. All but {@code reports} may block.
     *
     * @param taskNamespaces the network namespace of one running task for each network mode
     */
    public record Parts(
            Supplier<List<Finding>> cheap,
            Supplier<List<Finding>> costly,
            Supplier<List<Probe>> apiProbes,
            Supplier<Map<String, Path>> taskNamespaces,
            Consumer<GantryCheckReportMessage> reports) {}

    private final Parts parts;
    private final Clock clock;
    private final Timers checkLoop;
    private final Timers probeLoop;
    private final NetworkProbes probes;

    // Of the check loop.
    private final ConfirmedFindings hostFindings = new ConfirmedFindings();
    private List<Finding> costly = List.of();
    private long costlyDueNanos;

    // Of the probe loop.
    private final ConfirmedFindings probeFindings = new ConfirmedFindings();
    private CheckReport reported = CheckReport.EMPTY;
    private long rounds;

    private volatile List<Finding> host = List.of();
    private volatile List<Finding> skew = List.of();
    private volatile List<Probe> plan = List.of();
    private volatile List<Probe> apiProbes = List.of();
    private volatile CredentialsProbes credentials = new CredentialsProbes(Map.of());

    /**
     * Schedules the first round, late enough not to slow the worker's start.
     *
     * @param checkLoop apart from {@code probeLoop}, as a slow check must not delay the probes that other workers
     *     expect
     */
    public CheckRounds(Parts parts, NetworkSettings network, Clock clock, Timers checkLoop, Timers probeLoop) {
        this.parts = parts;
        this.clock = clock;
        this.checkLoop = checkLoop;
        this.probeLoop = probeLoop;
        probes = new NetworkProbes(network, this::connects);
        costlyDueNanos = clock.nanoTime();
        checkLoop.after(TcpProbes.ROUND, this::check);
        probeLoop.after(TcpProbes.ROUND, this::probe);
    }

    private boolean connects(Probe probe) {
        return probe.kind() == Probe.Kind.CREDENTIALS ? credentials.connects(probe) : TcpProbes.connects(probe);
    }

    /** Takes a node's answer. May be called from any thread, and does not block. */
    public void accept(GantryProbePlanMessage answer) {
        plan = answer.probes();
        skew = ClockSkew.check(answer.reportMillis(), answer.nodeMillis(), clock.nowMillis(), "its node");
    }

    private void check() {
        Duration delay = CHEAP_INTERVAL;
        try {
            apiProbes = parts.apiProbes().get();
            credentials = new CredentialsProbes(parts.taskNamespaces().get());
            if (clock.nanoTime() - costlyDueNanos >= 0 || costly.stream().anyMatch(Finding::breaksTasks)) {
                costlyDueNanos = clock.nanoTime() + COSTLY_INTERVAL.toNanos();
                costly = parts.costly().get();
            }
            List<Finding> found = join(costly, parts.cheap().get());
            List<Finding> confirmed = hostFindings.confirm(found);
            logNew(confirmed);
            host = confirmed;
            if (confirmed.size() < found.size()) {
                delay = TcpProbes.ROUND;
            }
        } finally {
            checkLoop.after(delay, this::check);
        }
    }

    private void logNew(List<Finding> confirmed) {
        for (Finding finding : confirmed) {
            if (host.stream().noneMatch(known -> known.remedy().equals(finding.remedy()))) {
                log.atInfo()
                        .addKeyValue("check", finding.check())
                        .addKeyValue("finding", finding.message())
                        .log("a check of this machine has a finding");
            }
        }
    }

    private void probe() {
        try {
            CheckReport round = probes.round(join(plan, join(apiProbes, credentials.plan())));
            var report = new CheckReport(
                    join(host, probeFindings.confirm(join(round.findings(), skew))),
                    round.sent(),
                    round.passed(),
                    round.failed(),
                    round.addresses());
            if (rounds++ % ROUNDS_PER_REPORT == 0 || !report.equals(reported)) {
                reported = report;
                parts.reports().accept(new GantryCheckReportMessage(clock.nowMillis(), report));
            }
        } finally {
            probeLoop.after(TcpProbes.ROUND, this::probe);
        }
    }

    private static <T> List<T> join(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Call it after the loops have stopped. */
    @Override
    public void close() {
        probes.close();
    }
}
