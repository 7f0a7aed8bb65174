package io.gantry.control.services.logs.pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilterPatternTest {
    private static final int ROUNDS = Fuzzer.rounds(2_000);

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            ERROR disk; disk ERROR; ERROR net
            ERROR; an ERRORS; error
            "disk full"; the disk full; full disk
            ?ERROR ?WARN; WARN x; INFO x
            ERROR -retry; ERROR x; ERROR retry
            ?WARN ERROR; ERROR; WARN
            -"GET /health"; GET /; GET /health
            %^[hc]at\\d+%; cat12; a cat12
            { $.level = "error" }; {"level":"error"}; level error
            { $.level = err* }; 12:00 {"level":"error"} end; {"level":"terror"}
            { $.a.b[1] >= 1e2 }; {"a":{"b":[0,100]}}; {"a":{"b":[100,99.5]}}
            { $.a != 1 }; {"a":2}; {"b":2}
            {$.a=1||$.b=1&&$.c=1}; {"a":1}; {"b":1}
            { ($.a = 1 || $.b = 1) && $.c IS TRUE }; {"b":1,"c":true}; {"a":1,"c":false}
            { $.a IS NULL }; {"a":null}; {}
            { $.a NOT EXISTS }; {}; {"a":null}
            { $.list[*].id = %^x% }; {"list":[{"id":"y"},{"id":"xy"}]}; {"list":[{"id":"yx"}]}
            { $.['a.b'] = 1 }; {"a.b":1}; {"a":{"b":1}}
            { $.* = x }; {"k":"x"}; {"k":{"l":"x"}}
            { $.ip = 10.0.* }; {"ip":"10.0.1.2"}; {"ip":"10.1.0.0"}
            [ip, time, request = "GET *", status = 4*, bytes > 9]; ::1 [1 May] "GET /a b" 404 10; ::1 [1 May] "GET /a b" 404 9
            [..., status = 404 || status = 410, bytes]; a b 410 1; a 410 1 2
            [level = ERROR, rest]; ERROR disk is full; ERROR
            [level != ERROR && level != WARN, ...]; INFO; WARN x
            """)
    void matchesTheFirstMessageOnly(String pattern, String matching, String other) {
        assertThat(FilterPattern.parse(pattern)).accepts(matching).rejects(other);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"open",
                "%open",
                "%(a)%",
                "%[%",
                "%a% %b% %c%",
                "?",
                "{ $.a }",
                "{ $.a > x }",
                "{ a = 1 }",
                "{ $.a = 1 } x",
                "[a, b",
                "[a = 1 && b = 2]"
            })
    void syntaxErrorsNameTheirPosition(String pattern) {
        assertThatThrownBy(() -> FilterPattern.parse(pattern))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at character");
    }

    @Test
    @Fuzzing
    void anyTextIsParsedOrRejected() {
        var tokens = List.of(
                "{",
                "}",
                "[",
                "]",
                "$",
                "$.a",
                ".",
                "=",
                "!=",
                ">",
                "(",
                ")",
                "&&",
                "||",
                "\"",
                "%",
                "'",
                "*",
                "...",
                ",",
                " ",
                "1",
                "a",
                "?",
                "-",
                "\\",
                " IS NULL");
        var random = new Random(1);
        int parsed = 0;
        for (int round = 0; round < ROUNDS; round++) {
            Predicate<String> test;
            try {
                test = FilterPattern.parse(List.of("", "{$.a", "[a").get(round % 3)
                        + pick(random, tokens)
                        + List.of("", "}", "]").get(round % 3));
            } catch (IllegalArgumentException rejected) {
                assertThat(rejected).hasMessageStartingWith("Invalid filter pattern");
                continue;
            }
            parsed++;
            var _ = test.test(pick(random, tokens));
            var _ = test.test("{\"a\":[1e999,null,{}]}");
        }
        assertThat(parsed).isGreaterThan(ROUNDS / 10);
    }

    @Test
    @Fuzzing
    void ellipsesAndWildcardsAgreeWithRegularExpressions() {
        var random = new Random(2);
        for (int round = 0; round < ROUNDS; round++) {
            String glob = pick(random, List.of("a", "b", "*"));
            String text = pick(random, List.of("a", "b"));
            boolean expected = text.matches(glob.replace("*", ".*"));
            assertThat(FilterPattern.parse("{ $.k = " + glob + " }").test("{\"k\":\"" + text + "\"}"))
                    .as(glob + " on " + text)
                    .isEqualTo(expected);
            String fields = glob.chars()
                    .mapToObj(c -> c == '*' ? "..." : "f=" + (char) c)
                    .collect(Collectors.joining(",", "[", "]"));
            assertThat(FilterPattern.parse(fields).test(text.replace("", " ")))
                    .as(fields + " on " + text)
                    .isEqualTo(expected);
        }
    }

    private static String pick(Random random, List<String> tokens) {
        return random.ints(1 + random.nextInt(6), 0, tokens.size())
                .mapToObj(tokens::get)
                .collect(Collectors.joining());
    }
}
