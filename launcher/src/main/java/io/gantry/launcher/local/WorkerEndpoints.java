package io.gantry.launcher.local;

import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import java.time.Duration;
import java.util.List;

/** Lets the workers of this machine know of other nodes. */
public final class WorkerEndpoints {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private WorkerEndpoints() {}

    /** Starts them anew, which their tasks survive: a worker knows the nodes it was started with. */
    public static void follow(Installation installation, Supervisor supervisor, Progress progress) {
        List<LocalProcess> running = supervisor.running(installation.workerMembers());
        for (LocalProcess worker : running) {
            stop(supervisor, worker);
            supervisor.start(worker);
        }
        if (!running.isEmpty()) {
            progress.done(Startup.names(running) + " started anew with the new nodes, tasks kept");
        }
    }

    /** Stops a worker if it runs; its tasks go on. */
    static void stop(Supervisor supervisor, LocalProcess worker) {
        ProcessId process = supervisor.find(worker);
        if (process != null) {
            process.terminate();
            if (Patience.await(LIMIT, () -> process.runs() ? null : "ended") == null) {
                process.kill();
                Patience.await(LIMIT, () -> process.runs() ? null : "ended");
            }
        }
    }
}
