package io.gantry.launcher.lifecycle;

import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.FullRestart;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.RollingRestart;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Restarts processes one after the other, so that the installation serves all the time. */
@Command(
        name = "restart",
        description = {
            "Restart local nodes and workers one at a time.",
            "They restart with the current build. A leader transfers leadership first, and each node catches up before the next restarts. Tasks keep running while their worker restarts. From release 0.3.0 or earlier, all processes stop before any starts."
        })
public final class RestartCommand implements Callable<Integer> {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Parameters(
            arity = "0..*",
            paramLabel = "NODE",
            description = "node or worker, such as n1 or w2 (default: all nodes, then all workers)")
    private List<String> names = List.of();

    @Override
    public Integer call() {
        Layout layout = home.layout();
        Session session = Session.open(layout);
        Installation installation = session.installation();
        List<LocalProcess> chosen = names.isEmpty()
                ? installation.members()
                : names.stream().distinct().map(installation::member).toList();
        var progress = new Progress(System.out);
        Exclusive.run(layout, () -> {
            // A node that has stopped would stay down.
            chosen.stream().filter(LocalProcess::isNode).forEach(session.supervisor()::validateSettings);
            if (names.isEmpty() && FullRestart.isNeeded(session)) {
                FullRestart.run(session, progress);
            } else {
                FullRestart.requireNotNeeded(session);
                new RollingRestart(session, progress).run(ordered(session, chosen));
            }
        });
        return 0;
    }

    /** Nodes before workers, and the leader as the last of the nodes: it has to move only once. */
    private static List<LocalProcess> ordered(Session session, List<LocalProcess> chosen) {
        var followers = new ArrayList<LocalProcess>();
        var leaders = new ArrayList<LocalProcess>();
        for (LocalProcess member : chosen) {
            if (member.isNode()) {
                (RollingRestart.leads(session, member) ? leaders : followers).add(member);
            }
        }
        followers.addAll(leaders);
        chosen.stream().filter(member -> !member.isNode()).forEach(followers::add);
        return followers;
    }
}
