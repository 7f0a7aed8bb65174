package io.gantry.simulator.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.simulator.mutants.Hunt.Catch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Each deliberate mistake is noticed by an invariant. Each build tries three that are noticed soon;
 * {@code -Dgantry.mutants=PATTERN} tries those with such names, and {@code -Dgantry.mutants=write}
 * all, which takes half an hour, and writes {@code docs/mutants.md}.
 */
class MutantsTest {
    private static final String QUICK =
            "memory is not reserved|a deadline stays|starting tasks count";

    /** Asks for all mistakes, and for a page of {@code docs} about them. */
    private static final String WRITE = "write";

    private static final String PAGE =
            """
            # Mistakes that are noticed

            Each line is a mistake that was made in the code on purpose, and what the [simulator](simulation.md) made of it: which invariant noticed, in which seed, and after how much
            simulated time in all. [mutants.txt](../simulator/src/test/resources/io/gantry/simulator/mutants/mutants.txt) has the code of each. This page is written by `MutantsTest`.

            | mistake | runs | noticed by | seed | minutes |
            |---|---|---|---|---|
            """;

    private static final StringBuilder ROWS = new StringBuilder();

    @TestFactory
    Stream<DynamicTest> invariantsNotice() {
        String wanted = System.getProperty("gantry.mutants", QUICK);
        return Mutants.named(wanted.equals(WRITE) ? "" : wanted).stream()
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> check(mutant)));
    }

    /** So that whoever changes the code finds it out now, not when all are tried again. */
    @Test
    void allCanStillBeMade() {
        assertThat(Mutants.named(""))
                .allSatisfy(mutant -> assertThat(new Hunt(mutant).source()).isNotEmpty());
    }

    private static void check(Mutant mutant) throws Exception {
        Catch found = new Hunt(mutant).run();
        System.out.printf(
                "%-70s %-24s seed %2d, %4d min%n",
                mutant.name(),
                found.failure().isEmpty() ? "NOBODY" : found.invariant(),
                found.seed(),
                found.simulated().toMinutes());
        ROWS.append(
                "| %s | `%s` | %s | %d | %d |%n"
                        .formatted(
                                mutant.name(),
                                mutant.runs(),
                                found.invariant(),
                                found.seed(),
                                found.simulated().toMinutes()));
        assertThat(found.invariant())
                .describedAs("who noticed: %s (%s)", mutant.name(), found.failure())
                .isIn(mutant.noticedBy());
    }

    @AfterAll
    static void write() throws IOException {
        if (WRITE.equals(System.getProperty("gantry.mutants"))) {
            Files.writeString(Path.of("../docs/mutants.md"), PAGE + ROWS);
        }
    }
}
