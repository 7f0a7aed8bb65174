package io.gantry.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script behind {@code gantry test --changed}, with the real table, in a repository of its own. */
final class ChangedSuitesTest {
    private static final Path ROOT = Path.of("..");
    private static final String SCRIPT = "scripts/changed-suites.sh";
    private static final String QUEUE_API =
            "control-plane/managed-services/src/main/java/io/gantry/control/services/sqs/api/QueueApi.java";

    @TempDir
    Path repository;

    private record Result(int status, String output) {}

    @BeforeEach
    void createRepository() throws Exception {
        Files.createDirectory(repository.resolve("scripts"));
        for (String file : List.of(SCRIPT, "scripts/suites.txt", "scripts/suites-by-path.txt")) {
            Files.copy(ROOT.resolve(file), repository.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        write(QUEUE_API, "class QueueApi {}");
        git("init", "--initial-branch=main");
        commit();
    }

    @Test
    void noChangeSelectsNothing() throws Exception {
        assertThat(changedSuites()).isEmpty();
    }

    @Test
    void aPageSelectsTheQuickTestsUnlessTheDefaultSuiteRuns() throws Exception {
        write("examples/a new page.md", "# Page");
        assertThat(changedSuites()).containsExactly("quick");

        write("console/src/main.tsx", "");
        assertThat(changedSuites()).containsExactly("default", "tools");
    }

    @Test
    void aMovedFileSelectsTheSuitesOfBothPaths() throws Exception {
        Files.createDirectory(repository.resolve("simulator"));
        git("mv", QUEUE_API, "simulator/QueueApi.java");
        assertThat(changedSuites())
                .containsExactlyInAnyOrder(
                        "default",
                        "queues",
                        "queue-faults",
                        "functions",
                        "fuzz",
                        "tools",
                        "maintenance",
                        "upgrades",
                        "simulation",
                        "mutants1",
                        "mutants2");
    }

    @Test
    void aBranchIsComparedWithWhereItLeftTheBase() throws Exception {
        git("branch", "topic");
        write("pom.xml", "");
        commit();
        git("switch", "topic");
        write("bench/Bench.java", "");
        commit();
        assertThat(changedSuites()).containsExactly("default", "release");
        assertThat(changedSuites("HEAD")).isEmpty();
    }

    @Test
    void aTestSelectsTheSuitesThatItIsTaggedWith() throws Exception {
        write("e2e/src/test/java/NewIT.java", "@%s(\"multi-az\") class NewIT {}".formatted("Tag"));
        assertThat(changedSuites()).containsExactly("default", "multi-az");

        write("worker/src/test/java/NewTest.java", "@%s(\"docker\") class NewTest {}".formatted("Tag"));
        assertThat(changedSuites()).containsExactly("default", "multi-az", "engines");
    }

    @Test
    void anUnknownPathSelectsEverySuite() throws Exception {
        write("new-module/New.java", "");
        assertThat(changedSuites()).isEqualTo(firstWords("scripts/suites.txt"));
    }

    @Test
    void anUnknownBaseIsRejected() throws Exception {
        Result result = run(List.of("./" + SCRIPT, "no-such-branch"));
        assertThat(result.status()).isEqualTo(2);
        assertThat(result.output()).contains("'no-such-branch'");
    }

    @Test
    void theTableNamesOnlyFilesAndSuitesThatExist() throws IOException {
        var suites = new ArrayList<>(firstWords("scripts/suites.txt"));
        suites.addAll(List.of("quick", "all"));
        List<String> files = sourceFiles(ROOT);
        for (List<String> rule : rows("scripts/suites-by-path.txt")) {
            var pattern = Pattern.compile(rule.getFirst().replace(".", "\\.").replace("*", ".*"));
            assertThat(files.stream().anyMatch(pattern.asMatchPredicate()))
                    .as("a file matches %s", rule.getFirst())
                    .isTrue();
            assertThat(rule.subList(1, rule.size())).isSubsetOf(suites);
        }
    }

    private static List<String> sourceFiles(Path directory) throws IOException {
        var files = new ArrayList<String>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (!Files.isDirectory(entry)) {
                    files.add(ROOT.relativize(entry).toString());
                } else if (!entry.getFileName().toString().matches("\\..*|target|node_modules")) {
                    files.addAll(sourceFiles(entry));
                }
            }
        }
        return files;
    }

    private static List<String> firstWords(String table) throws IOException {
        return rows(table).stream().map(List::getFirst).toList();
    }

    private static List<List<String>> rows(String table) throws IOException {
        return Files.readAllLines(ROOT.resolve(table)).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" +")))
                .toList();
    }

    private List<String> changedSuites(String... base) throws Exception {
        return succeed("./" + SCRIPT, base).lines().toList();
    }

    private void write(String file, String text) throws IOException {
        Path path = repository.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }

    private void commit() throws Exception {
        git("add", "--all");
        git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--message=Change");
    }

    private void git(String... arguments) throws Exception {
        succeed("git", arguments);
    }

    private String succeed(String program, String... arguments) throws Exception {
        Result result =
                run(Stream.concat(Stream.of(program), Stream.of(arguments)).toList());
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private Result run(List<String> command) throws Exception {
        var builder = new ProcessBuilder(command).directory(repository.toFile()).redirectErrorStream(true);
        // Neither the user's configuration nor a hook's repository may apply.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
