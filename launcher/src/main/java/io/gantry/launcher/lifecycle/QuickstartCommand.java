package io.gantry.launcher.lifecycle;

import io.gantry.launcher.admin.ConsoleCommand;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Exclusive;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.local.Startup;
import io.gantry.launcher.local.Supervisor;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.options.ShapeOptions;
import io.gantry.launcher.sample.Sample;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.ShellText;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** From nothing to a service that answers. */
@Command(name = "quickstart", description = "Start Gantry and deploy a sample web service.")
public final class QuickstartCommand implements Callable<Integer> {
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
        Installation installation = shape.installation(layout, true);
        var session = new Session(installation, new Supervisor(layout, Distribution.own()));
        new Startup(session, progress).run();
        print(session, new Sample(session, progress).deploy());
    }

    private static void print(Session session, Sample.Deployed sample) {
        System.out.println();
        System.out.print(new StatusReport(session).text());

        Credentials credentials = session.credentials();
        if (credentials == null) {
            throw new Failure("The credentials are gone.");
        }
        System.out.printf(
                """

                export AWS_ENDPOINT_URL=%s
                export AWS_REGION=%s AWS_DEFAULT_REGION=%s
                export AWS_ACCESS_KEY_ID=%s
                export AWS_SECRET_ACCESS_KEY=%s

                The service and its reply:
                %s  %s

                Console (this link signs you in once; "gantry console" prints a new one):
                %s

                Try next:
                %s
                """,
                session.installation().controlPlane().getFirst().url(),
                session.region(),
                session.region(),
                credentials.accessKey(),
                credentials.secret(),
                sample.url(),
                sample.reply(),
                ConsoleCommand.link(session.remote()),
                nextCommands());
    }

    /** The start scripts pass the name that they were called by, and where the examples are. */
    private static String nextCommands() {
        String gantry = ShellText.word(System.getProperty("gantry.command", "gantry"));
        Path examples = Path.of(System.getProperty("gantry.examples", "examples"));
        Path here = Path.of("").toAbsolutePath();
        Path experiment = (examples.startsWith(here) ? here.relativize(examples) : examples)
                .resolve("experiments/zone-loss.yaml");
        return """
    %1$s tasks
    %1$s chaos run %2$s
    eval "$(%1$s env)" && aws ecs update-service --service %3$s --desired-count 4\
    """.formatted(gantry, ShellText.word(experiment.toString()), Sample.SERVICE);
    }
}
