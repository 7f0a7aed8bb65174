package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the browser tests in {@code console/test}. Those named {@code *.full.test.js} are slow.
 * {@code -Dgantry.console=TEXT} selects the files whose names contain a text.
 */
class ConsoleIT {
    private static final Path SCRIPT =
            Path.of(System.getProperty("gantry.script")).toAbsolutePath();
    private static final Path CONSOLE = SCRIPT.resolveSibling("console");

    static List<String> fast() throws IOException {
        return files(false);
    }

    static List<String> slow() throws IOException {
        return files(true);
    }

    private static List<String> files(boolean full) throws IOException {
        try (Stream<Path> files = Files.list(CONSOLE.resolve("test"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".test.js") && name.contains(".full.") == full)
                    .filter(name -> name.contains(System.getProperty("gantry.console", "")))
                    .sorted()
                    .toList();
        }
    }

    @Tag("default")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("fast")
    void passes(String file) throws Exception {
        run(file);
    }

    @Tag("tools")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("slow")
    void passesSlowly(String file) throws Exception {
        run(file);
    }

    private static void run(String file) throws Exception {
        SharedInstallation shared = SharedInstallation.get();
        if (file.startsWith("queues") || file.startsWith("pages")) {
            // Builds the image of the engine that queues and databases run on.
            var _ = new Databases("us-east-1", "postgres");
        }
        GantryScript gantry = shared.gantry;
        var command = new ArrayList<>(List.of(
                "env",
                "GANTRY_SCRIPT=" + SCRIPT,
                "GANTRY_HOME=" + gantry.home(),
                "GANTRY_DISTRIBUTION=" + gantry.program(),
                "GANTRY_JAVA_HOME=" + gantry.java()));
        gantry.settings().forEach((name, value) -> command.add(name + '=' + value));
        command.addAll(List.of("node", "--test", "test/" + file));
        String report = shared.run("us-east-1", CONSOLE, command.toArray(String[]::new));
        assertThat(report).containsPattern("pass [1-9]").contains("skipped 0");
    }
}
