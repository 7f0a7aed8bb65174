package io.gantry.launcher.lifecycle;

import io.gantry.launcher.chaos.Healing;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.Leftovers;
import io.gantry.launcher.local.LocalMachines;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Progress;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stops an installation with its tasks. */
@Command(
        name = "down",
        description = {
            "Stop the local installation and its tasks.",
            "Data is kept, and the next \"gantry up\" restarts the services."
        })
public final class DownCommand implements Callable<Integer> {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Option(names = "--wipe", description = "also delete all data")
    private boolean wipe;

    @Override
    public Integer call() {
        Layout layout = home.layout();
        if (!Installation.exists(layout)) {
            System.out.println("Nothing is installed in " + layout.home());
            return 0;
        }
        var progress = new Progress(System.out);
        var supervisor = new Supervisor(layout, Distribution.own());
        var session = new Session(Installation.open(layout), supervisor);
        Exclusive.run(layout, () -> {
            // A process that is stopped does not hear that it should end.
            new Healing(session).run(false).forEach(progress::done);
            stop(supervisor, session.installation(), progress);
        });
        if (wipe) {
            layout.wipe();
            progress.done("data removed");
        }
        return 0;
    }

    private static void stop(Supervisor supervisor, Installation installation, Progress progress) {
        // Workers go first: they would report their tasks' end, and replacements would start.
        supervisor.stop(installation.workerMembers(), progress);
        var leftovers = new Leftovers(installation);
        leftovers.stopDataPlanes();
        int tasks = leftovers.stop();
        leftovers.stopGuards();
        String what =
                installation.engine() == Installation.ContainerEngineKind.DOCKER ? "containers" : "processes of tasks";
        progress.done("%d %s removed".formatted(tasks, what));
        supervisor.stop(installation.controlPlane(), progress);
        // After the nodes, which would replace them.
        new LocalMachines(installation, supervisor).stopAll();
        leftovers.removeNetworks();
    }
}
