package io.gantry.launcher.lab.inject;

import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The cgroups that account for and limit the CPU and memory of a process.
 *
 * @param directories one in cgroup version 2; one for each hierarchy in version 1
 */
record Cgroups(List<Path> directories) {
    private static final Set<String> CONTROLLERS = Set.of("cpu", "cpuacct", "cpuset", "memory");

    /** Version 1 shows the absence of a limit as a huge number. */
    private static final long UNLIMITED = 1L << 60;

    static Cgroups of(ProcessId process) {
        return parse(Path.of("/sys/fs/cgroup"), membership(process));
    }

    /** The text of {@code /proc/PID/cgroup}; empty if the process is gone. */
    static String membership(ProcessId process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cgroup"));
        } catch (IOException gone) {
            return "";
        }
    }

    static Cgroups parse(Path root, String membership) {
        var legacy = new ArrayList<Path>();
        var unified = new ArrayList<Path>();
        for (String line : membership.lines().toList()) {
            String[] fields = line.split(":", 3);
            Path directory = Path.of(root.toString(), fields[1], fields[2]);
            if (fields[1].isEmpty()) {
                unified.add(directory);
            } else if (Stream.of(fields[1].split(",", -1)).anyMatch(CONTROLLERS::contains)) {
                legacy.add(directory);
            }
        }
        return new Cgroups(legacy.isEmpty() ? unified : legacy);
    }

    /** The lowest limit in bytes of these cgroups and their parents, if they have one. */
    OptionalLong memoryLimit() {
        return directories.stream()
                .flatMap(directory -> Stream.iterate(directory, Objects::nonNull, Path::getParent))
                .flatMap(directory ->
                        Stream.of("memory.max", "memory.limit_in_bytes").map(directory::resolve))
                .filter(Files::exists)
                .mapToLong(Cgroups::limit)
                .filter(bytes -> bytes < UNLIMITED)
                .min();
    }

    private static long limit(Path file) {
        try {
            String text = Files.readString(file).strip();
            return text.equals("max") ? UNLIMITED : Long.parseLong(text);
        } catch (IOException unreadable) {
            throw new Failure("Cannot read %s: %s".formatted(file, unreadable), unreadable);
        }
    }
}
