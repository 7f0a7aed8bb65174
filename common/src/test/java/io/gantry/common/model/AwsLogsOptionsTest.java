package io.gantry.common.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AwsLogsOptionsTest {
    private static AwsLogsOptions parse(String... pairs) {
        Map<String, String> options = new HashMap<>(Map.of("awslogs-group", "/ecs/web", "awslogs-region", "eu-west-1"));
        for (int i = 0; i < pairs.length; i += 2) {
            options.put(pairs[i], pairs[i + 1]);
        }
        return AwsLogsOptions.parse(options);
    }

    @Test
    void namesStreamsAsEcsDoes() {
        String task = "arn:aws:ecs:eu-west-1:123456789012:task/demo/0abc";
        assertThat(parse("awslogs-stream-prefix", "ecs").stream("web", task, "f00"))
                .isEqualTo("ecs/web/0abc");
        assertThat(parse().stream("web", task, "f00")).isEqualTo("f00");
    }

    @Test
    void onlyNonBlockingModeHasABuffer() {
        assertThat(parse().maxBufferBytes()).isNull();
        assertThat(parse("mode", "non-blocking").maxBufferBytes()).isEqualTo(10_485_760);
        assertThat(parse("mode", "non-blocking", "max-buffer-size", "25M").maxBufferBytes())
                .isEqualTo(26_214_400);
        assertThat(parse("mode", "non-blocking", "max-buffer-size", "100").maxBufferBytes())
                .isEqualTo(100);
        assertThat(parse("max-buffer-size", "4MiB").maxBufferBytes()).isEqualTo(4_194_304);
        assertThat(parse("mode", "blocking", "max-buffer-size", "4m").maxBufferBytes())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "\\[%b %d, %Y %H:%M:%S\\];[May 01, 2017 19:00:01] up;[Mai 01, 2017 19:00:01]",
                "%Y-%m-%dT%H:%M:%S%L%z;x 2026-12-31T23:59:59.123+0100;2026-13-31T23:59:59.123+0100",
                "^%A %B %I %p %Z;Wednesday March 09 PM CET; at Wednesday March 09 PM CET"
            })
    void datetimeFormatTakesPrecedence(String format, String start, String continuation) {
        var pattern = parse("awslogs-datetime-format", format, "awslogs-multiline-pattern", ".")
                .eventStart();
        assertThat(pattern.matcher(start).find()).isTrue();
        assertThat(pattern.matcher(continuation).find()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "awslogs-group;my group",
                "awslogs-group;''",
                "awslogs-region;${AWS_REGION}",
                "awslogs-stream-prefix;a:b",
                "awslogs-create-group;yes",
                "awslogs-datetime-format;%Q",
                "awslogs-multiline-pattern;^(?!x)",
                "awslogs-multiline-pattern;((a{999}){999}){999}"
            })
    void namesTheInvalidOption(String name, String value) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(name, value))
                .withMessageStartingWith("option '" + name + "'");
    }

    @Test
    @Fuzzing
    void anyPatternCompilesOrIsRejectedByName() {
        var random = new Random(1);
        String alphabet = "%Ydb\\()[]{}19,*+?^$|.-:Ppé";
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            var text = new StringBuilder();
            random.ints(1 + random.nextInt(12), 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
            String name = round % 2 == 0 ? "awslogs-datetime-format" : "awslogs-multiline-pattern";
            try {
                assertThat(parse(name, text.toString()).eventStart()).isNotNull();
            } catch (IllegalArgumentException rejected) {
                assertThat(rejected).hasMessageStartingWith("option '" + name);
            }
        }
    }

    @Test
    void aLargePatternIsRejectedOnlyInANewDefinition() {
        var options = Map.of("awslogs-group", "g", "awslogs-region", "r", "awslogs-multiline-pattern", "(a{99}){99}");
        assertThat(AwsLogsOptions.parse(options).eventStart()).isNotNull();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AwsLogsOptions.validate(options))
                .withMessageContaining("repetitions");
    }
}
