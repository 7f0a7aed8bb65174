package io.gantry.control.services.applicationautoscaling.core.decision;

import org.jspecify.annotations.Nullable;

/** How much data a target tracking policy needs before it acts. */
public enum Timing {
    /** Out on the mean of two 5-second points; in after one to five minutes. */
    FAST,
    /** Out after 3 and in after 15 one-minute points. */
    AWS;

    /** The tag of a scalable target that overrides the installation's setting. */
    public static final String TAG = "gantry:scaling-timing";

    /** Null unless the text is {@code fast} or {@code aws}. */
    public static @Nullable Timing parse(@Nullable String text) {
        return "fast".equals(text) ? FAST : "aws".equals(text) ? AWS : null;
    }

    /** For how long a metric must be low before a scale-in. */
    public long scaleInWindowMillis(int cooldownSeconds) {
        return 1_000L * (this == AWS ? 900 : Math.clamp(cooldownSeconds, 60, 300));
    }
}
