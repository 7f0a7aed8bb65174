package io.gantry.common.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class WildcardTest {
    /** Pieces of a pattern, each as {@code piece=regular expression}. */
    static Stream<Arguments> syntaxes() {
        return Stream.of(
                argumentSet("star", Wildcard.STAR, "?=[?] \\=\\\\"),
                argumentSet("event", Wildcard.EVENT, "?=[?] \\*=[*] \\\\=\\\\"),
                argumentSet("policy", Wildcard.POLICY, "?=. \\=\\\\"),
                argumentSet("filter", Wildcard.FILTER, "?=. \\*=[*] \\?=[?] \\\\=\\\\ \\a=a"),
                argumentSet("rule", Wildcard.RULE, "?=. \\*=[*] \\?=[?] \\a=\\\\a"));
    }

    @ParameterizedTest
    @MethodSource("syntaxes")
    @Fuzzing
    void agreesWithRegularExpressions(Wildcard syntax, String ownPieces) {
        String[] pieces = ("a=a B=B *=.* " + ownPieces).split(" ", -1);
        var random = new Random(1);
        for (int round = 0; round < Fuzzer.rounds(20_000); round++) {
            boolean ignoreCase = random.nextBoolean();
            var pattern = new StringBuilder();
            var expression = new StringBuilder(ignoreCase ? "(?si)" : "(?s)");
            for (int left = random.nextInt(6); left > 0; left--) {
                String[] piece = pieces[random.nextInt(pieces.length)].split("=", 2);
                pattern.append(piece[0]);
                expression.append(piece[1]);
            }
            var text = new StringBuilder();
            random.ints(random.nextInt(6), 0, 9).forEach(index -> text.append("aaAbB*?\\\n".charAt(index)));
            assertThat(syntax.compile(pattern.toString(), ignoreCase).test(text.toString()))
                    .as("%s on %s", pattern, text)
                    .isEqualTo(text.toString().matches(expression.toString()));
        }
    }

    @Test
    void aFinalBackslashIsLiteral() {
        assertThat(Wildcard.FILTER.compile("a\\")).accepts("a\\").rejects("a");
    }

    @Test
    void manyStarsDoNotBacktrackExponentially() {
        assertThat(Wildcard.STAR.compile("*a".repeat(500) + "b")).rejects("a".repeat(10_000));
    }
}
