package io.gantry.common.doctor;

import java.time.Duration;
import java.util.List;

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
        return finding(
                leadMillis(askedMillis, otherMillis, answeredMillis), other + "; at 5 minutes, signed requests fail");
    }

    /** The finding about a node whose machine's clock was read during a call, by the installation's time. */
    public static List<Finding> ofNode(long askedMillis, long machineMillis, long answeredMillis) {
        return finding(
                -leadMillis(askedMillis, machineMillis, answeredMillis),
                "the installation, so the node does not use it");
    }

    /** By how much the asker is at least ahead; 0 if its clock was set back during the call. */
    private static long leadMillis(long askedMillis, long otherMillis, long answeredMillis) {
        return answeredMillis < askedMillis ? 0 : Math.clamp(otherMillis, askedMillis, answeredMillis) - otherMillis;
    }

    private static List<Finding> finding(long leadMillis, String reference) {
        long skew = Math.abs(leadMillis);
        if (skew <= MAX_SKEW.toMillis()) {
            return List.of();
        }
        return List.of(HostCheck.CLOCK.finding(
                skew > MAX_TOLERABLE_SKEW.toMillis() ? Finding.Severity.ERROR : Finding.Severity.WARNING,
                "the clock is %d s %s that of %s"
                        .formatted(Math.round(skew / 1000.0), leadMillis > 0 ? "ahead of" : "behind", reference),
                REMEDY));
    }
}
