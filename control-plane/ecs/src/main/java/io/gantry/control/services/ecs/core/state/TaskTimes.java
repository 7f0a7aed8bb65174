package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Rewind;

/** The lifecycle timestamps of a task, in milliseconds since the epoch; 0 for not yet. */
public record TaskTimes(
        long createdAt,
        long connectivityAt,
        long pullStartedAt,
        long pullStoppedAt,
        long startedAt,
        long stoppingAt,
        long executionStoppedAt,
        long stoppedAt) {

    public static TaskTimes created(long nowMillis) {
        return new TaskTimes(nowMillis, nowMillis, 0, 0, 0, 0, 0, 0);
    }

    public TaskTimes stopping(long nowMillis) {
        return ending(nowMillis, executionStoppedAt, stoppedAt);
    }

    /** Its agent has reported the end; of a task that has run, at the latest now. */
    public TaskTimes stopped(long nowMillis) {
        long executed = executionStoppedAt == 0 && startedAt != 0 ? nowMillis : executionStoppedAt;
        return ended(executed, nowMillis);
    }

    /** It counts as stopped, but nobody has seen when its containers did. */
    public TaskTimes givenUp(long nowMillis) {
        return ended(executionStoppedAt, nowMillis);
    }

    /** The creation keeps its time, which selects the key of the task's credentials. */
    TaskTimes rewound(Rewind rewind) {
        return new TaskTimes(
                createdAt,
                connectivityAt,
                rewind.shift(pullStartedAt),
                rewind.shift(pullStoppedAt),
                rewind.shift(startedAt),
                rewind.shift(stoppingAt),
                rewind.shift(executionStoppedAt),
                rewind.shift(stoppedAt));
    }

    private TaskTimes ended(long executed, long nowMillis) {
        return ending(nowMillis, executed, stoppedAt == 0 ? nowMillis : stoppedAt);
    }

    private TaskTimes ending(long nowMillis, long executed, long stopped) {
        return new TaskTimes(
                createdAt,
                connectivityAt,
                pullStartedAt,
                pullStoppedAt,
                startedAt,
                stoppingAt == 0 ? nowMillis : stoppingAt,
                executed,
                stopped);
    }
}
