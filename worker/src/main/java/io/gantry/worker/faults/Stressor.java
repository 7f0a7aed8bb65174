package io.gantry.worker.faults;

import io.gantry.worker.runtime.Executables;
import io.gantry.worker.runtime.ProcessGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A process group that puts a load on a container's cgroups. It stays outside the container's namespaces, so the
 * container can neither see it nor reach the machine through it. It outlives the worker's process.
 *
 * @param pidFile holds the id of the group's leader
 */
record Stressor(Path pidFile) {
    private static final String NAME = "gantry-stressor";

    /** Runs under {@code timeout}, which leads the group. Kills the group when the container exits. */
    private static final String SUPERVISOR = """
            container=$2 load=$3
            echo "$PPID" >"$1" || exit
            shift 3
            cgroups=$*
            join() {
                for cgroup in $cgroups; do echo "$1" >"$cgroup/cgroup.procs" || kill -s KILL 0; done
            }
            set -f
            (eval "$load") &
            exec >/dev/null 2>&1
            tail --pid="$container" -s 0.1 -f /dev/null
            kill -s KILL 0
            """;

    void start(StressLoad load, long container, Cgroups cgroups, Duration lifetime) throws IOException {
        Files.createDirectories(Objects.requireNonNull(pidFile.getParent()));
        var command = new ArrayList<>(List.of("setsid", "timeout", "-s", "KILL"));
        command.add(StressLoad.seconds(lifetime.toMillis()));
        command.addAll(List.of("sh", "-c", SUPERVISOR, NAME, pidFile.toString(), Long.toString(container)));
        command.add(load.script());
        cgroups.directories().forEach(directory -> command.add(directory.toString()));
        var builder = new ProcessBuilder(command)
                .directory(Path.of("/").toFile())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", Executables.PATH);
        try (BufferedReader output = builder.start().inputReader()) {
            String line = output.readLine();
            if (!"ready".equals(line)) {
                throw new IOException("The load cannot start: %s.".formatted(line == null ? "it ended at once" : line));
            }
        }
    }

    /** Whether it runs, for the container with this first process. */
    boolean loads(long container) {
        return leader(container + "\0") != null;
    }

    void stop() throws IOException, InterruptedException {
        Long leader = leader("");
        if (leader != null) {
            ProcessGroup.signal(leader, "KILL");
        }
        Files.deleteIfExists(pidFile);
    }

    /** The command line rules out a reused process id. */
    private @Nullable Long leader(String furtherArguments) {
        try {
            long pid = Long.parseLong(Files.readString(pidFile).strip());
            String line = Files.readString(Path.of("/proc/" + pid + "/cmdline"));
            return line.contains(NAME + '\0' + pidFile + '\0' + furtherArguments) ? pid : null;
        } catch (IOException | NumberFormatException gone) {
            return null;
        }
    }
}
