package io.gantry.launcher.doctor;

import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.options.HomeOption;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.text.TerminalText;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Checks this machine. */
@Command(
        name = "doctor",
        description = {
            "Check this machine, and say how to fix each finding.",
            "Checks the node, the worker or the local installation that the machine has, or else whether it could be a worker. Exits with 1 if a finding is an error."
        })
public final class DoctorCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Mixin
    private final HomeOption home = new HomeOption();

    @Option(
            names = "--root",
            paramLabel = "DIR",
            description = "look for etc and var below this directory, as given to init or join")
    private @Nullable Path root;

    @Override
    public Integer call() {
        var checks = new MachineChecks();
        var files = new HostFiles(
                root == null ? Path.of("/") : root.toAbsolutePath().normalize());
        boolean local = root == null && Installation.exists(home.layout());
        if (local) {
            checks.checkLocalInstallation(home.layout());
        }
        if (!checks.checkServices(files) && !local) {
            checks.checkUnjoined(files);
        }
        DoctorReport report = checks.report();
        if (!json.print(report::json)) {
            System.out.print(report.text());
        }
        return report.hasErrors() ? 1 : 0;
    }

    /** Prints the findings about a machine that has just joined. It never fails the caller. */
    public static void printFindings(HostFiles files) {
        try {
            var checks = new MachineChecks();
            checks.checkServices(files);
            System.out.print(checks.report().afterJoin());
        } catch (RuntimeException failure) {
            System.out.println(TerminalText.line("The machine was not checked: " + failure.getMessage()));
        }
    }
}
