package io.gantry.launcher.lab.inject;

import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Programs of the machine that use CPU or memory in a container's cgroups. They stay outside its namespaces, so the
 * container can neither see them nor reach the machine through them.
 */
record Stressor(Process process) {
    /** The amount is a number of busy processes. */
    static final String CPU = """
            while [ "$amount" -gt 0 ]; do
                while :; do :; done &
                amount=$((amount - 1))
            done
            echo ready
            """;

    /**
     * The amount is in bytes, which dd holds while nothing reads its output. If memory runs out, the kernel kills the
     * application first, as it would for a leak.
     */
    static final String MEMORY = """
            if echo -999 2>/dev/null >/proc/self/oom_score_adj; then echo ready; else echo killable; fi
            dd if=/dev/zero bs="$amount" count=1 iflag=fullblock | sleep infinity
            """;

    /** Kills its process group when the container exits, or when this process closes the input. */
    private static final String SUPERVISOR = """
            load=$1 container=$2 amount=$3
            shift 3
            { tail --pid="$container" -s 0.05 -f /dev/null >/dev/null; kill -s KILL 0; } &
            (
            for cgroup; do echo 0 >"$cgroup/cgroup.procs" || exit; done
            eval "$load"
            ) &
            read -r _
            kill -s KILL 0
            """;

    static Stressor start(String script, long amount, ProcessId container, Duration lifetime) {
        var command = new ArrayList<>(List.of(
                "setsid",
                "timeout",
                "-s",
                "KILL",
                Long.toString(lifetime.toSeconds() + 1),
                "sh",
                "-c",
                SUPERVISOR,
                "gantry-stressor",
                script,
                Long.toString(container.pid()),
                Long.toString(amount)));
        Cgroups.of(container).directories().forEach(directory -> command.add(directory.toString()));
        try {
            var stressor = new Stressor(
                    new ProcessBuilder(command).redirectErrorStream(true).start());
            String line = stressor.process().inputReader().readLine();
            if ("killable".equals(line)) {
                System.err.println(
                        "Warning: without CAP_SYS_RESOURCE, a task that runs out of memory may lose the pressure instead of its application.");
            } else if (!"ready".equals(line) && container.runs()) {
                stressor.stop();
                throw new Failure("Cannot start the load in a container's cgroup: " + line);
            }
            return stressor;
        } catch (IOException failed) {
            throw new Failure("Cannot start the load: " + failed.getMessage(), failed);
        }
    }

    void stop() {
        try {
            process.getOutputStream().close();
        } catch (IOException _) {
            // It has exited already.
        }
    }
}
