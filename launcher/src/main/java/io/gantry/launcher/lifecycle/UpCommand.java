package io.gantry.launcher.lifecycle;

import io.gantry.launcher.chaos.Healing;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.local.Startup;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.options.ShapeOptions;
import io.gantry.launcher.text.Progress;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Starts an installation, or what of it does not run. */
@Command(name = "up", description = "Start the local nodes and workers that are not running.")
public final class UpCommand implements Callable<Integer> {
    @Mixin
    private final HomeOption home = new HomeOption();

    @Mixin
    private final ShapeOptions shape = new ShapeOptions();

    @Override
    public Integer call() {
        var progress = new Progress(System.out);
        Layout layout = home.layout();
        Exclusive.run(layout, () -> start(layout, progress));
        return 0;
    }

    private void start(Layout layout, Progress progress) {
        Installation installation = shape.installation(layout, false);
        var session = new Session(installation, new Supervisor(layout, Distribution.own()));
        new Healing(session).run(false).forEach(progress::done);
        new Startup(session, progress).run();
        System.out.println();
        System.out.print(new StatusReport(session).text());
    }
}
