package io.gantry.control.aws.schedule;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parsed {@code rate(…)}, {@code cron(…)} or {@code at(…)} expression. Times are epoch milliseconds. */
public sealed interface Schedule permits Schedule.Rate, Schedule.At, Cron {
    /**
     * The first occurrence later than {@code after}, if there is one.
     *
     * @param origin the first occurrence of a rate; other schedules ignore it
     */
    OptionalLong next(long after, long origin);

    /** A stored occurrence, or the first after a time if that is earlier. 0, which stands for none, stays. */
    default long earliest(long stored, long after) {
        return Math.min(stored, next(after, after).orElse(stored));
    }

    /**
     * Parses an expression.
     *
     * @param timeZone an IANA name; null for UTC
     * @throws IllegalArgumentException with a message that names the cause
     */
    static Schedule parse(String expression, @Nullable String timeZone) {
        ZoneId zone;
        try {
            zone = timeZone == null || timeZone.isEmpty() ? ZoneOffset.UTC : ZoneId.of(timeZone);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("Invalid time zone " + timeZone + ".", e);
        }
        String text = expression.strip();
        int open = text.indexOf('(');
        String kind = open > 0 && text.endsWith(")") ? text.substring(0, open) : "";
        return switch (kind) {
            case "rate" -> Rate.of(body(text, open));
            case "cron" -> Cron.of(body(text, open), zone);
            case "at" -> At.of(body(text, open), zone);
            default -> throw new IllegalArgumentException("Expected rate(...), cron(...) or at(...).");
        };
    }

    private static String body(String text, int open) {
        return text.substring(open + 1, text.length() - 1).strip();
    }

    /** Occurs at the origin and once in each period after it. A day is 24 hours. */
    record Rate(Duration period) implements Schedule {
        private static final Pattern FORM = Pattern.compile("([0-9]{1,9}) +(minute|hour|day)s?");

        private static Rate of(String body) {
            Matcher parts = FORM.matcher(body);
            long value = parts.matches() ? Long.parseLong(parts.group(1)) : 0;
            if (value == 0) {
                throw new IllegalArgumentException("A rate is a positive whole number and minutes, hours or days.");
            }
            return new Rate(
                    switch (parts.group(2)) {
                        case "minute" -> Duration.ofMinutes(value);
                        case "hour" -> Duration.ofHours(value);
                        default -> Duration.ofDays(value);
                    });
        }

        @Override
        public OptionalLong next(long after, long origin) {
            long millis = period.toMillis();
            return OptionalLong.of(after < origin ? origin : origin + ((after - origin) / millis + 1) * millis);
        }
    }

    /** Occurs once. */
    record At(long time) implements Schedule {
        private static At of(String body, ZoneId zone) {
            try {
                return new At(LocalDateTime.parse(body).atZone(zone).toInstant().toEpochMilli());
            } catch (DateTimeParseException | ArithmeticException e) {
                throw new IllegalArgumentException("Expected at(yyyy-mm-ddThh:mm:ss).", e);
            }
        }

        @Override
        public OptionalLong next(long after, long origin) {
            return time > after ? OptionalLong.of(time) : OptionalLong.empty();
        }
    }
}
