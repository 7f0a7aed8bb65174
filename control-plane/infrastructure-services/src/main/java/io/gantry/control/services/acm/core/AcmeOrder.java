package io.gantry.control.services.acm.core;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.EncryptedValues;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far the ACME authority has come with one certificate, and when it is renewed. The row has the certificate's ARN
 * as its id and lasts as long as the certificate. It is separate so that progress does not reconfigure load balancers.
 *
 * <p>Each phase is stored before the call that it stands for, so that another leader continues the same order.
 *
 * @param dueAtMillis no step is taken before this time
 * @param renewAtMillis when the next attempt begins
 * @param failures how often the authority has rejected a request since the last certificate
 * @param reason why there is no progress, for users
 * @param attempt null between attempts
 */
public record AcmeOrder(
        List<String> names,
        long dueAtMillis,
        long renewAtMillis,
        int failures,
        @Nullable String reason,
        @Nullable Attempt attempt)
        implements EncryptedValues.Owner {
    /** The time that workers get to publish a challenge. Asking earlier would leave a negative answer in DNS caches. */
    private static final long PUBLICATION_MILLIS = 1_500;

    private static final Duration MAX_ATTEMPT_AGE = Duration.ofMinutes(30);
    private static final int MAX_REASON_LENGTH = 1_000;

    /** What an attempt does next. */
    public enum Phase {
        /** Looks for Gantry's own probes, without asking the authority. */
        CHECKING,
        /** Creates the order. If that was interrupted, the authority may have it already. */
        ORDERING,
        /** Publishes the authority's challenges, and tells it when they are visible. */
        PUBLISHING,
        /** Polls the order, finalizes it and downloads the certificate. */
        VALIDATING
    }

    /**
     * One order at the authority.
     *
     * @param id the value of its probes, and the version of the encrypted key pair that it gets certified
     * @param orderedAtMillis 0 while it is checking
     * @param dnsNames the names that are validated by DNS; the others are by HTTP
     * @param url the order's, once it is known
     * @param challenges the authority's
     */
    public record Attempt(
            String id,
            Phase phase,
            long orderedAtMillis,
            List<String> dnsNames,
            @Nullable String url,
            List<Challenge> challenges) {
        public Attempt {
            dnsNames = List.copyOf(dnsNames);
            challenges = List.copyOf(challenges);
        }

        private Attempt at(Phase next, @Nullable String orderUrl, List<Challenge> published) {
            return new Attempt(id, next, orderedAtMillis, dnsNames, orderUrl, published);
        }
    }

    public AcmeOrder {
        names = List.copyOf(names);
    }

    public static AcmeOrder requested(List<String> names, long nowMillis) {
        return new AcmeOrder(names, nowMillis, nowMillis, 0, null, null);
    }

    @Override
    public List<String> versionIds() {
        return attempt == null ? List.of() : List.of(attempt.id);
    }

    public Attempt current() {
        return Check.present(attempt, "attempt");
    }

    /** What workers must publish for it. The probes stay until challenges replace them, which keeps port 80 open. */
    List<Challenge> challenges() {
        return current().challenges.isEmpty()
                ? names.stream().flatMap(name -> probes(name).stream()).toList()
                : current().challenges;
    }

    /**
     * The probes of a name, the preferred method first. After every other failure that is HTTP, because this node may
     * see a zone that the authority does not.
     */
    List<Challenge> probes(String name) {
        String id = current().id;
        Challenge dns = Challenge.dns(name, id);
        if (name.startsWith("*.")) {
            return List.of(dns);
        }
        List<Challenge> both = List.of(dns, Challenge.http(name, id, id + ".probe"));
        return failures % 2 == 0 ? both : both.reversed();
    }

    /** Renews as soon as the backoff allows. */
    public AcmeOrder renewalRequested(long nowMillis) {
        return isRenewing(nowMillis) ? this : requested(names, nowMillis);
    }

    public boolean isRenewing(long nowMillis) {
        return attempt != null || renewAtMillis <= nowMillis;
    }

    public AcmeOrder begun(String id, long nowMillis) {
        var checking = new Attempt(id, Phase.CHECKING, 0, List.of(), null, List.of());
        return new AcmeOrder(names, nowMillis + PUBLICATION_MILLIS, renewAtMillis, failures, reason, checking);
    }

    public AcmeOrder checked(List<String> dnsNames, long nowMillis) {
        return with(new Attempt(current().id, Phase.ORDERING, nowMillis, dnsNames, null, List.of()), nowMillis);
    }

    public AcmeOrder ordered(String url) {
        return with(current().at(Phase.PUBLISHING, url, List.of()), dueAtMillis);
    }

    public AcmeOrder publishing(List<Challenge> challenges, long nowMillis) {
        return with(current().at(Phase.PUBLISHING, current().url, challenges), nowMillis + PUBLICATION_MILLIS);
    }

    public AcmeOrder triggered() {
        return with(current().at(Phase.VALIDATING, current().url, current().challenges), dueAtMillis);
    }

    private AcmeOrder with(Attempt next, long dueAt) {
        return new AcmeOrder(names, dueAt, renewAtMillis, failures, null, next);
    }

    /** Waits for a renewal, and asks for renewal information before that. */
    public AcmeOrder scheduled(long renewAt, long askAtMillis) {
        return new AcmeOrder(names, Math.min(renewAt, askAtMillis), renewAt, 0, null, null);
    }

    /** Honours the authority's {@code Retry-After}. */
    public AcmeOrder notBefore(long millis) {
        return new AcmeOrder(names, Math.max(dueAtMillis, millis), renewAtMillis, failures, reason, attempt);
    }

    /** A problem that may pass. It ends the attempt only if that is old. */
    public AcmeOrder stalled(String problem, long retryAtMillis, long nowMillis) {
        return isOverdue(nowMillis)
                ? failed(problem, retryAtMillis)
                : new AcmeOrder(names, dueAtMillis, renewAtMillis, failures, printable(problem), attempt);
    }

    /** The authority has rejected a request. An order that it has created is kept until it is old. */
    public AcmeOrder rejected(String problem, long retryAtMillis, long nowMillis) {
        boolean keeps = attempt != null && attempt.url != null && !isOverdue(nowMillis);
        return backedOff(problem, retryAtMillis, keeps ? attempt : null);
    }

    /** The order can no longer succeed. */
    public AcmeOrder failed(String problem, long retryAtMillis) {
        return backedOff(problem, retryAtMillis, null);
    }

    private AcmeOrder backedOff(String problem, long retryAtMillis, @Nullable Attempt kept) {
        String text =
                "%s The next try is at %s.".formatted(printable(problem), Instant.ofEpochSecond(retryAtMillis / 1_000));
        return new AcmeOrder(names, retryAtMillis, renewAtMillis, failures + 1, text, kept);
    }

    private boolean isOverdue(long nowMillis) {
        return attempt != null
                && attempt.phase != Phase.CHECKING
                && nowMillis - attempt.orderedAtMillis > MAX_ATTEMPT_AGE.toMillis();
    }

    /** A problem may quote the authority, which may quote any web server. */
    private static String printable(String problem) {
        return problem.substring(0, Math.min(problem.length(), MAX_REASON_LENGTH))
                .replaceAll("[^ -~]", " ");
    }
}
