package io.gantry.control.aws.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WildcardTest {
    /** Pieces of a pattern, each with its regular expression. */
    private static final String[][] PIECES = {
        {"a", "a"},
        {"b", "b"},
        {"*", ".*"},
        {"?", "."},
        {"\\*", "\\*"},
        {"\\?", "\\?"},
        {"\\\\", "\\\\"}
    };

    @Test
    @Fuzzing
    void agreesWithRegularExpressions() {
        var random = new Random(1);
        for (int round = 0; round < 10 * Fuzzer.rounds(2_000); round++) {
            var pattern = new StringBuilder();
            var expression = new StringBuilder();
            random.ints(random.nextInt(6), 0, PIECES.length)
                    .forEach(
                            piece -> {
                                pattern.append(PIECES[piece][0]);
                                expression.append(PIECES[piece][1]);
                            });
            var text = new StringBuilder();
            random.ints(random.nextInt(6), 0, 7)
                    .forEach(index -> text.append("aabb*?\\".charAt(index)));
            assertThat(Wildcard.matches(pattern.toString(), text.toString()))
                    .as("%s on %s", pattern, text)
                    .isEqualTo(text.toString().matches(expression.toString()));
        }
    }
}
