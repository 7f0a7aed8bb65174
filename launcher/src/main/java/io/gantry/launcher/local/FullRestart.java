package io.gantry.launcher.local;

import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades an installation whose nodes are too old to run beside this release: stops all processes, but no task, and
 * then starts them all.
 */
public final class FullRestart {
    private FullRestart() {}

    public static boolean isNeeded(Session session) {
        return !outdatedNodes(session).isEmpty();
    }

    /** Fails if a process of this release could not work with the running nodes. */
    public static void requireNotNeeded(Session session) {
        List<LocalProcess> outdated = outdatedNodes(session);
        if (!outdated.isEmpty()) {
            throw new Failure(
                    "A release before %s runs on %s, and cannot work beside this release. Run \"gantry restart\" without a name: it stops all processes and starts them again, and tasks keep running."
                            .formatted(FeatureLevel.MINIMUM.release(), Startup.names(outdated)));
        }
    }

    private static List<LocalProcess> outdatedNodes(Session session) {
        return session.supervisor().running(session.installation().controlPlane()).stream()
                .filter(node -> isOutdated(session.pages().status(node)))
                .toList();
    }

    private static boolean isOutdated(@Nullable NodeStatus status) {
        Integer level = status == null ? null : status.knownLevel();
        return level != null && !FeatureLevel.MINIMUM.isIn(level);
    }

    public static void run(Session session, Progress progress) {
        Installation installation = session.installation();
        Supervisor supervisor = session.supervisor();
        installation.members().forEach(installation::saveConfig);
        progress.done("the nodes are too old for a rolling restart, so all processes stop first; tasks keep running");
        supervisor.stop(installation.workerMembers(), progress);
        new LocalMachines(installation, supervisor).stopWorkers(progress);
        supervisor.stop(installation.controlPlane(), progress);
        new Startup(session, progress).run();
    }
}
