package io.gantry.launcher;

import io.gantry.common.config.Settings;
import io.gantry.launcher.local.Signals;
import io.gantry.worker.WorkerAgent;
import io.gantry.worker.WorkerConfig;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a worker in the foreground. */
@Command(
        name = "worker",
        description = {
            "Run a worker in the foreground.",
            "GANTRY_* environment variables override the file; docs/operations/configuration.md lists the settings."
        })
final class WorkerCommand implements Callable<Integer> {
    private static final int SIGHUP_STATUS = 129;

    @Option(names = "--config", paramLabel = "FILE", description = "YAML configuration file")
    private @Nullable Path config;

    WorkerCommand() {}

    WorkerCommand(@Nullable Path config) {
        this.config = config;
    }

    @Override
    public Integer call() throws Exception {
        Settings settings = Settings.of(config, System.getenv());
        Foreground.applyLogLevel(settings);
        Foreground.followClockOffset(settings);
        WorkerConfig read = WorkerConfig.from(settings);
        return Foreground.run("worker", () -> start(read));
    }

    /** The systemd unit sends SIGHUP for a restart, and SIGTERM for a stop. */
    private static WorkerAgent start(WorkerConfig config) {
        WorkerAgent worker = WorkerAgent.start(config);
        Signals.handle("HUP", () -> {
            worker.announceRestart();
            Runtime.getRuntime().exit(SIGHUP_STATUS);
        });
        return worker;
    }
}
