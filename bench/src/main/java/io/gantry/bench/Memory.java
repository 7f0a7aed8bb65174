package io.gantry.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** What a process takes of the machine's memory. */
record Memory(long pid) {
    private static final double KIB_PER_MIB = 1 << 10;
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);

    /**
     * So often in a row it has to be the same, but for a hundredth: long enough for what the start took to be given
     * back.
     */
    private static final int STEADY = 12;

    private static final Pattern ROW = Pattern.compile(" *\\d+: ");

    /** Space between objects, which the JVM has to give a class too. */
    private static final String FILLER = "jdk.internal.vm.Filler";

    Memory(Process process) {
        this(process.pid());
    }

    /** Mebibytes that are in the machine's memory. */
    double resident() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
            if (line.startsWith("VmRSS:")) {
                return Long.parseLong(line.replaceAll("[^0-9]", "")) / KIB_PER_MIB;
            }
        }
        throw new IOException("process " + pid + " has ended");
    }

    /** Mebibytes of these that are mapped from files whose names end so. */
    double mapped(String ending) throws IOException {
        long kib = 0;
        boolean counted = false;
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/smaps"))) {
            counted |= line.endsWith(ending);
            if (counted && line.startsWith("Rss:")) {
                kib += Long.parseLong(line.replaceAll("[^0-9]", ""));
                counted = false;
            }
        }
        return kib / KIB_PER_MIB;
    }

    /** What is {@link #resident} once it takes no more. */
    double settled() throws IOException {
        double most = 0;
        for (int steady = 0; steady < STEADY; steady++) {
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            double now = resident();
            if (now > most * 1.01) {
                most = now;
                steady = 0;
            }
        }
        return resident();
    }

    /** Bytes of all objects that a JVM still refers to. */
    double heap() throws IOException {
        String tool = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        List<String> command = List.of(tool, "" + pid, "GC.class_histogram");
        Process asked = new ProcessBuilder(command).start();
        String said = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        double bytes = said.lines()
                .filter(line -> ROW.matcher(line).lookingAt() && !line.contains(FILLER))
                .mapToDouble(line -> Double.parseDouble(line.strip().split(" +", -1)[2]))
                .sum();
        if (bytes == 0) {
            throw new IOException("jcmd said: " + said);
        }
        return bytes;
    }
}
