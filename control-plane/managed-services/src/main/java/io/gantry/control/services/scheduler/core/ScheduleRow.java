package io.gantry.control.services.scheduler.core;

import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.state.Rewind;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.scheduler.model.FlexibleTimeWindow;
import software.amazon.awssdk.services.scheduler.model.FlexibleTimeWindowMode;
import software.amazon.awssdk.services.scheduler.model.GetScheduleResponse;
import software.amazon.awssdk.services.scheduler.model.ScheduleState;

/**
 * A schedule.
 *
 * @param configuredBy the principal who wrote it last; null for the account's own key
 * @param nextMillis its next occurrence; 0 for none
 * @param delayMillis how far into its flexible window that occurrence fires
 * @param encryptedInput if set, it holds the target's input
 */
public record ScheduleRow(
        GetScheduleResponse spec,
        @Nullable String configuredBy,
        long nextMillis,
        long delayMillis,
        @Nullable String encryptedInput)
        implements Rewind.Row<ScheduleRow> {
    /** An occurrence this recent still fires when its schedule is created. */
    public static final long GRACE_MILLIS = 60_000;

    public long dueAtMillis() {
        return nextMillis == 0 ? 0 : nextMillis + delayMillis;
    }

    /**
     * The row with its first occurrence. A rate begins at the start date, or now.
     *
     * @param jitter from 0 to 1
     */
    public ScheduleRow started(long nowMillis, double jitter) {
        long origin = spec.startDate() == null ? nowMillis : spec.startDate().toEpochMilli();
        return withNext(
                schedule() instanceof Schedule.At ? nowMillis - GRACE_MILLIS : Math.max(nowMillis, origin) - 1,
                origin,
                jitter);
    }

    /** The row after an occurrence has fired. Others whose windows have ended are skipped. */
    public ScheduleRow advanced(long nowMillis, double jitter) {
        return withNext(Math.max(nextMillis, nowMillis - windowMillis()), nextMillis, jitter);
    }

    @Override
    public ScheduleRow rewound(Rewind rewind) {
        long after = Math.max(
                rewind.toMillis(),
                spec.startDate() == null ? 0 : spec.startDate().toEpochMilli());
        return new ScheduleRow(spec, configuredBy, schedule().earliest(nextMillis, after), delayMillis, encryptedInput);
    }

    public ScheduleRow withInput(@Nullable String input, @Nullable String encrypted) {
        return new ScheduleRow(
                spec.toBuilder()
                        .target(spec.target().toBuilder().input(input).build())
                        .build(),
                configuredBy,
                nextMillis,
                delayMillis,
                encrypted);
    }

    private ScheduleRow withNext(long after, long origin, double jitter) {
        Schedule schedule = schedule();
        long next = schedule.next(after, origin).orElse(0);
        boolean ended = !(schedule instanceof Schedule.At)
                && spec.endDate() != null
                && next > spec.endDate().toEpochMilli();
        return new ScheduleRow(
                spec,
                configuredBy,
                ended || spec.state() == ScheduleState.DISABLED ? 0 : next,
                (long) (jitter * windowMillis()),
                encryptedInput);
    }

    private Schedule schedule() {
        return Schedule.parse(spec.scheduleExpression(), spec.scheduleExpressionTimezone());
    }

    private long windowMillis() {
        FlexibleTimeWindow window = spec.flexibleTimeWindow();
        return window.mode() == FlexibleTimeWindowMode.FLEXIBLE ? window.maximumWindowInMinutes() * 60_000L : 0;
    }
}
