package io.gantry.common.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.Collections;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The oracles are java.util.regex on the unchanged pattern, and the size that RE2/J reports. */
final class BoundedPatternTest {
    private static final String[] TOKENS =
            ("a a b A 1 . ( ( (?: ) ) ) | | * + ? {2} {0,2} {02,} { } [ [^ ] ] - & && ^ $ # \n \t é 😀 \\Q \\E \\Q\\E \\ \\1 \\b \\z \\Z \\A \\s \\W \\R \\pL \\p{Lu} \\x61 \\0141 \\cJ \\c"
                            + " (?i) (?iu) (?x) (?-x) (?s: (?m) (?U) (?= (?! (?<= (?<! (?> (?<n> \\k<n> [a-c] [^a] (a|b) (a|) (^|a) [:alpha:]")
                    .split(" ", -1);
    private static final String[] CHARACTERS = "a a a b b A 1 \n \t - ] & é É 😀".split(" ", -1);

    private static String random(Random random, String[] parts, int max) {
        return random.ints(random.nextInt(max + 1), 0, parts.length)
                .mapToObj(i -> parts[i])
                .collect(Collectors.joining());
    }

    private static boolean matches(String pattern, String text) {
        return BoundedPattern.matcher(pattern, IllegalStateException::new).test(text);
    }

    @Test
    void bothEnginesHaveJavasMeaning() {
        compareWithJava(new Random(1));
    }

    static void compareWithJava(Random random) {
        int linearMatches = 0;
        for (int round = 0; round < 40_000; round++) {
            String expression = random(random, TOKENS, 7);
            Pattern oracle;
            try {
                oracle = Pattern.compile(expression);
            } catch (PatternSyntaxException invalid) {
                continue;
            }
            if (expression.contains("\\c\\Q")) {
                // Java's result depends on how it removes quotes.
                continue;
            }
            JavaRegex regex = assertDoesNotThrow(() -> JavaRegexParser.parse(expression, 0), expression);
            for (int i = 0; i < 12; i++) {
                String text = random(random, CHARACTERS, 3);
                boolean expected = oracle.matcher(text).matches();
                var budget = new StepBudget(100_000);
                assertThat(regex.backtrack(text, budget))
                        .as("%s on %s", expression, text)
                        .isEqualTo(expected);
                Boolean linear = regex.matchLinear(text, budget);
                assertThat(linear).as("RE2/J: %s on %s", expression, text).isIn(expected, null);
                linearMatches += linear != null && linear ? 1 : 0;
            }
        }
        assertThat(linearMatches).isGreaterThan(1_000);
    }

    @Test
    void regularPatternsAreDecidedWhereBacktrackingFails() {
        assertThat(matches("(.*a){20}b", "a".repeat(100))).isFalse();
        assertThat(matches("(?i)^(.*a){20}b|\\p{Lower}+$", "A".repeat(100))).isTrue();
        assertThat(matches("(a|bc)*", "abc".repeat(20_000))).isTrue();
        assertThat(matches("a" + "(|)".repeat(60) + "b", "a")).isFalse();
    }

    @Test
    void lookAroundsBackReferencesAndLargeCountsWork() {
        assertThat(matches("^(?=.*\\d)(?!.*(.)\\1).{8,4096}$", "ab".repeat(2_000) + 1))
                .isTrue();
        assertThat(matches("^(?=.*\\d)(?!.*(.)\\1).{8,4096}$", "password1")).isFalse();
        assertThat(matches("((a{1,999}){1,999}){1,999}", "aaa")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(|)",
                "()?",
                "$?",
                "\\1?",
                "(?=)?",
                "(b*|c*)",
                "\\z{99999999}",
                "b?{99999999}",
                "(?i){99999999}",
                "(?x)#[\n(|)#]\n",
                "\\Q\\E(|)",
                "\\c[?(|)]?"
            })
    void backtrackingThatReadsNothingIsStopped(String part) {
        assertThatThrownBy(() -> matches("a()" + part.repeat(26) + "(?!)", "a"))
                .hasMessage("takes too many steps to match");
    }

    @Test
    void allTextsOfAMatcherShareItsLimit() {
        Predicate<String> matcher = BoundedPattern.matcher("(|)".repeat(15) + "(?!)", IllegalStateException::new);
        assertThat(matcher.test("")).isFalse();
        assertThatThrownBy(() -> Collections.nCopies(100, "")
                        .forEach(text -> assertThat(matcher.test(text)).isFalse()))
                .hasMessageContaining("too many steps");
    }

    @Test
    void lengthAndDepthAreLimited() {
        assertThatThrownBy(() -> matches("a".repeat(8_193), "")).hasMessageContaining("longer than 8192");
        assertThatThrownBy(() -> matches("(".repeat(101) + ")".repeat(101), "")).hasMessageContaining("100 groups");
    }

    @Test
    void theEstimateIsNeverBelowTheSizeOfTheProgram() {
        compareWithRe2(new Random(2));
    }

    static void compareWithRe2(Random random) {
        for (int round = 0; round < 40_000; round++) {
            String expression = random(random, TOKENS, 9).replace("2}", "20}");
            int size;
            try {
                size = BoundedPattern.compileRe2(expression).programSize();
            } catch (BoundedPattern.RejectedException invalid) {
                continue;
            }
            // The empty program has three instructions.
            assertThat(Re2Limits.size(expression) + 3).as(expression).isGreaterThanOrEqualTo(size);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"(a{99}){99}", "a{99}\\Q\\E{99}", "a{99}(?i){99}", "(a{99}[(]){99}", "[!-[:alpha:](a{99}){99}]"})
    void nestedRepetitionsAreRejectedBeforeTheyAreUnrolled(String expression) {
        assertThatThrownBy(() -> BoundedPattern.compileRe2(expression)).hasMessageContaining("too many repetitions");
    }

    @Test
    void theLargestProgramFitsTheStack() {
        var largest = BoundedPattern.compileRe2("(?:^{990}){5}a");
        assertThat(Re2Stack.match(() -> largest.matcher("a").find())).isTrue();
        var stored = BoundedPattern.compileRe2("(?:^{990}){50}a", Integer.MAX_VALUE);
        assertThat(Re2Stack.match(() -> stored.matcher("a").find())).isTrue();
        assertThat(Re2Stack.match(() -> stored.matcher("b").find())).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\u1c80", "\\x{01C88}", "\\Q\u1c84\\E", "[a-\\x{2000}]", "[^\\n-😀]"})
    void caseFoldingThatWouldNotEndIsRejected(String part) {
        assertThatThrownBy(() -> BoundedPattern.compileRe2("(?i)" + part)).hasMessageContaining("U+1C80");
        assertThat(BoundedPattern.compileRe2(part + "|a").matches("a")).isTrue();
        assertThat(BoundedPattern.compileRe2("(?i)a-日[а-я一-龥]").matches("A-日Я")).isTrue();
    }
}
