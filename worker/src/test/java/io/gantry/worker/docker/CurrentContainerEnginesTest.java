package io.gantry.worker.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Repeats the tests tagged "docker" on Docker with the containerd image store and on Podman. */
@Tag("engines")
final class CurrentContainerEnginesTest {
    @ParameterizedTest
    @ValueSource(strings = {"docker", "podman"})
    void theEngineTestsPass(String engine, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        var builder = new ProcessBuilder(
                        "../scripts/with-engine.sh",
                        engine,
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-ea",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Runner.class.getName(),
                        engine)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        Process process = builder.start();
        boolean ended = process.waitFor(20, TimeUnit.MINUTES);
        if (!ended) {
            process.descendants().forEach(ProcessHandle::destroy);
        }

        assertThat(ended && process.exitValue() == 0)
                .withFailMessage("%s", new String(Files.readAllBytes(output), StandardCharsets.UTF_8))
                .isTrue();
    }

    /** Runs inside the engine's namespaces. The tag "not-ENGINE" marks a documented limit. */
    public static final class Runner {
        private Runner() {}

        public static void main(String[] arguments) {
            var listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectPackage(Runner.class.getPackageName()))
                                    .filters(TagFilter.includeTags("docker & !not-" + arguments[0]))
                                    .build(),
                            listener);
            var summary = listener.getSummary();
            var out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
            summary.printFailuresTo(out, 10);
            summary.printTo(out);
            System.exit(summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() > 0 ? 0 : 1);
        }
    }
}
