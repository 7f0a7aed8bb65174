package io.gantry.control.aws;

import io.gantry.common.config.Sizes;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How much is left of something that can run out or expire. Each one is a metric, and below its threshold also an alert
 * and a warning of {@code gantry status}.
 *
 * @param name which one of its kind; empty if there is only one
 * @param region null if it belongs to the installation; its region is empty for a whole account
 */
public record Headroom(Kind kind, String name, @Nullable AccountRegion region, long remaining, long threshold) {
    /** How long before its end a certificate is reported. */
    public static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);

    /** A limit is reported when less than one part in this many is left. */
    private static final int THRESHOLD_DIVISOR = 5;

    public enum Unit {
        BYTES,
        SECONDS,
        /** A stored policy, or the role of a service, that does not do what its owner expects. */
        ACCESS,
        ADDRESSES,
        COPIES,
        COUNT,
        /** A permission that something needs and lacks. */
        DENIED,
        /** A setting that the operator can remove. */
        OBSOLETE,
        /** Data that a restored or recovered state lacks. */
        UNKNOWN,
        /** Data that asks for encryption and is stored without it. */
        UNENCRYPTED
    }

    /**
     * A kind of resource.
     *
     * @param label the value of the metrics' label {@code resource}
     * @param subject begins the warning; the name follows it
     */
    public record Kind(String label, Unit unit, String subject, String remedy) {}

    public Headroom {
        remaining = Math.max(0, remaining);
    }

    /** A warning about a policy or a role. The remedy also says what is wrong. */
    public static Headroom ofAccess(String label, String subject, String name, String remedy) {
        return new Headroom(new Kind(label, Unit.ACCESS, subject, remedy), name, null, 0, 1);
    }

    public static Headroom ofLimit(Kind kind, String name, long used, long limit) {
        return new Headroom(kind, name, null, limit - used, thresholdOf(limit));
    }

    /** A warning about data that a restored or recovered state lacks. The remedy says what it is. */
    public static Headroom ofUnknown(String label, String subject, String name, String remedy) {
        return new Headroom(new Kind(label, Unit.UNKNOWN, subject, remedy), name, null, 0, 1);
    }

    public static long thresholdOf(long limit) {
        return Math.ceilDiv(limit, THRESHOLD_DIVISOR);
    }

    public static Headroom ofExpiry(Kind kind, String name, Instant now, Instant end, Duration notice) {
        return new Headroom(kind, name, null, Duration.between(now, end).toSeconds(), notice.toSeconds());
    }

    /** The same as part of the account and region of a state. */
    public Headroom in(View state) {
        InstallationIdentity identity = state.realm();
        return identity == null ? this : in(identity.home());
    }

    public Headroom in(AccountRegion owner) {
        return new Headroom(kind, name, owner, remaining, threshold);
    }

    public boolean isLow() {
        return remaining < threshold;
    }

    /** A sentence for operators, with the remedy. */
    public String warning() {
        String subject = (kind.subject() + ' ' + name).strip()
                + (region == null
                        ? ""
                        : " (account "
                                + region.account()
                                + (region.region().isEmpty() ? "" : ", " + region.region())
                                + ')');
        long days = Duration.ofSeconds(remaining).toDays();
        String state = switch (kind.unit()) {
            case ACCESS -> "needs a change";
            case BYTES -> "has " + Sizes.format(remaining) + " left";
            case ADDRESSES -> "has " + remaining + (remaining == 1 ? " address left" : " addresses left");
            case COPIES -> "has " + remaining + (remaining == 1 ? " copy" : " copies");
            case COUNT -> "has room for " + remaining + " more";
            case UNKNOWN -> "has data that the restored control plane does not know";
            case DENIED -> "lacks a permission";
            case UNENCRYPTED -> "is stored unencrypted";
            case OBSOLETE -> "is no longer needed";
            case SECONDS ->
                remaining == 0 ? "has expired" : days < 2 ? "expires within 2 days" : "expires in " + days + " days";
        };
        return subject + ' ' + state + "; " + kind.remedy();
    }
}
