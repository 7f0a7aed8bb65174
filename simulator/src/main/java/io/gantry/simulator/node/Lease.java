package io.gantry.simulator.node;

import io.gantry.simulator.time.EventQueue;
import io.gantry.worker.fence.Fence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a worker's lease and its guard, a separate process that kills containers whose lease has expired. Both
 * continue while the worker is down.
 */
final class Lease implements Fence {
    private static final long CENTI_NANOS = 10_000_000;
    private static final long ROUND_NANOS = 500_000_000;
    private static final long NEVER = -1;

    private final EventQueue eventQueue;
    private final Consumer<String> kill;
    private final Map<String, Covered> covered = new TreeMap<>();
    private long renewedCentis = NEVER;
    private long renewals;
    private EventQueue.@Nullable Entry watch;

    /** A container that ends when its lease does. */
    private record Covered(long leaseMillis, String runtimeId) {}

    /**
     * Creates a lease that has never been renewed.
     *
     * @param kill ends a container
     */
    Lease(EventQueue eventQueue, Consumer<String> kill) {
        this.eventQueue = eventQueue;
        this.kill = kill;
    }

    /** A reboot clears the lease and the covered containers. */
    void reboot() {
        covered.clear();
        renewedCentis = NEVER;
    }

    @Override
    public long stamp() {
        return eventQueue.nowNanos() / CENTI_NANOS;
    }

    @Override
    public void renew(long stamp) {
        renewals++;
        renewedCentis = Math.max(renewedCentis, stamp);
    }

    long renewals() {
        return renewals;
    }

    @Override
    public long ageMillis() {
        return renewedCentis == NEVER ? Long.MAX_VALUE / 2 : (stamp() - renewedCentis) * 10;
    }

    @Override
    public void cover(String name, long leaseMillis, String target) {
        covered.put(name, new Covered(leaseMillis, target));
        if (watch != null) {
            watch.cancel();
        }
        watchLater();
    }

    /** Schedules the next check for the round in which the first lease would expire. */
    private void watchLater() {
        long minLeaseMillis =
                covered.values().stream().mapToLong(Covered::leaseMillis).min().orElseThrow();
        long leftNanos = Math.max(0, minLeaseMillis - ageMillis()) * 1_000_000;
        long rounds = Math.max(1, leftNanos / ROUND_NANOS);
        watch = eventQueue.after(rounds * ROUND_NANOS, this::watchNow);
    }

    private void watchNow() {
        long age = ageMillis();
        for (Covered container : List.copyOf(covered.values())) {
            if (age >= container.leaseMillis()) {
                kill.accept(container.runtimeId());
            }
        }
        watch = null;
        if (!covered.isEmpty()) {
            watchLater();
        }
    }

    @Override
    public void uncover(String name) {
        covered.remove(name);
    }

    @Override
    public void retain(Set<String> known) {
        covered.keySet().retainAll(known);
    }

    @Override
    public void watch() {}
}
