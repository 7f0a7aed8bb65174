package io.gantry.bench;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Three nodes of the replicated log beside three of etcd. */
@Command(
        name = "raft",
        description = {
            "Measure writes and linearizable reads of the replicated log beside etcd.",
            "Three nodes of each, in processes of their own, on the same disk. At the end, single"
                    + " writes of Ratis alone, the library that keeps the log."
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

    @Mixin private Options options = new Options();

    static String key(int number) {
        return "key-" + number;
    }

    @Override
    public Integer call() throws Exception {
        String peer = Etcd.version();
        try (Scratch scratch = options.scratch()) {
            RaftGroup group = RaftGroup.start(scratch, RaftMember.class, 1, List.of());
            var etcd = new Etcd(scratch);
            try (EtcdClient leader = etcd.connect(true);
                    EtcdClient follower = etcd.connect(false)) {
                var atLeader = new Pair(group, true, etcd, leader);
                var atFollower = new Pair(group, false, etcd, follower);
                atLeader.warmUp();
                atFollower.warmUp();
                Report report = options.report("raft", peer);
                for (String verb : List.of("writes", "reads")) {
                    for (int outstanding : OUTSTANDING) {
                        atLeader.compare(report, verb, "leader", outstanding, options.time());
                        atFollower.compare(report, verb, "follower", outstanding, options.time());
                    }
                }
                atLeader.compareBursts(report, options.time());
                RaftGroup least = RaftGroup.start(scratch, RatisMember.class, 1, List.of());
                var ratis = new Pair(least, true, etcd, leader);
                ratis.ours("writes", 1, WARM_UP).warmUp(Contender.MOSTLY_COMPILED);
                report.compare(
                        "a single write of Ratis alone",
                        ratis.ours("writes", 1, options.time()),
                        ratis.theirs("writes", 1, options.time()));
                report.end();
            }
        }
        return 0;
    }

    /** Those who do the same in each of the groups. */
    private record Pair(RaftGroup group, boolean atLeader, Etcd etcd, EtcdClient client) {

        /** Many at the same time go other ways than one alone. */
        void warmUp() throws Exception {
            for (String verb : List.of("writes", "reads")) {
                for (int outstanding : List.of(OUTSTANDING.getLast(), OUTSTANDING.getFirst())) {
                    ours(verb, outstanding, WARM_UP).warmUp(Contender.MOSTLY_COMPILED);
                    theirs(verb, outstanding, WARM_UP).run();
                }
            }
        }

        /** The same writes without a thread for each, which takes a good part of their time. */
        void compareBursts(Report report, Duration time) throws Exception {
            ours("bursts", BURSTING, WARM_UP).warmUp(Contender.COMPILED);
            report.compare(
                    "writes at the leader, %d bursts of %d".formatted(BURSTING, BURST),
                    ours("bursts", BURSTING, time),
                    theirs("writes", BURSTING * BURST, time));
        }

        void compare(Report report, String verb, String where, int outstanding, Duration time)
                throws Exception {
            report.compare(
                    "%s at the %s, %d outstanding".formatted(verb, where, outstanding),
                    ours(verb, outstanding, time),
                    theirs(verb, outstanding, time));
        }

        private Contender ours(String verb, int outstanding, Duration time) {
            String line = verb + ' ' + outstanding + ' ' + time.toMillis();
            // Another node may lead after the processors have been overrun.
            return new Contender(
                    group.processes(), () -> Measured.parse(group.member(atLeader).ask(line)));
        }

        private Contender theirs(String verb, int outstanding, Duration time) {
            Load.Call call = verb.equals("writes") ? this::put : this::get;
            return new Contender(etcd.processes(), () -> Load.run(outstanding, time, call));
        }

        private void put() {
            client.put(anyKey(), VALUE);
        }

        private void get() {
            client.get(anyKey());
        }

        private static String anyKey() {
            return key(ThreadLocalRandom.current().nextInt(KEYS));
        }
    }
}
