package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedMethods;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Every test runs in some suite, and the tags, the build and the scripts agree on the suites. */
final class SuitesTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern TAG = Pattern.compile("@(?:[a-z.]+)?Tag\\(\"([^\"]*)\"\\)");

    /** They select the tests that are repeated on other container engines, and those that {@code --quick} omits. */
    private static final Set<String> OTHER_TAGS = Set.of("docker", "not-podman", "not-quick");

    private static final Map<String, List<String>> TOOLS_BY_SUITE = new TreeMap<>();
    private static final Map<Path, String> TEST_SOURCES = new TreeMap<>();

    @BeforeAll
    static void read() throws IOException {
        for (String line : Files.readAllLines(ROOT.resolve("scripts/suites.txt"))) {
            if (!line.startsWith("#")) {
                List<String> words = List.of(line.split(" +"));
                TOOLS_BY_SUITE.put(words.getFirst(), words.subList(1, words.size()));
            }
        }
        for (String module : modules(".")) {
            Path sources = ROOT.resolve(module).resolve("src/test/java");
            if (Files.isDirectory(sources)) {
                try (Stream<Path> files = Files.walk(sources)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        TEST_SOURCES.put(file, Files.readString(file));
                    }
                }
            }
        }
        TEST_SOURCES.keySet().removeIf(file -> file.endsWith("SuitesTest.java"));
    }

    private static List<String> modules(String parent) throws IOException {
        var modules = new ArrayList<>(List.of(parent));
        for (String module : groups("<module>(.*)</module>", parent + "/pom.xml")) {
            modules.addAll(modules(parent + '/' + module));
        }
        return modules;
    }

    private static List<String> groups(String pattern, String file) throws IOException {
        return groups(Pattern.compile(pattern), Files.readString(ROOT.resolve(file)));
    }

    private static List<String> groups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    @Test
    void everyEndToEndTestNamesItsSuite() {
        List<Class<?>> classes =
                ReflectionSupport.findAllClassesInPackage("io.gantry", _ -> true, name -> name.endsWith("IT"));
        var withoutSuite = new ArrayList<String>();
        for (Class<?> type : classes) {
            for (Method test : findAnnotatedMethods(type, Testable.class, HierarchyTraversalMode.TOP_DOWN)) {
                if (!hasSuite(type) && !hasSuite(test)) {
                    withoutSuite.add(type.getSimpleName() + '#' + test.getName());
                }
            }
        }
        assertThat(classes).contains(FaultsIT.class);
        assertThat(withoutSuite)
                .as("tests without a @Tag of scripts/suites.txt")
                .isEmpty();
    }

    private static boolean hasSuite(AnnotatedElement element) {
        return findRepeatableAnnotations(element, Tag.class).stream()
                .anyMatch(tag -> TOOLS_BY_SUITE.containsKey(tag.value()));
    }

    @Test
    void everyTagIsASuiteAndEverySuiteHasTests() {
        var fileByTag = new TreeMap<String, Path>();
        TEST_SOURCES.forEach((file, text) -> groups(TAG, text).forEach(tag -> fileByTag.put(tag, file)));
        fileByTag.keySet().removeAll(OTHER_TAGS);
        assertThat(fileByTag).containsOnlyKeys(TOOLS_BY_SUITE.keySet());
    }

    @Test
    void everyFuzzerIsInTheFuzzSuiteAndUsesTheFactor() {
        TEST_SOURCES.forEach((file, text) -> {
            if (!file.endsWith("Fuzzer.java")) {
                assertThat(text.contains("\"gantry.fuzz\""))
                        .as("%s reads gantry.fuzz; use Fuzzer.rounds", file)
                        .isFalse();
                assertThat(text.contains("@Fuzzing"))
                        .as("%s has @Fuzzing", file)
                        .isEqualTo(text.contains("Fuzzer.rounds(") || text.contains("new Fuzzer("));
            }
        });
    }

    @Test
    void theDefaultBuildLeavesOutExactlyTheOtherSuites() throws IOException {
        String others =
                groups("<groups>default \\| !\\((.*)\\)</groups>", "pom.xml").getFirst();
        assertThat(("default | " + others).split(" \\| ")).containsExactlyInAnyOrderElementsOf(TOOLS_BY_SUITE.keySet());
    }

    @Test
    void everyToolCanBeInstalled() throws IOException {
        assertThat(TOOLS_BY_SUITE.values().stream().flatMap(List::stream))
                .isSubsetOf(groups("(?m)^install_(\\w+)\\(\\)", "scripts/test-tools.sh"));
    }
}
