package io.gantry.worker.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Blocks the writes to a mounted file system for a snapshot, and for at most {@code limit}. */
record Freeze(Path point, Duration limit) {
    private static final int TIMED_OUT = 137;

    /**
     * Arguments: mount point, whether to flush first, seconds, a command. It runs in a session of its own, so it thaws
     * also if the worker is killed.
     */
    private static final String SCRIPT = """
            trap '' HUP INT TERM PIPE
            point=$1 && flush=$2 && shift 2
            [ "$flush" = false ] || sync -f "$point"
            fsfreeze --freeze "$point" || exit
            timeout -s KILL "$@"
            status=$?
            # This fails if something else has thawed it, and the snapshot is then not consistent.
            fsfreeze --unfreeze "$point" && exit "$status"
            """;

    /** Prints a line, and ends when the worker closes its input or dies. */
    private static final List<String> AWAIT_WORKER = List.of("sh", "-c", "echo && exec cat");

    /** Writes the file system's cache to its device, which leaves less to do for a freeze. */
    void flush() throws IOException, InterruptedException {
        Programs.pipe(Programs.command("sync", "-f", point));
    }

    /** Runs a command that takes a snapshot. The file system need not be mounted. */
    void run(List<String> command) throws IOException, InterruptedException {
        Programs.Result result = Programs.pipe(
                LoopMounts.isMounted(point) ? script(true, command) : inOwnSession(new ArrayList<>(command)));
        check(result.status(), result.errors());
    }

    /** Throws unless the file system was frozen during all of the operation. */
    void during(Operations.Operation operation) throws IOException, InterruptedException {
        Process script = script(false, AWAIT_WORKER).start();
        try (var errors = script.getErrorStream()) {
            try (var _ = script.getOutputStream();
                    var output = script.getInputStream()) {
                if (output.read() >= 0) {
                    operation.run();
                }
            }
            check(script.waitFor(), new String(errors.readAllBytes(), UTF_8));
        }
    }

    private ProcessBuilder script(boolean flush, List<String> command) throws VolumeException {
        var arguments = new ArrayList<Object>(
                List.of("flock", LoopMounts.lock(point), "sh", "-c", SCRIPT, "freeze", point, flush, seconds()));
        arguments.addAll(command);
        return inOwnSession(arguments);
    }

    private static ProcessBuilder inOwnSession(List<Object> command) throws VolumeException {
        command.addFirst("--wait");
        return Programs.command("setsid", command.toArray());
    }

    private double seconds() {
        return limit.toMillis() / 1000.0;
    }

    private void check(int status, String errors) throws IOException, InterruptedException {
        if (status != 0) {
            LoopMounts.thaw(point);
            throw status == TIMED_OUT
                    ? timedOut("")
                    : new VolumeException("the snapshot was not taken: " + errors.strip());
        }
    }

    VolumeException timedOut(String advice) {
        return new VolumeException(
                "the snapshot was not taken within the worker's volume-freeze-limit of " + seconds() + " s" + advice);
    }
}
