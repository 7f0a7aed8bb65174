package io.gantry.worker.volume;

import io.gantry.worker.volume.VolumeException.Retry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive failures of one operation; pure. Times are those of a monotonic clock.
 *
 * @param message of the latest
 * @param since when the first one that counts against {@link #MAX_RETRY_TIME} happened
 * @param permanent whether its volume or job has failed for good
 */
record Failure(String message, Duration since, Duration retryAt, boolean permanent) {
    static final Duration MAX_RETRY_TIME = Duration.ofMinutes(15);
    private static final Duration MAX_COUNTED_ATTEMPT = Duration.ofMinutes(2);
    private static final long MAX_DELAY_SECONDS = 30;
    private static final int MAX_MESSAGE_LENGTH = 800;

    /** A retry that ran for long has made progress, so only its first minutes count. */
    Failure withAttemptOf(Duration length) {
        Duration excess = length.minus(MAX_COUNTED_ATTEMPT);
        return excess.isPositive() ? new Failure(message, since.plus(excess), retryAt, permanent) : this;
    }

    static Failure after(@Nullable Failure previous, Exception cause, Duration now) {
        Retry retry = cause instanceof VolumeException known ? known.retry() : Retry.NEVER;
        String message = cause instanceof VolumeException ? String.valueOf(cause.getMessage()) : cause.toString();
        Duration since = previous == null || retry == Retry.ALWAYS ? now : previous.since();
        Duration failing = now.minus(since);
        long delay = retry == Retry.LIMITED ? Math.clamp(failing.toSeconds() / 2, 1, MAX_DELAY_SECONDS) : 5;
        return new Failure(
                message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)),
                since,
                now.plusSeconds(delay),
                retry == Retry.NEVER || failing.compareTo(MAX_RETRY_TIME) >= 0);
    }
}
