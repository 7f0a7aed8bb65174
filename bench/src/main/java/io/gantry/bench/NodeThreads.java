package io.gantry.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the threads of a JVM do. */
record NodeThreads(long pid) {
    /** As the kernel has the names: cut off. */
    private static final String COMPILER = "CompilerThre";

    NodeThreads(Process process) {
        this(process.pid());
    }

    /**
     * Milliseconds of processor time so far. What the JVM compiles is left out: it does so for minutes after much has
     * happened, whatever happens then.
     */
    double workMillis() throws IOException {
        return millis(name -> !name.contains(COMPILER));
    }

    /** Milliseconds of processor time that have gone into compiling; none of what is no JVM. */
    double compilingMillis() throws IOException {
        return millis(name -> name.contains(COMPILER));
    }

    private double millis(Predicate<String> counted) throws IOException {
        List<Path> threads;
        try (Stream<Path> all = Files.list(Path.of("/proc/" + pid + "/task"))) {
            threads = all.toList();
        }
        double sum = 0;
        for (Path thread : threads) {
            sum += millis(thread, counted);
        }
        return sum;
    }

    private static double millis(Path thread, Predicate<String> counted) {
        try {
            if (!counted.test(Files.readString(thread.resolve("comm"), StandardCharsets.UTF_8))) {
                return 0;
            }
            // It starts with the nanoseconds on a processor.
            String line = Files.readString(thread.resolve("schedstat"), StandardCharsets.UTF_8);
            return Long.parseLong(line.substring(0, line.indexOf(' '))) / 1e6;
        } catch (IOException ended) {
            return 0;
        }
    }
}
