package io.gantry.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that write to all nodes of etcd while its leaders are killed or paused. They do as those of {@code gantry
 * chaos}: as many writes a second, whether or not earlier ones were answered, and what fails is tried twice more at the
 * next nodes.
 */
final class EtcdKills implements AutoCloseable {
    private static final int WRITES_PER_SECOND = 40;
    private static final int TRIES = 3;
    private static final Duration PAUSE = Duration.ofMillis(25);

    private final Etcd etcd;
    private final List<EtcdClient> clients;
    private final AtomicInteger turns = new AtomicInteger();
    private final ConcurrentSkipListSet<Long> acknowledged = new ConcurrentSkipListSet<>();
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
    private final ExecutorService clock;

    EtcdKills(Scratch scratch) throws IOException {
        etcd = new Etcd(scratch);
        clients = etcd.connectToAll();
        var timer = Executors.newSingleThreadScheduledExecutor();
        var _ = timer.scheduleAtFixedRate(
                () -> writers.execute(this::write),
                0,
                TimeUnit.SECONDS.toNanos(1) / WRITES_PER_SECOND,
                TimeUnit.NANOSECONDS);
        clock = timer;
    }

    private void write() {
        int turn = turns.getAndIncrement();
        for (int attempt = 0; attempt < TRIES; attempt++) {
            try {
                clients.get((turn + attempt) % clients.size()).put("key", "value");
                acknowledged.add(System.nanoTime());
                return;
            } catch (RuntimeException refused) {
                // The library has many kinds; what counts is that another node may take it.
                LockSupport.parkNanos(PAUSE.toNanos() << attempt);
            }
        }
    }

    /**
     * Kills or pauses one leader after the other, each for so long.
     *
     * @return the longest time between two acknowledged writes of each round, in milliseconds
     */
    List<Double> writeGaps(int rounds, Duration time, boolean pause) throws IOException {
        var gaps = new ArrayList<Double>();
        for (int i = 0; i < rounds; i++) {
            acknowledged.clear();
            // As many writes as a second has show that all is well.
            Scratch.await("writes", () -> acknowledged.size() < WRITES_PER_SECOND ? null : true);
            if (pause) {
                etcd.pauseLeader(time);
            } else {
                int leader = etcd.killLeader();
                LockSupport.parkNanos(time.toNanos());
                etcd.restart(leader);
            }
            long healed = System.nanoTime();
            Scratch.await("a write", () -> acknowledged.higher(healed));
            gaps.add(longestGap());
        }
        return gaps;
    }

    private double longestGap() {
        long longest = 0;
        long before = acknowledged.first();
        for (long now : acknowledged) {
            longest = Math.max(longest, now - before);
            before = now;
        }
        return longest / 1e6;
    }

    @Override
    public void close() {
        clock.shutdownNow();
        writers.shutdownNow();
        clients.forEach(EtcdClient::close);
    }
}
