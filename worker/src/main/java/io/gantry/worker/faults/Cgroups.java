package io.gantry.worker.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The cgroups that account for and limit the CPU, memory and disk traffic of a process.
 *
 * @param directories one in cgroup version 2; one for each hierarchy in version 1
 */
record Cgroups(List<Path> directories) {
    private static final Set<String> CONTROLLERS = Set.of("cpu", "cpuacct", "cpuset", "memory", "blkio");

    /** Version 1 shows the absence of a limit as a huge number. */
    private static final long UNLIMITED = 1L << 60;

    static Cgroups of(long pid) throws IOException {
        return parse(Path.of("/sys/fs/cgroup"), Files.readString(Path.of("/proc/" + pid + "/cgroup")));
    }

    /** Reads the text of {@code /proc/PID/cgroup}. */
    static Cgroups parse(Path root, String membership) throws IOException {
        var legacy = new ArrayList<Path>();
        var unified = new ArrayList<Path>();
        // A root cgroup holds the machine's processes, and limits nothing.
        for (String line :
                membership.lines().filter(each -> !each.endsWith(":/")).toList()) {
            String[] fields = line.split(":", 3);
            Path directory = Path.of(root.toString(), fields[1], fields[2]);
            if (fields[1].isEmpty()) {
                unified.add(directory);
            } else if (Stream.of(fields[1].split(",", -1)).anyMatch(CONTROLLERS::contains)) {
                legacy.add(directory);
            }
        }
        if (legacy.isEmpty() && unified.isEmpty()) {
            throw new IOException("The container has no cgroup of its own.");
        }
        return new Cgroups(legacy.isEmpty() ? unified : legacy);
    }

    /** The lowest limit in bytes of these cgroups and their parents, if they have one. */
    OptionalLong memoryLimit() throws IOException {
        long lowest = UNLIMITED;
        for (Path file : directories.stream()
                .flatMap(directory -> Stream.iterate(directory, Objects::nonNull, Path::getParent))
                .flatMap(directory ->
                        Stream.of("memory.max", "memory.limit_in_bytes").map(directory::resolve))
                .filter(Files::exists)
                .toList()) {
            String text = Files.readString(file).strip();
            lowest = text.equals("max") ? lowest : Math.min(lowest, Long.parseLong(text));
        }
        return lowest < UNLIMITED ? OptionalLong.of(lowest) : OptionalLong.empty();
    }

    /** The ids of the processes in these cgroups and below. */
    Set<Long> processes() throws IOException {
        var pids = new TreeSet<Long>();
        try (Stream<Path> files = Files.walk(directories.getFirst())) {
            for (Path file : files.filter(each -> each.endsWith("cgroup.procs")).toList()) {
                Files.readAllLines(file).forEach(line -> pids.add(Long.valueOf(line)));
            }
        }
        return pids;
    }
}
