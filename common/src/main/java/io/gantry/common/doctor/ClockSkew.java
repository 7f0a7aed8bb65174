package io.gantry.common.doctor;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Compares a clock with a node's. A slow answer widens the tolerance, and is no finding. */
public final class ClockSkew {
    public static final String REMEDY =
            "synchronize the clocks of all machines, for example with \"timedatectl set-ntp true\"";

    private static final Duration MAX_SKEW = Duration.ofSeconds(5);

    /** Signatures are valid for five minutes. */
    private static final Duration MAX_TOLERABLE_SKEW = Duration.ofMinutes(4);

    private ClockSkew() {}

    /** The finding about the asking machine, if any. The other clock was read during the call. */
    public static List<Finding> check(long askedMillis, long otherMillis, long answeredMillis, String other) {
        return finding(leadMillis(askedMillis, otherMillis, answeredMillis), other);
    }

    /**
     * The finding about a node, if it disagrees with at least half of the nodes.
     *
     * @param leadsMillis by how much each node's clock is ahead of a common one
     */
    public static List<Finding> amongNodes(String node, Map<String, Long> leadsMillis) {
        Long own = leadsMillis.get(node);
        if (own == null) {
            return List.of();
        }
        List<Long> differences = leadsMillis.values().stream()
                .map(other -> own - other)
                .sorted(Comparator.comparingLong(Math::abs))
                .toList();
        return finding(differences.get(differences.size() / 2), "the other nodes");
    }

    /** By how much the asker is at least ahead; 0 if its clock was set back during the call. */
    public static long leadMillis(long askedMillis, long otherMillis, long answeredMillis) {
        return answeredMillis < askedMillis ? 0 : Math.clamp(otherMillis, askedMillis, answeredMillis) - otherMillis;
    }

    private static List<Finding> finding(long leadMillis, String reference) {
        long skew = Math.abs(leadMillis);
        if (skew <= MAX_SKEW.toMillis()) {
            return List.of();
        }
        return List.of(HostCheck.CLOCK.finding(
                skew > MAX_TOLERABLE_SKEW.toMillis() ? Finding.Severity.ERROR : Finding.Severity.WARNING,
                "the clock is %d s %s that of %s; at 5 minutes, signed requests fail"
                        .formatted(Math.round(skew / 1000.0), leadMillis > 0 ? "ahead of" : "behind", reference),
                REMEDY));
    }
}
