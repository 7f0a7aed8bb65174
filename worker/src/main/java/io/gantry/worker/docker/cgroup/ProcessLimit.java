package io.gantry.worker.docker.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Bounds the processes and threads of a Fargate task, so that its worker keeps process ids. */
final class ProcessLimit {
    /** Half of what the kernel's default of {@code threads-max} allows for that memory. */
    private static final int PER_MIB = 4;

    private static final int MIN_PROCESSES = 1_024;
    private static final int DEFAULT_PID_MAX = 32_768;
    private static final long PID_MAX = readPidMax();

    private ProcessLimit() {}

    static long of(@Nullable Integer memoryMib) {
        return of(memoryMib, PID_MAX);
    }

    static long of(@Nullable Integer memoryMib, long pidMax) {
        long share = pidMax / 4;
        return memoryMib == null ? share : Math.min(share, Math.max(MIN_PROCESSES, (long) memoryMib * PER_MIB));
    }

    private static long readPidMax() {
        try {
            return Long.parseLong(
                    Files.readAllLines(Path.of("/proc/sys/kernel/pid_max")).getFirst());
        } catch (IOException notLinux) {
            return DEFAULT_PID_MAX;
        }
    }
}
