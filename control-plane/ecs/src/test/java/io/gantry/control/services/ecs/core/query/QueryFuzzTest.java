package io.gantry.control.services.ecs.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.state.Worker;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

@Fuzzing
class QueryFuzzTest {
    private static final List<String> QUERIES = List.of(
            "attribute:a =~ 't2\\.(x|[a-c]{1,3})+' and not(attribute:b in [7, '8 9', \"it's\"])",
            "agentVersion >= 1.75.0-rc1 || registeredAt < 2018-06-18T22:28:28+02:00",
            "!(task:group == service:web) && runningTasksCount <= 12 or agentConnected != true",
            "attribute:b > 6.1 and attribute:c !exists and ec2InstanceId !~ i-[0-9a-f]*",
            "registeredAt >= 2018-06-18");
    private static final List<String> PATTERN_PARTS = List.of(
            "a", "A", "b", "[Aa]", "[a-b]", "[^a]", "[\\S]", "[^\\s1]", "[]a]", "[a-]", ".", "\\s", "\\S", "\\W", "\\d",
            "\\n", "\\.", "\\😀", "]", "}", "|", "|", "(a|A)", "(?:|b)", "(", ")", "*", "+", "?", "{02}", "{0}", "{1,}",
            "{0,2}");
    private static final List<String> TEXT_PARTS = List.of("a", "a", "A", "A", "b", "1", "\n", "\u000b", "]", "😀");

    private final Fuzzer fuzzer = new Fuzzer();
    private final AtomicInteger accepted = new AtomicInteger();

    @Test
    void anyTextIsRejectedWithAPositionOrMeansTheSameWhenPrinted() {
        var fixture = new CoreFixture(1);
        Worker worker = fixture.machine(fixture.worker(1024, 1024, Map.of("a", "t2.x", "b", "7")));
        fuzzer.run(_ -> fuzzer.mutate(fuzzer.pick(QUERIES).getBytes(StandardCharsets.UTF_8)), input -> {
            String text = new String(input, StandardCharsets.UTF_8);
            Query query;
            try {
                query = Query.parse(text);
            } catch (QueryException rejected) {
                assertThat(rejected.position()).isBetween(1, text.length() + 1);
                return;
            }
            accepted.incrementAndGet();
            assertThat(Query.parse(query.toString()).matches(worker)).isEqualTo(query.matches(worker));
        });
        assertThat(accepted.get()).isBetween(1, Fuzzer.ROUNDS - 1);
    }

    @Test
    void anAcceptedPatternMatchesWhatJavaMatches() {
        fuzzer.run(_ -> join(PATTERN_PARTS, 8).getBytes(StandardCharsets.UTF_8), input -> {
            String pattern = new String(input, StandardCharsets.UTF_8);
            Regex regex;
            try {
                regex = Regex.of(pattern);
            } catch (IllegalArgumentException rejected) {
                assertThat(rejected).hasMessageStartingWith("The pattern ");
                return;
            }
            accepted.incrementAndGet();
            Pattern java = Pattern.compile(pattern, Pattern.DOTALL);
            for (int i = 0; i < 20; i++) {
                String text = join(TEXT_PARTS, 4);
                assertThat(regex.matches(text))
                        .as("'%s' on '%s'", pattern, text)
                        .isEqualTo(java.matcher(text).matches());
            }
        });
        assertThat(accepted.get()).isBetween(1, Fuzzer.ROUNDS - 1);
    }

    private String join(List<String> parts, int bound) {
        var text = new StringBuilder();
        for (int i = fuzzer.random().nextInt(bound); i > 0; i--) {
            text.append(fuzzer.pick(parts));
        }
        return text.toString();
    }
}
