package io.gantry.control.services.sqs.core;

import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of a dead-letter queue back. Its id is the queue's name, its start and a random part.
 *
 * @param sourceEngineName changes if the queue is purged or created again, which ends the task
 * @param destinationArn null for the queue that each message came from
 * @param below the sequence number from which on messages arrived after its start
 */
public record MoveTask(
        String sourceEngineName,
        @Nullable String destinationArn,
        @Nullable Integer maxPerSecond,
        long below,
        long toMove,
        long moved,
        Status status,
        @Nullable String failure) {
    /** As the API names it. */
    public enum Status {
        RUNNING,
        CANCELLING,
        CANCELLED,
        COMPLETED,
        FAILED
    }

    public static String sourceName(String id) {
        return id.substring(0, Math.max(0, id.indexOf('/')));
    }

    public boolean isActive() {
        return status == Status.RUNNING || status == Status.CANCELLING;
    }

    public MoveTask advanced(long number, Status next, @Nullable String cause) {
        return new MoveTask(sourceEngineName, destinationArn, maxPerSecond, below, toMove, moved + number, next, cause);
    }
}
