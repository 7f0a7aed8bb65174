package io.gantry.control.aws.schedule;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * AWS's cron: minutes, hours, day of month, month, day of week (1 is Sunday) and year. A local time that daylight
 * saving skips does not occur; one that it repeats occurs once, the first time.
 */
public final class Cron implements Schedule {
    private static final int MAX_YEAR = 2199;
    private static final Pattern ITEM = Pattern.compile("(?:\\*|(\\w+)(?:-(\\w+))?)(?:/([0-9]{1,4}))?");
    private static final Field MINUTE = new Field("minutes", 0, 59, List.of());
    private static final Field HOUR = new Field("hours", 0, 23, List.of());
    private static final Field DAY = new Field("day-of-month", 1, 31, List.of());
    private static final Field MONTH = new Field(
            "month",
            1,
            12,
            List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"));
    private static final Field WEEKDAY =
            new Field("day-of-week", 1, 7, List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"));
    private static final Field YEAR = new Field("year", 1970, MAX_YEAR, List.of());

    private final BitSet minutes;
    private final BitSet hours;
    private final BitSet months;
    private final BitSet years;
    private final Predicate<LocalDate> days;
    private final ZoneId zone;

    private Cron(String[] fields, ZoneId zone) {
        if (fields[2].equals("?") == fields[4].equals("?")) {
            throw new IllegalArgumentException("Exactly one of day-of-month and day-of-week must be '?'.");
        }
        this.minutes = MINUTE.values(fields[0]);
        this.hours = HOUR.values(fields[1]);
        this.months = MONTH.values(fields[3]);
        this.years = YEAR.values(fields[5]);
        this.days = fields[2].equals("?") ? daysOfWeek(fields[4]) : daysOfMonth(fields[2]);
        this.zone = zone;
    }

    static Cron of(String body, ZoneId zone) {
        String[] fields = body.toUpperCase(Locale.ROOT).split("\\s+", -1);
        if (fields.length != 6) {
            throw new IllegalArgumentException(
                    "A cron expression has six fields: minutes, hours, day-of-month, month, day-of-week and year.");
        }
        return new Cron(fields, zone);
    }

    @Override
    public OptionalLong next(long after, long origin) {
        LocalDate day = Instant.ofEpochMilli(after).atZone(zone).toLocalDate();
        while (day.getYear() <= MAX_YEAR) {
            if (!years.get(day.getYear()) || !months.get(day.getMonthValue())) {
                day = day.withDayOfMonth(1).plusMonths(1);
                continue;
            }
            OptionalLong found = days.test(day) ? firstOn(day, after) : OptionalLong.empty();
            if (found.isPresent()) {
                return found;
            }
            day = day.plusDays(1);
        }
        return OptionalLong.empty();
    }

    private OptionalLong firstOn(LocalDate day, long after) {
        for (int hour = hours.nextSetBit(0); hour >= 0; hour = hours.nextSetBit(hour + 1)) {
            for (int minute = minutes.nextSetBit(0); minute >= 0; minute = minutes.nextSetBit(minute + 1)) {
                LocalDateTime local = day.atTime(hour, minute);
                ZonedDateTime zoned = local.atZone(zone);
                long time = zoned.toEpochSecond() * 1000;
                if (time > after && zoned.toLocalDateTime().equals(local)) {
                    return OptionalLong.of(time);
                }
            }
        }
        return OptionalLong.empty();
    }

    private static Predicate<LocalDate> daysOfMonth(String text) {
        if (text.equals("LW")) {
            return day -> isNearestWeekday(day, day.lengthOfMonth());
        }
        if (text.equals("L") || text.startsWith("L-")) {
            int before = text.equals("L") ? 0 : DAY.value(text.substring(2));
            return day -> day.getDayOfMonth() == day.lengthOfMonth() - before;
        }
        if (text.endsWith("W")) {
            int wanted = DAY.value(text.substring(0, text.length() - 1));
            return day -> wanted <= day.lengthOfMonth() && isNearestWeekday(day, wanted);
        }
        BitSet values = DAY.values(text);
        return day -> values.get(day.getDayOfMonth());
    }

    /** The nearest weekday is always in the same month. */
    private static boolean isNearestWeekday(LocalDate day, int wanted) {
        int shift = switch (day.withDayOfMonth(wanted).getDayOfWeek()) {
            case SATURDAY -> wanted == 1 ? 2 : -1;
            case SUNDAY -> wanted == day.lengthOfMonth() ? -2 : 1;
            default -> 0;
        };
        return day.getDayOfMonth() == wanted + shift;
    }

    private static Predicate<LocalDate> daysOfWeek(String text) {
        int hash = text.indexOf('#');
        if (hash >= 0) {
            int wanted = WEEKDAY.value(text.substring(0, hash));
            int week = new Field("week of the month", 1, 5, List.of()).value(text.substring(hash + 1));
            return day -> weekday(day) == wanted && (day.getDayOfMonth() + 6) / 7 == week;
        }
        if (text.length() > 1 && text.endsWith("L")) {
            int wanted = WEEKDAY.value(text.substring(0, text.length() - 1));
            return day -> weekday(day) == wanted && day.getDayOfMonth() + 7 > day.lengthOfMonth();
        }
        BitSet values = WEEKDAY.values(text.equals("L") ? "SAT" : text);
        return day -> values.get(weekday(day));
    }

    private static int weekday(LocalDate day) {
        return day.getDayOfWeek().getValue() % 7 + 1;
    }

    private record Field(String name, int min, int max, List<String> names) {
        /** A range whose end is before its start wraps around, as FRI-MON does. */
        BitSet values(String text) {
            BitSet values = new BitSet();
            for (String item : text.split(",", -1)) {
                Matcher parts = ITEM.matcher(item);
                if (!parts.matches()) {
                    throw invalid(item);
                }
                int first = parts.group(1) == null ? min : value(parts.group(1));
                boolean open = parts.group(1) == null || parts.group(3) != null;
                int last = parts.group(2) != null ? value(parts.group(2)) : open ? max : first;
                int step = parts.group(3) == null ? 1 : Integer.parseInt(parts.group(3));
                if (step == 0) {
                    throw invalid(item);
                }
                int size = max - min + 1;
                for (int i = 0; i <= Math.floorMod(last - first, size); i += step) {
                    values.set(min + (first - min + i) % size);
                }
            }
            return values;
        }

        int value(String text) {
            int value = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : min + names.indexOf(text);
            if (value < min || value > max) {
                throw invalid(text);
            }
            return value;
        }

        private IllegalArgumentException invalid(String text) {
            return new IllegalArgumentException(
                    "Invalid %s '%s': values are %d to %d.".formatted(name, text, min, max));
        }
    }
}
