package io.gantry.bench;

import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.control.kernel.tls.TlsMode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;

/** Measures a Raft group that requires mutual TLS beside one without TLS, in turns. */
final class TlsComparison {
    private static final String PEER = "itself without TLS";
    private static final List<Integer> OUTSTANDING = List.of(1, 64, 512);

    /** How long a follower writes before the leader is killed. */
    private static final Duration BEFORE_KILL = Duration.ofSeconds(2);

    private TlsComparison() {}

    /** Writes of threads within the leader. */
    static void writes(Options options, Duration warmUp) throws Exception {
        Report report = options.report("raft with TLS", PEER);
        try (Scratch first = options.scratch();
                Scratch second = options.scratch()) {
            RaftGroup tls = start(first, TlsMode.REQUIRE);
            RaftGroup plain = start(second, TlsMode.OFF);
            for (int outstanding : OUTSTANDING) {
                for (RaftGroup group : List.of(tls, plain)) {
                    RaftBench.callers(group, true, "writes", outstanding, warmUp.dividedBy(OUTSTANDING.size()))
                            .run();
                }
            }
            for (int outstanding : OUTSTANDING) {
                report.compare(
                        "in-process writes, %d outstanding".formatted(outstanding),
                        RaftBench.callers(tls, true, "writes", outstanding, options.time()),
                        RaftBench.callers(plain, true, "writes", outstanding, options.time()));
            }
        }
        report.end();
    }

    /** The longest time between two writes of a follower while the leader is killed. */
    static void failover(Options options, int kills) throws Exception {
        Report report = options.report("failover with TLS", PEER, kills);
        try (Scratch first = options.scratch();
                Scratch second = options.scratch()) {
            RaftGroup tls = start(first, TlsMode.REQUIRE);
            RaftGroup plain = start(second, TlsMode.OFF);
            var withTls = new ArrayList<Double>();
            var without = new ArrayList<Double>();
            for (int i = 0; i < kills; i++) {
                withTls.add(writeGap(tls));
                tls = tls.restartEnded(first, RaftMember.class);
                without.add(writeGap(plain));
                plain = plain.restartEnded(second, RaftMember.class);
            }
            report.add("no write while the leader changes", "p50 ms", withTls, without);
            report.add("", "max ms", List.of(Collections.max(withTls)), List.of(Collections.max(without)));
        }
        report.end();
    }

    private static double writeGap(RaftGroup group) throws Exception {
        for (Child node : group.nodes()) {
            node.ask("writes 1 100");
        }
        Child leader = group.member(true);
        Child follower = group.member(false);
        var gap = new FutureTask<>(() -> follower.ask("gap"));
        Thread.ofVirtual().start(gap);
        Thread.sleep(BEFORE_KILL);
        leader.process().destroyForcibly().waitFor();
        return Double.parseDouble(gap.get());
    }

    private static RaftGroup start(Scratch scratch, TlsMode mode) throws IOException {
        var authority = CertificateAuthority.generate(Instant.now());
        for (int i = 0; i < RaftGroup.NODES; i++) {
            TlsFiles files = TlsFiles.in(scratch.file(RaftGroup.name(RaftMember.class, i)));
            files.write(authority);
            files.write(mode);
        }
        RaftGroup group = RaftGroup.start(scratch, RaftMember.class, 1, List.of());
        for (Child node : group.nodes()) {
            if (!node.ask("tls").equals(mode.name())) {
                throw new IOException("a node did not start in mode " + mode);
            }
        }
        return group;
    }
}
