package io.gantry.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Three nodes of the replicated log beside three of etcd. */
@Command(
        name = "raft",
        description = {
            "Measure writes and linearizable reads against etcd.",
            "Runs three nodes of each on the same disk, called over TCP from another process. Then measures the Raft log in process; those results are not comparable with etcd's."
        })
final class RaftBench implements Callable<Integer> {
    /** What each write stores, under one of so many names. */
    static final String VALUE = "v".repeat(256);

    static final int KEYS = 1_000;

    private static final List<Integer> OUTSTANDING = List.of(1, 64, 512, 4_096);
    private static final Duration WARM_UP = Duration.ofSeconds(5);

    /** Callers that each submit a burst of writes before they wait for any. */
    private static final int BURSTING = 4;

    static final int BURST = 1_000;

    @Mixin
    private Options options = new Options();

    @Option(names = "--clients-only", description = "skip the in-process measurements")
    private boolean clientsOnly;

    @Option(names = "--tls", description = "instead, compare in-process writes with and without mutual TLS")
    private boolean tls;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "warm-up time for JIT compilation (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 120;

    static String key(int number) {
        return "key-" + number;
    }

    @Override
    public Integer call() throws Exception {
        if (tls) {
            TlsComparison.writes(options, Duration.ofSeconds(warmUpSeconds));
            return 0;
        }
        Report report = options.report("raft", Etcd.version());
        try (Scratch scratch = options.scratch()) {
            ClientComparison.run(scratch, report, Duration.ofSeconds(warmUpSeconds), options.time());
        }
        if (!clientsOnly) {
            try (Scratch scratch = options.scratch()) {
                measureInProcess(scratch, report, options.time());
            }
        }
        report.end();
        return 0;
    }

    private static void measureInProcess(Scratch scratch, Report report, Duration time) throws Exception {
        RaftGroup group = RaftGroup.start(scratch, RaftMember.class, 1, List.of());
        for (String verb : List.of("writes", "reads")) {
            for (boolean atLeader : List.of(true, false)) {
                // Many at the same time go other ways than one alone.
                for (int outstanding : List.of(OUTSTANDING.getLast(), OUTSTANDING.getFirst())) {
                    callers(group, atLeader, verb, outstanding, WARM_UP).warmUp(Contender.MOSTLY_COMPILED);
                }
                for (int outstanding : OUTSTANDING) {
                    report.measure(
                            "in-process %s at the %s, %d outstanding"
                                    .formatted(verb, atLeader ? "leader" : "follower", outstanding),
                            callers(group, atLeader, verb, outstanding, time));
                }
            }
        }
        callers(group, true, "bursts", BURSTING, WARM_UP).warmUp(Contender.COMPILED);
        report.measure(
                "in-process writes, %d bursts of %d".formatted(BURSTING, BURST),
                callers(group, true, "bursts", BURSTING, time));
        RaftGroup ratis = RaftGroup.start(scratch, RatisMember.class, 1, List.of());
        callers(ratis, true, "writes", 1, WARM_UP).warmUp(Contender.MOSTLY_COMPILED);
        report.measure("in-process single write of Ratis alone", callers(ratis, true, "writes", 1, time));
    }

    /** Threads within a member of the group. */
    static Contender callers(RaftGroup group, boolean atLeader, String verb, int outstanding, Duration time) {
        String line = verb + ' ' + outstanding + ' ' + time.toMillis();
        // Another node may lead after the processors have been overrun.
        return new Contender(
                group.processes(), () -> Measured.parse(group.member(atLeader).ask(line)));
    }
}
