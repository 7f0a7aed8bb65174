package io.gantry.control.services.eventbridge.core;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.eventbridge.model.RetryPolicy;
import software.amazon.awssdk.services.eventbridge.model.Target;

/**
 * One input that a target has yet to receive.
 *
 * @param id a UUID, which is also the token that makes a repeated call take effect once
 * @param sourceArn the rule or schedule
 * @param position null unless the event is derived from a command
 * @param attempts how many have failed
 * @param encrypted if set, it holds the input and the secret members of the target
 */
public record Invocation(
        String id,
        String sourceArn,
        Target target,
        @Nullable String configuredBy,
        String input,
        @Nullable Position position,
        long createdAtMillis,
        long dueAtMillis,
        int attempts,
        @Nullable String encrypted) {
    /**
     * Orders the invocations that all nodes derive from the log.
     *
     * @param sequence the number of the command
     * @param index among the invocations of that command
     */
    public record Position(long sequence, int index) {
        public boolean isAfter(Position other) {
            return sequence != other.sequence ? sequence > other.sequence : index > other.index;
        }
    }

    public static final int MAX_RETRIES = 185;
    public static final int MAX_AGE_SECONDS = 86_400;
    private static final long MAX_BACKOFF_MILLIS = 600_000;
    private static final long OVERHEAD_BYTES = 1_024;

    /** An invocation in plain text. */
    public Invocation(
            String id,
            String sourceArn,
            Target target,
            @Nullable String configuredBy,
            String input,
            @Nullable Position position,
            long createdAtMillis,
            long dueAtMillis,
            int attempts) {
        this(id, sourceArn, target, configuredBy, input, position, createdAtMillis, dueAtMillis, attempts, null);
    }

    public boolean fromScheduler() {
        return sourceArn.startsWith("arn:aws:scheduler:");
    }

    /** The service principal that makes the call. */
    public String principal() {
        return fromScheduler() ? "scheduler.amazonaws.com" : "events.amazonaws.com";
    }

    /** The name of the rule or schedule. */
    public String sourceName() {
        return sourceArn.substring(sourceArn.lastIndexOf('/') + 1);
    }

    /** Identifies the target among those of all rules and schedules. */
    public String targetKey() {
        return sourceArn + '#' + target.id();
    }

    /** What this attempt sends. */
    public String payload() {
        return fromScheduler() ? input.replace("<aws.scheduler.attempt-number>", String.valueOf(attempts + 1)) : input;
    }

    /** An estimate of what it takes in the state. */
    public long bytes() {
        if (encrypted != null) {
            return OVERHEAD_BYTES + encrypted.length() * 3L / 4;
        }
        String configured = target.inputTransformer() == null
                ? target.input()
                : target.inputTransformer().inputTemplate();
        return OVERHEAD_BYTES + input.length() + (configured == null ? 0 : configured.length());
    }

    /** Whether the event is older than the retry policy allows. */
    public boolean expiredAt(long millis) {
        return millis - createdAtMillis > 1_000L * limit(RetryPolicy::maximumEventAgeInSeconds, MAX_AGE_SECONDS);
    }

    /**
     * When to try again after another failure; empty if the retry policy forbids it.
     *
     * @param jitter from 0 to 1
     */
    public OptionalLong retryAt(long nowMillis, double jitter) {
        long backoff = Math.min(MAX_BACKOFF_MILLIS, 1_000L << Math.min(attempts, 20));
        long time = nowMillis + (long) (backoff * (1 + jitter) / 2);
        return attempts >= limit(RetryPolicy::maximumRetryAttempts, MAX_RETRIES) || expiredAt(time)
                ? OptionalLong.empty()
                : OptionalLong.of(time);
    }

    private int limit(Function<RetryPolicy, Integer> member, int standard) {
        return Optional.ofNullable(target.retryPolicy()).map(member).orElse(standard);
    }

    public Invocation at(Position where) {
        return new Invocation(
                id, sourceArn, target, configuredBy, input, where, createdAtMillis, dueAtMillis, attempts, encrypted);
    }

    Invocation retriedAt(long millis) {
        return new Invocation(
                id, sourceArn, target, configuredBy, input, position, createdAtMillis, millis, attempts + 1, encrypted);
    }

    public Invocation withContent(Target changed, String text, @Nullable String ciphertext) {
        return new Invocation(
                id,
                sourceArn,
                changed,
                configuredBy,
                text,
                position,
                createdAtMillis,
                dueAtMillis,
                attempts,
                ciphertext);
    }
}
