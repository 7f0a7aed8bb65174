package io.gantry.control.services.cloudwatch.store;

import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.Statistics;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Statistics to add to a metric at one time. */
public record Sample(MetricId id, StandardUnit unit, long atMillis, Statistics statistics) {
    public static final int RESOLUTION_MILLIS = 5000;

    public Sample roundedDown(int resolutionMillis) {
        return new Sample(id, unit, atMillis - Math.floorMod(atMillis, resolutionMillis), statistics);
    }
}
