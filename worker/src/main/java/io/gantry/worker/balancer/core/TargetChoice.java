package io.gantry.worker.balancer.core;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Chooses among the targets of one group, as the group's attributes say. */
public record TargetChoice(String algorithm, long slowStartMillis, int minHealthy, int minHealthyPercent) {
    private static final String MIN_HEALTHY = "target_group_health.unhealthy_state_routing.minimum_healthy_targets.";
    private static final double MIN_WEIGHT = 0.01;

    /** What the choice needs to know of a target. */
    public interface Candidate {
        /** Identifies the registration without revealing its address; equal on all balancer nodes. */
        String token();

        boolean healthy();

        boolean draining();

        int outstanding();

        /** When the target entered slow start; 0 if it never did. */
        long slowStartSinceMillis();
    }

    public static TargetChoice of(Attributes group) {
        return new TargetChoice(
                group.text("load_balancing.algorithm.type", "round_robin"),
                group.millis("slow_start.duration_seconds", 0),
                group.number(MIN_HEALTHY + "count", 1),
                group.number(MIN_HEALTHY + "percentage", 0));
    }

    /**
     * Picks the next usable target in turn, which one in slow start may pass up; null if none is usable.
     *
     * @param turns counts up
     */
    public <T extends Candidate> @Nullable T pick(
            List<T> eligible, Predicate<T> usable, LongSupplier turns, long nowMillis, RandomGenerator random) {
        int size = eligible.size();
        long offset = algorithm.equals("weighted_random") ? random.nextInt() : 0;
        boolean anyUsable = false;
        for (int step = 0; step < size || anyUsable; step++) {
            int position = Math.floorMod(turns.getAsLong() + offset, size);
            T next = eligible.get(position);
            if (usable.test(next)) {
                anyUsable = true;
                double weight = weight(next, nowMillis);
                if (weight >= 1 || random.nextDouble() < weight) {
                    return algorithm.equals("least_outstanding_requests")
                            ? leastOutstanding(eligible, usable, position)
                            : next;
                }
            }
        }
        return null;
    }

    /** Of equally busy targets, the first from this position on. */
    private static <T extends Candidate> T leastOutstanding(List<T> eligible, Predicate<T> usable, int first) {
        T chosen = eligible.get(first);
        for (int i = 1; i < eligible.size() && chosen.outstanding() > 0; i++) {
            T other = eligible.get((first + i) % eligible.size());
            chosen = other.outstanding() < chosen.outstanding() && usable.test(other) ? other : chosen;
        }
        return chosen;
    }

    /** A target's share, which rises linearly to 1 during slow start. */
    public double weight(Candidate target, long nowMillis) {
        return slowStartMillis == 0 || target.slowStartSinceMillis() == 0
                ? 1
                : Math.clamp((double) (nowMillis - target.slowStartSinceMillis()) / slowStartMillis, MIN_WEIGHT, 1);
    }

    /** Rendezvous hashing: a client moves only when its target leaves, or to a new target. */
    public static <T extends Candidate> @Nullable T bySource(List<T> eligible, Predicate<T> usable, String address) {
        T chosen = null;
        long best = Long.MIN_VALUE;
        for (T target : eligible) {
            long score = new SplittableRandom(((long) target.token().hashCode() << 32) + address.hashCode()).nextLong();
            if (score >= best && usable.test(target)) {
                best = score;
                chosen = target;
            }
        }
        return chosen;
    }
}
