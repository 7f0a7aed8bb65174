package io.gantry.common.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Numbers with a unit, as people write them. */
public final class Amount {
    private static final Pattern FORM = Pattern.compile("([0-9]{1,15}(?:\\.[0-9]{1,9})?)\\s*([a-z]*)\\s*");

    /** A thousand years, so that adding a duration to a time cannot overflow. */
    private static final Duration MAX_DURATION = Duration.ofDays(365_000);

    private Amount() {}

    /** Null unless it is one like 500ms, 10s, 1h30m, 1.5h, 1d or PT1.5S. */
    public static @Nullable Duration duration(String text) {
        Duration parsed = text.regionMatches(true, 0, "P", 0, 1) ? iso(text) : sum(text);
        return parsed == null || parsed.isNegative() || parsed.compareTo(MAX_DURATION) > 0 ? null : parsed;
    }

    private static @Nullable Duration iso(String text) {
        try {
            return Duration.parse(text);
        } catch (DateTimeParseException malformed) {
            return null;
        }
    }

    private static @Nullable Duration sum(String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        Matcher part = FORM.matcher(text.toLowerCase(Locale.ROOT));
        BigDecimal millis = BigDecimal.ZERO;
        do {
            if (!part.lookingAt() || unitMillis(part.group(2)) == 0) {
                return null;
            }
            millis = millis.add(times(part, unitMillis(part.group(2))));
            part.region(part.end(), part.regionEnd());
        } while (part.regionStart() < part.regionEnd());
        return fitsLong(millis) ? Duration.ofMillis(millis.longValue()) : null;
    }

    private static long unitMillis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s", "sec", "second", "seconds" -> 1_000;
            case "m", "min", "minute", "minutes" -> 60_000;
            case "h", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            default -> 0;
        };
    }

    /** Bytes; null unless it is a size like 1048576, 512k, 64Mi or 1.5GiB, in powers of 1,024. */
    static @Nullable Long bytes(String text) {
        Matcher amount = FORM.matcher(text.toLowerCase(Locale.ROOT));
        if (!amount.matches()) {
            return null;
        }
        int shift = switch (amount.group(2)) {
            case "", "b" -> amount.group(1).contains(".") ? -1 : 0;
            case "k", "kb", "ki", "kib" -> 10;
            case "m", "mb", "mi", "mib" -> 20;
            case "g", "gb", "gi", "gib" -> 30;
            case "t", "tb", "ti", "tib" -> 40;
            default -> -1;
        };
        if (shift < 0) {
            return null;
        }
        BigDecimal bytes = times(amount, 1L << shift);
        return fitsLong(bytes) ? bytes.longValue() : null;
    }

    private static BigDecimal times(Matcher amount, long unit) {
        return new BigDecimal(amount.group(1)).multiply(BigDecimal.valueOf(unit));
    }

    private static boolean fitsLong(BigDecimal number) {
        return number.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) <= 0;
    }
}
