package io.gantry.control.services.applicationautoscaling.core.decision;

import io.gantry.control.services.autoscaling.core.Steps;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.stream.LongStream;

/**
 * Predicts an hour as the mean of the same hour in the last two weeks or, without those, on the last days.
 *
 * @param history values by the number of their hour since the epoch
 */
public record SeasonalForecast(Map<Long, Double> history) {
    public static final int HISTORY_DAYS = 14;
    public static final int FORECAST_HOURS = 48;
    private static final int DAY = 24;

    /** Empty with less than a day of history, or none for this hour of the day. */
    public OptionalDouble at(long hour) {
        if (history.size() < DAY) {
            return OptionalDouble.empty();
        }
        OptionalDouble weekly = mean(hour, 7 * DAY);
        return weekly.isPresent() ? weekly : mean(hour, DAY);
    }

    private OptionalDouble mean(long hour, int season) {
        return LongStream.rangeClosed(1, HISTORY_DAYS * DAY / season)
                .map(back -> hour - back * season)
                .filter(history::containsKey)
                .mapToDouble(earlier -> history.getOrDefault(earlier, 0.0))
                .average();
    }

    /** The forecast of a number of tasks, rounded up; empty without a forecast. */
    public OptionalInt tasksAt(long hour) {
        return at(hour).stream().mapToInt(Steps::ceil).findFirst();
    }
}
