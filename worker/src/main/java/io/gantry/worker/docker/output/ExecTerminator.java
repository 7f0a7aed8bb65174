package io.gantry.worker.docker.output;

import io.gantry.worker.runtime.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Terminates an exec command and its children as a terminal hangup does: SIGHUP, then SIGKILL. Container engines give
 * each command its own session. It does nothing unless the container engine's processes are on this machine.
 */
final class ExecTerminator {
    private static final Duration GRACE = Duration.ofSeconds(3);
    private static final long STEP_NANOS = 50_000_000;

    private ExecTerminator() {}

    /**
     * Blocks until the process is gone, or was killed.
     *
     * @param pid as the engine knows it
     */
    static void terminate(long pid, String containerId) throws IOException, InterruptedException {
        if (!isOf(pid, containerId)) {
            return;
        }
        ProcessGroup.signal(pid, "HUP");
        long end = System.nanoTime() + GRACE.toNanos();
        while (isOf(pid, containerId) && System.nanoTime() < end) {
            LockSupport.parkNanos(STEP_NANOS);
        }
        if (isOf(pid, containerId)) {
            ProcessGroup.signal(pid, "KILL");
        }
    }

    /** Numbers mean other processes when this worker is in a container itself. */
    static boolean isOf(long pid, String containerId) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(pid), "cgroup"))
                    .contains(containerId);
        } catch (IOException gone) {
            return false;
        }
    }
}
