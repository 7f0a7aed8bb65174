package io.gantry.launcher.lab;

import io.gantry.launcher.lab.journal.Journal;
import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LogFile;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.TerminalText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;

/** A detached process that heals an experiment's faults if its command is killed or stalls. */
@Command(name = "watchdog", hidden = true)
public final class WatchdogCommand implements Callable<Integer> {
    private static final List<String> FORWARDED_OPTIONS =
            List.of("--home", "--endpoint", "--ca-file", "--credentials", "--region");
    private static final String READY = "ready";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /** How long after a fault's end the command has to heal it. */
    private static final Duration GRACE = Duration.ofSeconds(15);

    private static final Duration MAX_RETRY_TIME = Duration.ofHours(1);
    private static final long POLL_MILLIS = 250;
    private static final long RETRY_MILLIS = 5_000;

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters
    private Path directory = Path.of("");

    /** Starts a watchdog for the installation that the options name, and waits until it is ready. */
    static void start(Journal journal, ParseResult options) {
        Path home = Distribution.own().home();
        var command = new ArrayList<>(List.of(
                "setsid",
                "--fork",
                Distribution.java().toString(),
                "@" + home.resolve("jvm/launcher.args"),
                "-jar",
                home.resolve("lib/gantry.jar").toString(),
                "chaos",
                "watchdog",
                journal.directory().toString()));
        for (OptionSpec option : options.matchedOptionsSet()) {
            if (FORWARDED_OPTIONS.contains(option.longestName())) {
                option.originalStringValues().forEach(value -> command.add(option.longestName() + '=' + value));
            }
        }
        Path log = journal.directory().resolve("watchdog.log");
        try {
            new ProcessBuilder(command)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException failed) {
            throw new Failure("Cannot start the watchdog: " + failed.getMessage(), failed);
        }
        Path ready = journal.directory().resolve(READY);
        if (Patience.await(START_TIMEOUT, () -> Files.exists(ready) ? ready : null) == null) {
            throw new Failure("The watchdog did not start: " + String.join("\n", LogFile.lastLines(log, 5)));
        }
    }

    @Override
    public Integer call() {
        Healer healer = Healer.open(remote);
        var journal = new Journal(directory);
        Layout.write(directory.resolve(READY), ProcessHandle.current().pid() + "\n");
        while (journal.ownerRuns() && Files.exists(directory)) {
            long overdue = System.currentTimeMillis() - GRACE.toMillis();
            attempt(() -> journal.heal(entry -> entry.endMillis() < overdue, healer));
            Patience.rest(POLL_MILLIS);
        }
        return Patience.await(MAX_RETRY_TIME, () -> attempt(() -> journal.close(healer))) == null ? 1 : 0;
    }

    /** Null, after a pause, if healing failed. */
    private static @Nullable List<String> attempt(Supplier<List<String>> healing) {
        try {
            return healing.get();
        } catch (Failure failed) {
            System.err.println(TerminalText.lines(failed.getMessage()));
            Patience.rest(RETRY_MILLIS);
            return null;
        }
    }
}
