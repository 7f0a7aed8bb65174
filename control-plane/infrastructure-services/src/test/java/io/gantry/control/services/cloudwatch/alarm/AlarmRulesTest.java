package io.gantry.control.services.cloudwatch.alarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmQuery;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRule;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import io.gantry.control.services.cloudwatch.alarm.core.Evaluator;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;

class AlarmRulesTest {
    /** The two tables of AWS's guide to missing data; X breaches, and the newest datapoint is last. */
    @ParameterizedTest
    @CsvSource({
        "3,0-X-X,OK OK OK OK",
        "3,0----,OK OK OK OK",
        "3,-----,INSUFFICIENT_DATA keep ALARM OK",
        "3,0XX-X,ALARM ALARM ALARM ALARM",
        "3,--X--,ALARM keep ALARM OK",
        "3,----X,keep keep ALARM OK",
        "2,0-X-X,ALARM ALARM ALARM ALARM",
        "2,00X0X,ALARM ALARM ALARM ALARM",
        "2,0-X--,OK OK ALARM OK",
        "2,----0,OK OK ALARM OK",
        "2,---X-,ALARM keep ALARM OK"
    })
    void missingDataIsTreatedAsDocumented(int needed, String points, String expected) {
        List<AlarmQuery.Sample> samples = IntStream.rangeClosed(1, 5)
                .filter(age -> points.charAt(5 - age) != '-')
                .mapToObj(age -> new AlarmQuery.Sample(Instant.EPOCH, age, points.charAt(5 - age) == 'X' ? 2 : 1))
                .toList();
        assertThat(Stream.of("missing", "ignore", "breaching", "notBreaching")
                        .map(treatment -> MetricAlarm.builder()
                                .period(60)
                                .statistic("Sum")
                                .evaluationPeriods(3)
                                .datapointsToAlarm(needed)
                                .threshold(1.0)
                                .comparisonOperator("GreaterThanThreshold")
                                .treatMissingData(treatment)
                                .build())
                        .map(alarm -> Evaluator.evaluate(alarm, samples))
                        .map(result -> result == null ? "keep" : result.state().name()))
                .containsExactly(expected.split(" ", -1));
    }

    private record Rule(String text, boolean value) {}

    private static Rule rule(Random random, int depth) {
        if (depth == 0) {
            return List.of(
                            new Rule("ALARM(on)", true),
                            new Rule("OK( \"on\" )", false),
                            new Rule("INSUFFICIENT_DATA(\"a (b)\")", false),
                            new Rule("TRUE", true),
                            new Rule("FALSE", false),
                            new Rule("ALARM(arn:aws:cloudwatch:us-east-1:123456789012:alarm:on)", true),
                            new Rule("AT_LEAST(2, ALARM, (on, off))", false),
                            new Rule("AT_LEAST(50%, NOT OK, (on, off))", true))
                    .get(random.nextInt(8));
        }
        Rule a = rule(random, depth - 1);
        Rule b = rule(random, random.nextInt(depth));
        Rule c = rule(random, 0);
        return random.nextBoolean()
                ? new Rule("(%s OR %s AND %s)".formatted(a.text, b.text, c.text), a.value || (b.value && c.value))
                : new Rule("(NOT %s\r\n\tAND %s)".formatted(a.text, b.text), !a.value && b.value);
    }

    @Test
    @Fuzzing
    void randomRulesHaveTheirValueAndTruncatedOnesAreRejected() {
        var random = new Random(1);
        for (int round = 0; round < Fuzzer.rounds(500); round++) {
            Rule rule = rule(random, 1 + random.nextInt(4));
            assertThat(AlarmRule.parse(rule.text)
                            .condition()
                            .test(name -> name.equals("on") ? AlarmState.ALARM : AlarmState.OK))
                    .as(rule.text)
                    .isEqualTo(rule.value);
            String truncated = rule.text.substring(0, random.nextInt(rule.text.length()));
            assertThatThrownBy(() -> AlarmRule.parse(truncated))
                    .as(truncated)
                    .hasMessageStartingWith("Error in AlarmRule");
        }
        assertThatThrownBy(() -> AlarmRule.parse("(".repeat(10_000))).hasMessageContaining("nested");
    }

    @Test
    void aResultThatLacksStoredSamplesIsMissingData() {
        var query = new AlarmQuery(List.of(), 60, 3);
        var result = MetricDataResult.builder().timestamps(Instant.EPOCH).values(7.0);
        Instant end = Instant.ofEpochSecond(60);
        assertThat(query.samples(result.statusCode("Complete").build(), end))
                .containsExactly(new AlarmQuery.Sample(Instant.EPOCH, 1, 7));
        assertThat(query.samples(result.statusCode("InternalError").build(), end))
                .isEmpty();
    }
}
