package io.gantry.launcher.lifecycle;

import io.gantry.launcher.chaos.Healing;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.options.ChoiceOptions;
import io.gantry.launcher.options.EndpointOptions;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.options.JsonOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows what runs. */
@Command(name = "status", description = "Show nodes, workers, services and tasks.")
public final class StatusCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Mixin
    private final HomeOption home = new HomeOption();

    @Mixin
    private final EndpointOptions endpoint = new EndpointOptions();

    @Mixin
    private final ChoiceOptions choice = new ChoiceOptions();

    @Override
    public Integer call() {
        Remote elsewhere = endpoint.open(home.layout(), choice);
        if (elsewhere != null) {
            var report = new RemoteStatusReport(choice.of(elsewhere));
            if (!json.print(report::json)) {
                System.out.print(report.text());
            }
            return report.hasQuorum() ? 0 : 1;
        }
        Session session = Session.open(home.layout());
        var healing = new Healing(session);
        if (healing.isNeeded()) {
            // Whoever does faults holds the lock, so what is found without it was left behind.
            var notes = json.isSelected() ? System.err : System.out;
            Exclusive.tryRun(home.layout(), () -> healing.run(true).forEach(notes::println));
        }
        var report = new StatusReport(session, choice::of);
        if (!json.print(report::json)) {
            System.out.print(report.text());
        }
        return 0;
    }
}
