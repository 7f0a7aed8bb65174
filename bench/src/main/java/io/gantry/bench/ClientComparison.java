package io.gantry.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** Writes and reads of Gantry and of etcd, both sent by clients in this process over TCP. */
record ClientComparison(ApiGroup gantry, Etcd etcd) {
    private static final List<Integer> OUTSTANDING = List.of(1, 64, 512);
    private static final int WARM_UP_CALLERS = 64;

    /**
     * Starts both groups and adds their figures.
     *
     * @param warmUp of Gantry's nodes; etcd, which is compiled ahead of time, gets a tenth
     */
    static void run(Scratch scratch, Report report, Duration warmUp, Duration time) throws Exception {
        var both = new ClientComparison(ApiGroup.start(scratch), new Etcd(scratch));
        both.gantry.member(true).askAll(RaftBench.KEYS, ApiGroup::put, _ -> {});
        try (EtcdClient client = both.etcd.connect(true)) {
            IntStream.range(0, RaftBench.KEYS).forEach(key -> client.put(RaftBench.key(key), RaftBench.VALUE));
        }
        for (boolean atLeader : List.of(false, true)) {
            for (boolean writes : List.of(true, false)) {
                both.ours(writes, atLeader, WARM_UP_CALLERS, warmUp.dividedBy(4))
                        .run();
                try (EtcdClient client = both.etcd.connect(atLeader)) {
                    both.theirs(writes, client, WARM_UP_CALLERS, warmUp.dividedBy(40))
                            .run();
                }
            }
        }
        for (boolean writes : List.of(true, false)) {
            for (int outstanding : OUTSTANDING) {
                both.compare(report, writes, true, outstanding, time);
            }
        }
        both.compare(report, true, false, 1, time);
    }

    private void compare(Report report, boolean writes, boolean atLeader, int outstanding, Duration time)
            throws Exception {
        try (EtcdClient client = etcd.connect(atLeader)) {
            // Connects before the measurement, as Gantry's callers do.
            client.get(RaftBench.key(0));
            report.compare(
                    "client %s at the %s, %d outstanding"
                            .formatted(writes ? "writes" : "reads", atLeader ? "leader" : "follower", outstanding),
                    ours(writes, atLeader, outstanding, time),
                    theirs(writes, client, outstanding, time));
        }
    }

    private Contender ours(boolean writes, boolean atLeader, int callers, Duration time) {
        return new Contender(
                gantry.processes(),
                () -> gantry.measure(atLeader, writes ? ApiGroup::put : ApiGroup::get, callers, time));
    }

    private Contender theirs(boolean writes, EtcdClient client, int callers, Duration time) {
        Load.Call call = writes ? () -> client.put(anyKey(), RaftBench.VALUE) : () -> client.get(anyKey());
        return new Contender(etcd.processes(), () -> Load.run(callers, time, call));
    }

    private static String anyKey() {
        return RaftBench.key(ThreadLocalRandom.current().nextInt(RaftBench.KEYS));
    }
}
