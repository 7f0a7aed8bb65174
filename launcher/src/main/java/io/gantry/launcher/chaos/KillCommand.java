package io.gantry.launcher.chaos;

import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.text.Failure;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Ends processes the hard way, to see what the others make of it. */
@Command(
        name = "kill",
        description = {"Kill local nodes or workers with SIGKILL.", "\"gantry up\" starts them again."})
public final class KillCommand implements Callable<Integer> {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Parameters(arity = "1..*", paramLabel = "NODE", description = "node or worker, such as n1 or w2")
    private List<String> names = List.of();

    @Override
    public Integer call() {
        Layout layout = home.layout();
        Installation installation = Installation.open(layout);
        var supervisor = new Supervisor(layout, Distribution.own());
        List<LocalProcess> members = names.stream().map(installation::member).toList();
        for (LocalProcess member : members) {
            ProcessId process = supervisor.find(member);
            if (process == null) {
                throw new Failure(member.name() + " does not run.");
            }
            process.kill();
            System.out.printf("%s (pid %d) killed%n", member.name(), process.pid());
        }
        return 0;
    }
}
