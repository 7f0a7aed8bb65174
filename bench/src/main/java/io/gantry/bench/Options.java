package io.gantry.bench;

import io.gantry.control.startup.HeapGrowth;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What every benchmark can be told. */
final class Options {
    @Option(
            names = "--runs",
            paramLabel = "N",
            description = "runs of each system, interleaved (default: ${DEFAULT-VALUE})")
    private int runs = 3;

    @Option(names = "--seconds", paramLabel = "N", description = "duration of each run (default: ${DEFAULT-VALUE})")
    private int seconds = 3;

    @Option(names = "--json", paramLabel = "FILE", description = "also write the results to this file as JSON")
    private @Nullable Path json;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description = "working directory, on the disk to measure (default: that of GANTRY_HOME)")
    private @Nullable Path directory;

    int runs() {
        return runs;
    }

    Duration time() {
        return Duration.ofSeconds(seconds);
    }

    /** Begins a table of figures. */
    Report report(String benchmark, String peer) {
        return report(benchmark, peer, runs);
    }

    /** The same of a benchmark that knows by itself how often it measures. */
    Report report(String benchmark, String peer, int times) {
        return new Report(benchmark, peer, times, json);
    }

    /** A place for the files and processes of a benchmark. */
    Scratch scratch() throws IOException {
        // This process has the options of a node too, and makes the load.
        HeapGrowth.whenBusy();
        String home = System.getenv("GANTRY_HOME");
        Path usual = Path.of(home == null ? System.getProperty("java.io.tmpdir") : home);
        return Scratch.in(directory == null ? usual : directory);
    }
}
