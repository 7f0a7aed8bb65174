package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.schedule.Criterion.PerInstance;
import io.gantry.control.services.ecs.core.schedule.Criterion.SpreadOver;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Ranks workers by a chain of criteria, accounting for earlier choices. Workers with the same values of all spread
 * attributes form a tier, whose internal order does not depend on the task counts of those values. The best worker is
 * therefore the best head of a tier, and a choice costs the logarithm of the number of workers plus the number of
 * tiers.
 */
final class Ranking {
    /** Lifts what has no value behind everything that has one. */
    private static final long LAST = 1L << 40;

    /** Above any one exponential draw. */
    private static final double LAST_TIE_BREAKER = 1_000;

    private final List<Criterion> criteria;
    private final int sign;
    private final RandomGenerator random;
    private final List<Map<String, Bucket>> buckets = new ArrayList<>();
    private final Map<List<@Nullable String>, Tier> tiers = new LinkedHashMap<>();

    /** Tasks of the group on all container instances with one value of an attribute. */
    private static final class Bucket {
        private final long offset;
        private long tasks;

        Bucket(long offset) {
            this.offset = offset;
        }
    }

    /** Workers with the same values of all attributes that matter. */
    private static final class Tier {
        /** For each criterion, null where it is none of an attribute. */
        private final @Nullable Bucket[] buckets;

        private final PriorityQueue<Candidate> candidates;

        Tier(@Nullable Bucket[] buckets, PriorityQueue<Candidate> candidates) {
            this.buckets = buckets;
            this.candidates = candidates;
        }
    }

    private Ranking(List<Criterion> criteria, int sign, RandomGenerator random) {
        this.criteria = criteria;
        this.sign = sign;
        // Drawn from for each worker, while what callers hand over may be a slow source.
        this.random = new SplittableRandom(random.nextLong());
        criteria.forEach(each -> buckets.add(new HashMap<>()));
    }

    /** The best place for one more task first. */
    static Ranking forPlacing(List<Criterion> criteria, RandomGenerator random) {
        return new Ranking(criteria, 1, random);
    }

    /** The place that had best one task less first. */
    static Ranking forScaleIn(List<Criterion> criteria, RandomGenerator random) {
        return new Ranking(criteria, -1, random);
    }

    /** A worker has so many more tasks of the group, whether it may be chosen or not. */
    void count(Worker worker, int tasks) {
        Tier tier = tier(worker);
        for (Bucket bucket : tier.buckets) {
            if (bucket != null) {
                bucket.tasks += tasks;
            }
        }
    }

    /** Lets a worker be chosen, with what it is now. */
    void add(Candidate candidate) {
        // Exponential and added up, chance is as fair to one that was just chosen as to the others.
        add(candidate, candidate.tieBreaker() + random.nextExponential());
    }

    /** The same, but it loses ties to all that were added in another way. */
    void addLastAmongEquals(Candidate candidate) {
        add(candidate, Math.max(candidate.tieBreaker(), LAST_TIE_BREAKER) + random.nextExponential());
    }

    /** The same with a given tie-breaker, of which the lowest wins. */
    void add(Candidate candidate, double tieBreaker) {
        var rates = new long[criteria.size()];
        for (int i = 0; i < rates.length; i++) {
            rates[i] = criteria.get(i) instanceof PerInstance own ? own.of(candidate.worker(), candidate.ofGroup()) : 0;
        }
        candidate.rate(rates, tieBreaker);
        tier(candidate.worker()).candidates.add(candidate);
    }

    /** Takes the best out; null if there is none left. */
    @Nullable Candidate poll() {
        Tier best = null;
        for (Tier tier : tiers.values()) {
            if (!tier.candidates.isEmpty() && (best == null || compare(tier, best) < 0)) {
                best = tier;
            }
        }
        return best == null ? null : best.candidates.poll();
    }

    /** What a criterion counted, whether or not the worker has a value there. */
    static long plain(long rate) {
        return rate % LAST;
    }

    /** What a criterion says of a worker now. */
    long rate(Candidate candidate, int criterion) {
        return rate(tier(candidate.worker()), candidate, criterion);
    }

    private int compare(Tier a, Tier b) {
        Candidate x = a.candidates.element();
        Candidate y = b.candidates.element();
        for (int i = 0; i < criteria.size(); i++) {
            int compared = Long.compare(rate(a, x, i), rate(b, y, i));
            if (compared != 0) {
                return sign * compared;
            }
        }
        return Double.compare(x.tieBreaker(), y.tieBreaker());
    }

    private static long rate(Tier tier, Candidate candidate, int criterion) {
        Bucket bucket = tier.buckets[criterion];
        return bucket == null ? candidate.own(criterion) : bucket.offset + bucket.tasks;
    }

    private int compareOwn(Candidate a, Candidate b) {
        for (int i = 0; i < criteria.size(); i++) {
            int compared = Long.compare(a.own(i), b.own(i));
            if (compared != 0) {
                return sign * compared;
            }
        }
        return Double.compare(a.tieBreaker(), b.tieBreaker());
    }

    private Tier tier(Worker worker) {
        var values = new @Nullable String[criteria.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = criteria.get(i) instanceof SpreadOver(String attribute)
                    ? worker.attributes().get(attribute)
                    : null;
        }
        return tiers.computeIfAbsent(Arrays.asList(values), this::newTier);
    }

    private Tier newTier(List<@Nullable String> values) {
        var shared = new @Nullable Bucket[criteria.size()];
        for (int i = 0; i < shared.length; i++) {
            String value = values.get(i);
            shared[i] = criteria.get(i) instanceof SpreadOver
                    ? buckets.get(i)
                            .computeIfAbsent(
                                    value == null ? "" : "=" + value, key -> new Bucket(key.isEmpty() ? LAST : 0))
                    : null;
        }
        return new Tier(shared, new PriorityQueue<>(this::compareOwn));
    }
}
