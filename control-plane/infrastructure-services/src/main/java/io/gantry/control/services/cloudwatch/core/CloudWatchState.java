package io.gantry.control.services.cloudwatch.core;

import io.gantry.control.kernel.state.Schema;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;

/** Declares the state of CloudWatch. */
public final class CloudWatchState {
    private CloudWatchState() {}

    public static void declare(Schema.Builder schema) {
        Dashboard.TYPE.declare(schema);
        MetricSegments.declare(schema);
        Alarms.declare(schema);
    }
}
