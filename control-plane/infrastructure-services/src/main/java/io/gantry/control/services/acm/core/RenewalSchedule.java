package io.gantry.control.services.acm.core;

import java.time.Duration;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.acm.model.CertificateDetail;

/**
 * Decides when an ACME certificate is renewed, and when a failed attempt is repeated.
 *
 * @param startMillis when the certificate was received, unless it became valid later; authorities backdate it
 * @param endMillis when it expires
 */
public record RenewalSchedule(long startMillis, long endMillis) {
    /** For a certificate that has not been issued yet. */
    private static final RenewalSchedule PENDING = new RenewalSchedule(0, Long.MAX_VALUE);

    private static final long MINUTE = Duration.ofMinutes(1).toMillis();
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long MAX_BACKOFF_MILLIS = 6 * HOUR;
    private static final long DEFAULT_POLL_MILLIS = 6 * HOUR;
    private static final long MAX_POLL_MILLIS = 24 * HOUR;

    public static RenewalSchedule of(StoredCertificate certificate) {
        CertificateDetail detail = certificate.detail();
        return certificate.isPending()
                ? PENDING
                : new RenewalSchedule(
                        Math.max(
                                detail.notBefore().toEpochMilli(),
                                detail.issuedAt().toEpochMilli()),
                        detail.notAfter().toEpochMilli());
    }

    private long lifetimeMillis() {
        return endMillis - startMillis;
    }

    /** Without renewal information. */
    public long renewAtMillis() {
        return endMillis - lifetimeMillis() / 3;
    }

    /**
     * A time in the window that the authority suggests, the same at each poll. It is neither so early that renewals
     * follow each other without pause, nor so late that a failure could not be retried.
     *
     * @see <a href="https://www.rfc-editor.org/rfc/rfc9773#section-4.2">RFC 9773</a>
     */
    public long renewAtMillis(long windowStartMillis, long windowEndMillis) {
        double fraction = new SplittableRandom(startMillis).nextDouble();
        long chosen = windowStartMillis + (long) (fraction * (windowEndMillis - windowStartMillis));
        long margin = lifetimeMillis() / 10;
        return Math.clamp(chosen, startMillis + Math.min(margin, HOUR), endMillis - margin);
    }

    /** When to ask for renewal information again; {@code retryAfterMillis} is 0 if the authority did not say. */
    public static long nextPollMillis(long retryAfterMillis, long nowMillis) {
        return retryAfterMillis == 0
                ? nowMillis + DEFAULT_POLL_MILLIS
                : Math.clamp(retryAfterMillis, nowMillis + MINUTE, nowMillis + MAX_POLL_MILLIS);
    }

    /**
     * The pause after one more failure: 1, 4, 16 minutes and so on, which stays below the five failed validations an
     * hour that Let's Encrypt allows. A short lifetime shortens it, so that several tries fit before the expiry.
     */
    public long backoffMillis(int earlierFailures) {
        long pause = Math.min(MINUTE << (2 * Math.min(earlierFailures, 5)), MAX_BACKOFF_MILLIS);
        return Math.min(pause, Math.max(lifetimeMillis() / 20, 5_000));
    }

    /** The remaining time below which a renewal is overdue, so that an operator should look. */
    public Duration notice(long renewAtMillis) {
        return Duration.ofMillis(Math.max(1_000, Math.min(lifetimeMillis() / 4, (endMillis - renewAtMillis) * 3 / 4)));
    }
}
