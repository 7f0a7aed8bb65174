package io.gantry.control.services.ecs.core.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests regular expressions with Java's own patterns as the oracle. */
class RegexTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void itMatchesWhatJavaMatches(long seed) {
        var random = new Random(seed);
        for (int i = 0; i < 5_000; i++) {
            // Java itself does not try all ways through what is repeated and begins with ^.
            String pattern = pattern(random, 3);
            pattern = random.nextBoolean() ? pattern : "^(" + pattern + ")$";
            Regex regex = Regex.of(pattern);
            Pattern model = Pattern.compile(pattern);
            for (int j = 0; j < 5; j++) {
                String text = text(random);
                assertThat(regex.matches(text))
                        .as("'%s' on '%s'", pattern, text)
                        .isEqualTo(model.matcher(text).matches());
            }
        }
    }

    private static String text(Random random) {
        var text = new StringBuilder();
        for (int i = random.nextInt(6); i > 0; i--) {
            text.append("abc-1_ ".charAt(random.nextInt(7)));
        }
        return text.toString();
    }

    private static String pattern(Random random, int depth) {
        String inner = depth == 0 ? "a" : pattern(random, depth - 1);
        String[] forms = {
            "a",
            "b",
            ".",
            "[a-c]",
            "[^a]",
            "[-a]",
            "[a1-]",
            "[\\d_]",
            "\\w",
            "\\d",
            "\\S",
            "\\.",
            "(" + inner + ")",
            "(?:" + inner + ")*",
            "(" + inner + ")+",
            "(" + inner + ")?",
            "(" + inner + "){1,2}",
            "(" + inner + "){2}",
            "(" + inner + "){0,}?",
            inner + "|" + "c",
            inner + "b",
            "(|" + inner + ")",
        };
        return forms[random.nextInt(forms.length)];
    }

    @Test
    void noPatternTakesLong() {
        String text = "a".repeat(255) + "!";
        assertThat(Regex.of("(a+)+b").matches(text)).isFalse();
        assertThat(Regex.of("((a|a)*)*b").matches(text)).isFalse();
        assertThat(Regex.of("(.*a){50}").matches(text)).isFalse();
    }

    /** Stored constraints have these patterns, which RE2's own syntax reads differently. */
    @Test
    void storedPatternsKeepTheirMeaning() {
        assertThat(Regex.of("a{02}").matches("aa")).isTrue();
        assertThat(Regex.of("a.b").matches("a\nb")).isTrue();
        assertThat(Regex.of("\\s[^\\S]").matches("\u000b\u000b")).isTrue();
        assertThat(Regex.of("Ax|[Aa]y").matches("ay")).isTrue();
        assertThat(Regex.of("[Aa]x|Ay").matches("ay")).isFalse();
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void repetitionsOfNothingAreNotExpanded() {
        Regex regex = Regex.of("(((((){1000}){1000}){1000}){1000})a");
        assertThat(regex.matches("a")).isTrue();
        assertThat(Regex.of("(^" + "()".repeat(900) + "){1000}a").matches("a")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((^){999}){4}a",
                "((a?){999}){2}",
                "(a|){1000}",
                "(a{0,999}){2}",
                "((|){999}){2}a",
                "((^^^a?){799})"
            })
    void theLargestPatternsFitTheStack(String pattern) {
        assertThat(Regex.of(pattern).matches("a")).isTrue();
    }
}
