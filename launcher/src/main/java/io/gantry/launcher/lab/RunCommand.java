package io.gantry.launcher.lab;

import io.gantry.launcher.client.Explanation;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.FisClient;
import io.gantry.launcher.lab.report.Reports;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.TerminalText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gantry chaos run}. */
@Command(
        name = "run",
        description = {
            "Run an experiment: load your application, inject faults, and check expectations.",
            "Exit codes: 0 passed, 1 an expectation was missed, 2 could not run.",
            "Example: gantry chaos run examples/experiments/zone-loss.yaml"
        })
public final class RunCommand implements Callable<Integer> {
    private static final int PASSED = 0;
    private static final int MISSED = 1;
    private static final int NOT_RUN = 2;

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(paramLabel = "FILE", description = "the experiment, in YAML or JSON")
    private Path file = Path.of("");

    @Option(names = "--json", description = "print the result as JSON")
    private boolean json;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "where to write the HTML report (default: NAME.html)")
    private @Nullable Path report;

    @Override
    public Integer call() {
        try {
            return run().passed() ? PASSED : MISSED;
        } catch (RuntimeException | InterruptedException failed) {
            Explanation.give(failed, spec.commandLine().getErr());
            return NOT_RUN;
        }
    }

    private ExperimentResult run() throws InterruptedException {
        Experiment experiment = ExperimentFile.read(file, template -> template.duration(remote.open()));
        Path html = reportFile(experiment);
        PrintStream progress = json ? System.err : System.out;
        CommandLine.ParseResult options = spec.commandLine().getParseResult();
        String cluster = options.hasMatchedOption("--cluster") || experiment.cluster() == null
                ? remote.cluster()
                : experiment.cluster();
        Remote installation = remote.open();
        FisClient.stopAbandoned(installation).forEach(progress::println);
        var fis = new FisClient(installation, experiment.name());
        var environment = new Environment(installation, cluster, experiment.service(), fis);
        // Stops the faults after a signal, and after an error while other faults run.
        Thread abort = Thread.ofPlatform().name("stop-faults").unstarted(fis::abort);
        Runtime.getRuntime().addShutdownHook(abort);
        ExperimentResult result = new ExperimentRunner(experiment, environment, progress).run();
        Runtime.getRuntime().removeShutdownHook(abort);
        System.out.print(json ? TerminalText.lines(result.toJson()) + '\n' : Summary.of(result));
        Reports.store(result, environment.remote().api(), System.err);
        try {
            Files.writeString(html, Reports.html(result));
        } catch (IOException failed) {
            throw new Failure("Cannot write %s: %s".formatted(html, failed), failed);
        }
        progress.println("Report: " + TerminalText.line(html));
        return result;
    }

    private Path reportFile(Experiment experiment) {
        Path html = (report == null ? Path.of(experiment.name() + ".html") : report)
                .toAbsolutePath()
                .normalize();
        if (html.equals(file.toAbsolutePath().normalize())) {
            throw new Failure("The report would overwrite the experiment. Choose another --report.");
        }
        Path written = Files.exists(html) ? html : html.getParent();
        if (written == null || Files.isDirectory(html) || !Files.isWritable(written)) {
            throw new Failure("Cannot write the report to %s. Choose another --report.".formatted(html));
        }
        return html;
    }
}
