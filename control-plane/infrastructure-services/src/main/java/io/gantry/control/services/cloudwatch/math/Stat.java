package io.gantry.control.services.cloudwatch.math;

import io.gantry.control.aws.metric.Histogram;
import io.gantry.control.aws.metric.Statistics;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A statistic such as {@code Average}, {@code p99} or {@code TM(10%:90%)}.
 *
 * @param function returns NaN if the samples have no such statistic
 */
public record Stat(boolean needsDistribution, ToDoubleFunction<Statistics> function) {
    private static final String NUMBER = "\\d{1,20}(?:\\.\\d{0,10})?";
    private static final Pattern SHORT = Pattern.compile("(?i)(p|tm|wm|tc|ts)(" + NUMBER + ")");
    private static final Pattern RANGE =
            Pattern.compile("(TM|WM|TC|TS|PR)\\((?:(" + NUMBER + ")(%?))?:(?:(" + NUMBER + ")(%?))?\\)");

    /** Null if the name is not that of a statistic. */
    public static @Nullable Stat parse(String name) {
        return switch (name) {
            case "SampleCount" -> new Stat(false, Statistics::count);
            case "Sum" -> new Stat(false, Statistics::sum);
            case "Minimum" -> new Stat(false, Statistics::min);
            case "Maximum" -> new Stat(false, Statistics::max);
            case "Average" -> new Stat(false, samples -> samples.sum() / samples.count());
            case "IQM" -> trimmed("TM", 25, 75, true);
            default -> extended(name);
        };
    }

    private static @Nullable Stat extended(String name) {
        Matcher match = SHORT.matcher(name);
        if (match.matches()) {
            String kind = match.group(1).toUpperCase(Locale.ROOT);
            double percent = Double.parseDouble(match.group(2));
            return kind.equals("P") && percent <= 100
                    ? new Stat(true, samples -> percentile(samples, percent))
                    : trimmed(kind, 0, percent, true);
        }
        match = RANGE.matcher(name);
        if (!match.matches()) {
            return null;
        }
        boolean relative = name.contains("%");
        if (relative && ("".equals(match.group(3)) || "".equals(match.group(5)) || name.startsWith("PR"))) {
            return null;
        }
        double low = match.group(2) == null ? (relative ? 0 : -1) : Double.parseDouble(match.group(2));
        double high = match.group(4) == null ? (relative ? 100 : Double.MAX_VALUE) : Double.parseDouble(match.group(4));
        return trimmed(match.group(1), low, high, relative);
    }

    private static @Nullable Stat trimmed(String kind, double low, double high, boolean relative) {
        return low >= high || (relative && high > 100)
                ? null
                : new Stat(true, samples -> trim(samples, kind, low, high, relative));
    }

    private static double percentile(Statistics samples, double percent) {
        Histogram histogram = samples.distribution();
        if (histogram == null) {
            return Double.NaN;
        }
        double rank = samples.count() * percent / 100;
        double seen = 0;
        for (int i = 0; i < histogram.size() && percent < 100; i++) {
            seen += histogram.count(i);
            if (seen >= rank) {
                return percent == 0 ? samples.min() : Math.clamp(histogram.value(i), samples.min(), samples.max());
            }
        }
        return samples.max();
    }

    /** The bounds are percentages of the samples if {@code relative}, else values. */
    private static double trim(Statistics samples, String kind, double low, double high, boolean relative) {
        Histogram histogram = samples.distribution();
        if (histogram == null) {
            return Double.NaN;
        }
        double total = samples.count();
        double lowValue = relative ? percentile(samples, low) : low;
        double highValue = relative ? percentile(samples, high) : high;
        double seen = 0;
        double count = 0;
        double sum = 0;
        double winsorized = 0;
        for (int i = 0; i < histogram.size(); i++) {
            double value = Math.clamp(histogram.value(i), samples.min(), samples.max());
            double next = seen + histogram.count(i);
            double kept = relative
                    ? Math.max(0, Math.min(next, total * high / 100) - Math.max(seen, total * low / 100))
                    : value > low && value <= high ? histogram.count(i) : 0;
            count += kept;
            sum += kept * value;
            winsorized += histogram.count(i) * Math.clamp(value, lowValue, highValue);
            seen = next;
        }
        return switch (kind) {
            case "TM" -> sum / count;
            case "WM" -> winsorized / total;
            case "TC" -> count;
            case "TS" -> sum;
            default -> 100 * count / total;
        };
    }
}
