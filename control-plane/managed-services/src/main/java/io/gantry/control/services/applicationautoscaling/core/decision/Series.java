package io.gantry.control.services.applicationautoscaling.core.decision;

import java.util.List;

/**
 * The recent datapoints of a metric, oldest first.
 *
 * @param lagMillis how much older than its period the measurement behind a point can be
 * @param maxGapMillis a longer time without a point counts as missing data
 */
public record Series(List<Series.Point> points, long periodMillis, long lagMillis, long maxGapMillis) {
    /** The value of the period that starts at a time. */
    public record Point(long startMillis, double value) {}

    /** The points that end after a time. */
    List<Point> since(long millis) {
        return points.stream().filter(point -> end(point) > millis).toList();
    }

    /** Whether no data is missing between two times. */
    boolean covers(long fromMillis, long toMillis) {
        if (points.isEmpty() || points.getFirst().startMillis() > fromMillis) {
            return false;
        }
        long covered = fromMillis;
        for (Point point : since(fromMillis)) {
            if (point.startMillis() - covered > maxGapMillis) {
                return false;
            }
            covered = end(point);
        }
        return covered > fromMillis && toMillis - covered <= maxGapMillis;
    }

    long end(Point point) {
        return point.startMillis() + periodMillis;
    }
}
