package io.gantry.worker.balancer.core;

import java.util.List;
import java.util.SplittableRandom;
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

    /** The targets that may get new requests: the healthy ones or, failing open, all that do not drain. */
    public <T extends Candidate> List<T> eligible(List<T> targets) {
        List<T> registered =
                targets.stream().filter(target -> !target.draining()).toList();
        List<T> healthy = registered.stream().filter(Candidate::healthy).toList();
        boolean enough = healthy.size() >= Math.max(1, minHealthy)
                && healthy.size() * 100 >= minHealthyPercent * registered.size();
        return enough ? healthy : registered;
    }

    /** Picks one of the eligible targets; {@code turn} counts the group's picks. */
    public <T extends Candidate> @Nullable T pick(List<T> eligible, long turn, long nowMillis, RandomGenerator random) {
        if (eligible.isEmpty()) {
            return null;
        }
        if (algorithm.equals("weighted_random")
                || (slowStartMillis > 0 && eligible.stream().anyMatch(target -> weight(target, nowMillis) < 1))) {
            return WeightedChoice.pick(eligible, target -> weight(target, nowMillis), random);
        }
        int first = Math.floorMod(turn, eligible.size());
        T chosen = eligible.get(first);
        if (algorithm.equals("least_outstanding_requests")) {
            for (int i = 1; i < eligible.size(); i++) {
                T other = eligible.get((first + i) % eligible.size());
                chosen = other.outstanding() < chosen.outstanding() ? other : chosen;
            }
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
    public static <T extends Candidate> @Nullable T bySource(List<T> eligible, String address) {
        T chosen = null;
        long best = Long.MIN_VALUE;
        for (T target : eligible) {
            long score = new SplittableRandom(((long) target.token().hashCode() << 32) + address.hashCode()).nextLong();
            if (score >= best) {
                best = score;
                chosen = target;
            }
        }
        return chosen;
    }
}
