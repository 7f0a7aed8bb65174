package io.gantry.control.aws.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ScheduleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cron(0/15 * * * ? *)       | UTC                 | 2026-01-01T10:15:00Z | 2026-01-01T10:30:00Z
            cron(0 18 ? * MON-FRI *)   | UTC                 | 2026-01-02T18:00:00Z | 2026-01-05T18:00:00Z
            cron(0 0 ? * fri-mon *)    | UTC                 | 2026-01-05T00:00:00Z | 2026-01-09T00:00:00Z
            cron(0 20-2 * * ? *)       | UTC                 | 2026-01-01T02:00:00Z | 2026-01-01T20:00:00Z
            cron(0 0 L * ? *)          | UTC                 | 2028-02-01T00:00:00Z | 2028-02-29T00:00:00Z
            cron(0 0 LW * ? *)         | UTC                 | 2026-05-01T00:00:00Z | 2026-05-29T00:00:00Z
            cron(0 0 1W * ? *)         | UTC                 | 2026-07-15T00:00:00Z | 2026-08-03T00:00:00Z
            cron(0 0 ? * 6L *)         | UTC                 | 2026-01-01T00:00:00Z | 2026-01-30T00:00:00Z
            cron(0 0 ? * 3#2 *)        | UTC                 | 2026-01-01T00:00:00Z | 2026-01-13T00:00:00Z
            cron(0 0 30 FEB ? *)       | UTC                 | 2026-01-01T00:00:00Z |
            cron(0 0 1 1 ? 2025)       | UTC                 | 2026-01-01T00:00:00Z |
            cron(30 2 * * ? *)         | America/Los_Angeles | 2026-03-07T10:30:00Z | 2026-03-09T09:30:00Z
            cron(30 1 * * ? *)         | America/Los_Angeles | 2026-11-01T00:00:00Z | 2026-11-01T08:30:00Z
            cron(30 1 * * ? *)         | America/Los_Angeles | 2026-11-01T08:30:00Z | 2026-11-02T09:30:00Z
            at(2026-07-01T12:00:00)    | Europe/Berlin       | 2026-01-01T00:00:00Z | 2026-07-01T10:00:00Z
            at(2026-07-01T12:00:00)    | Europe/Berlin       | 2026-07-01T10:00:00Z |
            rate(1 day)                | America/Los_Angeles | 2026-03-08T00:00:00Z | 2026-03-09T00:00:00Z
            """)
    void findsTheNextOccurrence(String expression, String zone, Instant after, Instant expected) {
        assertThat(Schedule.parse(expression, zone).next(after.toEpochMilli(), 0))
                .isEqualTo(expected == null ? OptionalLong.empty() : OptionalLong.of(expected.toEpochMilli()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "rate(0 minutes)",
                "rate(5 seconds)",
                "cron(* * * * *)",
                "cron(* * * * * *)",
                "cron(60 * * * ? *)",
                "cron(0/0 * * * ? *)",
                "cron(0 0 ? * 0 *)",
                "cron(0 0 ? * 1#6 *)",
                "cron(X 0 * * ? *)",
                "at(2026-02-30T00:00:00)"
            })
    void rejects(String expression) {
        assertThatIllegalArgumentException().isThrownBy(() -> Schedule.parse(expression, null));
    }

    @Test
    @Fuzzing
    void agreesWithAScanOfAllMinutes() {
        var random = new Random(1);
        for (int round = 0; round < Fuzzer.rounds(200); round++) {
            int step = 1 + random.nextInt(59);
            int hour = 4 + random.nextInt(20);
            DayOfWeek day = DayOfWeek.of(1 + random.nextInt(7));
            ZoneId zone = ZoneId.of(
                    List.of("UTC", "Europe/Berlin", "Australia/Lord_Howe").get(random.nextInt(3)));
            ZonedDateTime after = Instant.ofEpochSecond(60L * random.nextInt(29_000_000, 31_000_000))
                    .atZone(zone);
            ZonedDateTime expected = after.plusMinutes(1);
            while (expected.getMinute() % step != 0 || expected.getHour() != hour || expected.getDayOfWeek() != day) {
                expected = expected.plusMinutes(1);
            }
            String expression = "cron(*/%d %d ? * %.3s *)".formatted(step, hour, day);
            assertThat(Schedule.parse(expression, zone.getId()).next(after.toEpochSecond() * 1000, 0))
                    .as("%s after %s", expression, after)
                    .hasValue(expected.toEpochSecond() * 1000);
        }
    }

    @Test
    @Fuzzing
    void aMutatedExpressionIsRejectedOrAdvances() {
        var random = new Random(2);
        String alphabet = "0123456789*?/-,#LW ()T:";
        List<String> samples = List.of(
                "cron(0/5 1-3 L * ? 2030)", "cron(0 0 ? JAN 2#1 *)", "rate(15 hours)", "at(2030-01-01T00:00:00)");
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            var text = new StringBuilder(samples.get(round % samples.size()));
            int at = random.nextInt(text.length());
            text.replace(
                    at, at + random.nextInt(2), String.valueOf(alphabet.charAt(random.nextInt(alphabet.length()))));
            Schedule schedule;
            try {
                schedule = Schedule.parse(text.toString(), null);
            } catch (IllegalArgumentException e) {
                assertThat(e).as(text.toString()).isExactlyInstanceOf(IllegalArgumentException.class);
                continue;
            }
            assertThat(schedule.next(1_800_000_000_000L, 0).orElse(Long.MAX_VALUE))
                    .isGreaterThan(1_800_000_000_000L);
        }
    }
}
