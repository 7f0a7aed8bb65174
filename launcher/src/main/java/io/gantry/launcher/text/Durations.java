package io.gantry.launcher.text;

import io.gantry.common.config.Amount;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Durations in options. */
public final class Durations {
    private Durations() {}

    /** Reads 500ms, 10s, 5m, 2h; also with a sign. */
    public static final class Span implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            boolean isNegative = text.startsWith("-");
            boolean isSigned = isNegative || text.startsWith("+");
            Duration amount = Amount.duration(isSigned ? text.substring(1) : text);
            if (amount == null) {
                throw new TypeConversionException("'%s' is not a duration like 500ms, 10s, 5m or 2h".formatted(text));
            }
            return isNegative ? amount.negated() : amount;
        }
    }

    public static Duration inRange(String option, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new Failure("%s must be from %s to %s.".formatted(option, Times.text(min), Times.text(max)));
        }
        return value;
    }

    /** {@code 3 s}, {@code 10 min}, and {@code 1500 ms} of what is no number of seconds. */
    public static String span(Duration duration) {
        if (duration.toMillisPart() != 0) {
            return duration.toMillis() + " ms";
        }
        long seconds = duration.toSeconds();
        return seconds % 60 == 0 && seconds > 0 ? seconds / 60 + " min" : seconds + " s";
    }
}
