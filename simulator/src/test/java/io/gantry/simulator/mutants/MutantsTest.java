package io.gantry.simulator.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.simulator.mutants.MutantRunner.Detection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that an invariant detects each mutant. Each build tries three that are detected quickly;
 * {@code -Dgantry.mutants=PATTERN} tries those with such names, and {@code -Dgantry.mutants=write} all, which takes
 * half an hour, and writes {@code docs/reference/mutants.md}.
 */
class MutantsTest {
    private static final String QUICK = "memory is not reserved|a deadline stays|starting tasks count";

    /** Selects all mutants, and writes their page in {@code docs}. */
    private static final String WRITE = "write";

    private static final String PAGE = """
            # Mutation tests of the simulator

            A mutant is a deliberate bug in Gantry's code. `MutantsTest` applies each one in memory and runs the [simulator](../operations/simulation.md) until an invariant
            fails, which shows that the invariants can detect such bugs. [mutants.txt](../../simulator/src/test/resources/io/gantry/simulator/mutants/mutants.txt) has the code changes.

            The table gives the scenario, the invariant that failed, the first seed that failed, and the simulated minutes of all seeds up to that failure.
            `MutantsTest` generates this page; [Simulation](../operations/simulation.md#mutation-tests) has the command.

            | mutant | scenario | detected by | seed | minutes |
            |---|---|---|---|---|
            """;

    private static final StringBuilder ROWS = new StringBuilder();

    @TestFactory
    Stream<DynamicTest> invariantsNotice() {
        String wanted = System.getProperty("gantry.mutants", QUICK);
        return Mutants.named(wanted.equals(WRITE) ? "" : wanted).stream().map(MutantsTest::test);
    }

    @TestFactory
    @Tag("mutants1")
    Stream<DynamicTest> invariantsNoticeTheFirstHalf() {
        return everySecondFrom(0);
    }

    @TestFactory
    @Tag("mutants2")
    Stream<DynamicTest> invariantsNoticeTheSecondHalf() {
        return everySecondFrom(1);
    }

    /** Alternates, so that both halves get mutants of every part of the code. */
    private static Stream<DynamicTest> everySecondFrom(int first) {
        List<Mutant> all = Mutants.named("");
        return IntStream.iterate(first, index -> index < all.size(), index -> index + 2)
                .mapToObj(index -> test(all.get(index)));
    }

    private static DynamicTest test(Mutant mutant) {
        return DynamicTest.dynamicTest(mutant.name(), () -> check(mutant));
    }

    /** Fails in the build that changes the mutated code, rather than in the next full run. */
    @Test
    void allCanStillBeMade() {
        assertThat(Mutants.named(""))
                .allSatisfy(
                        mutant -> assertThat(new MutantRunner(mutant).source()).isNotEmpty());
    }

    private static void check(Mutant mutant) throws Exception {
        Detection found = new MutantRunner(mutant).run();
        System.out.printf(
                "%-70s %-24s seed %2d, %4d min%n",
                mutant.name(),
                found.failure().isEmpty() ? "NOBODY" : found.invariant(),
                found.seed(),
                found.simulated().toMinutes());
        ROWS.append("| %s | `%s` | %s | %d | %d |%n"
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
            Files.writeString(Path.of("../docs/reference/mutants.md"), PAGE + ROWS);
        }
    }
}
