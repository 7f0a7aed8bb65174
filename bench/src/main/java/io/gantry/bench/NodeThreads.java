package io.gantry.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the threads of a JVM do. */
record NodeThreads(Process process) {
    /** As the kernel has the names: cut off. */
    private static final String COMPILER = "CompilerThre";

    private static final double MILLIS_PER_TICK = 10;

    /** Places of the times after a thread's name, as in proc(5). */
    private static final int USER = 11;

    private static final int SYSTEM = 12;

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
        try (Stream<Path> all = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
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
            String line = Files.readString(thread.resolve("stat"), StandardCharsets.UTF_8);
            int name = line.lastIndexOf(')');
            if (!counted.test(line.substring(0, name))) {
                return 0;
            }
            String[] fields = line.substring(name + 2).split(" ", -1);
            long ticks = Long.parseLong(fields[USER]) + Long.parseLong(fields[SYSTEM]);
            return ticks * MILLIS_PER_TICK;
        } catch (IOException ended) {
            return 0;
        }
    }
}
