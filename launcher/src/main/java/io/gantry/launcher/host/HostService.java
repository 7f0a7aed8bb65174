package io.gantry.launcher.host;

import io.gantry.launcher.local.Distribution;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.LogFile;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.local.StartWait;
import io.gantry.launcher.local.Tool;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a machine's node or worker as a systemd unit, or in the background where systemd does not run.
 *
 * @param home where the package is unpacked
 */
record HostService(HostFiles files, Kind kind, Path home, Progress progress) {
    private static final Path LINK = Path.of("/opt/gantry");
    private static final Path PACKAGED_UNITS = Path.of("usr/lib/systemd/system");
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** The service of the package that this process runs from. */
    static HostService of(HostFiles files, Kind kind, Progress progress) throws IOException {
        Path home = Distribution.own().home();
        if (!Files.isDirectory(home.resolve("systemd"))) {
            throw new Failure(
                    "This command needs the package: make it with \"./gantry package\", unpack it in /opt and run its bin/gantry.");
        }
        // Upgrades move the link.
        boolean linked = Files.exists(LINK) && Files.isSameFile(LINK, home);
        var service = new HostService(files, kind, linked ? LINK : home, progress);
        String path = service.home().toString();
        if (service.hasSystemd() && (!path.matches("[\\w./+-]+") || path.matches("/(home|root|tmp|var/tmp)(/.*)?"))) {
            throw new Failure(
                    "The systemd units cannot run Gantry from %s: unpack the package in /opt.".formatted(home));
        }
        return service;
    }

    boolean hasSystemd() {
        return files.root().getNameCount() == 0 && Files.isDirectory(Path.of("/run/systemd/system"));
    }

    private String unit() {
        return "gantry-" + kind.command() + ".service";
    }

    private Path log() {
        return files.root().resolve("var/log/gantry/" + kind.command() + ".log");
    }

    /** What the latest process printed outside its log, which is rotated; such as why it did not start. */
    private Path output() {
        return log().resolveSibling(kind.command() + ".out");
    }

    private Path pidFile() {
        return files.data(kind).resolveSibling(kind.command() + ".pid");
    }

    private Path unitFile() {
        return files.root().resolve("etc/systemd/system").resolve(unit());
    }

    /** Stops the service, and keeps it from starting again. */
    void remove() throws IOException {
        if (hasSystemd() && Tool.succeeds(List.of(), "systemctl", "cat", unit())) {
            Tool.run("", List.of("systemctl", "disable", "--now", unit()));
        }
        ProcessId background = hasSystemd() ? null : process();
        if (background != null) {
            background.terminate();
            var _ = Patience.await(STOP_TIMEOUT, () -> background.runs() ? null : "stopped");
            background.kill();
        }
        Files.deleteIfExists(pidFile());
        if (Files.deleteIfExists(unitFile()) && hasSystemd()) {
            Tool.run("", List.of("systemctl", "daemon-reload"));
        }
        progress.done("the %s is stopped".formatted(kind.command()));
    }

    /** Writes the unit unless there is one, and starts the service unless it runs. */
    void start() throws IOException {
        Path unit = unitFile();
        if (!Files.exists(unit)
                && !Files.exists(files.root().resolve(PACKAGED_UNITS).resolve(unit()))) {
            String text = Files.readString(home.resolve("systemd").resolve(unit()));
            HostFiles.write(unit, text.replace(LINK.toString(), home.toString()), HostFiles.PUBLIC);
            progress.done("wrote " + unit);
        }
        if (hasSystemd()) {
            startUnit();
        } else if (process() == null) {
            startInBackground();
        }
    }

    private void startUnit() throws IOException {
        if (kind == Kind.CONTROL_PLANE) {
            Tool.run(
                    "",
                    List.of(
                            "systemd-sysusers",
                            home.resolve("systemd/gantry.sysusers.conf").toString()));
            Tool.run("", List.of("chgrp", "gantry", files.config(kind).toString()));
            Tool.run(
                    "", List.of("chown", "-R", "gantry:gantry", files.data(kind).toString()));
        }
        Tool.run("", List.of("systemctl", "daemon-reload"));
        Tool.run("", List.of("systemctl", "enable", "--now", unit()));
        // Neither systemctl nor ufw syncs what it writes.
        Tool.run("", List.of("sync", "-f", "/etc"));
        progress.done(unit() + " is enabled and started");
    }

    private void startInBackground() throws IOException {
        HostFiles.createParents(log());
        var builder = new ProcessBuilder(
                        "setsid",
                        home.resolve("bin/gantry").toString(),
                        kind.command(),
                        "--config",
                        files.config(kind).toString())
                .directory(new File("/"))
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(output().toFile());
        // As under systemd, the caller's variables do not override the configuration.
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("AWS_")
                        ? !name.equals("AWS_EC2_METADATA_DISABLED")
                        : name.startsWith("GANTRY_"));
        builder.environment().put("GANTRY_JAVA_OPTS", "-Dgantry.log=" + log());
        long pid = builder.start().pid();
        HostFiles.write(pidFile(), ProcessId.of(pid) + "\n", HostFiles.PUBLIC);
        progress.done(
                "without systemd, the %s runs in the background as process %d and logs to %s; after a reboot, run this command again"
                        .formatted(kind.command(), pid, log()));
    }

    private @Nullable ProcessId process() throws IOException {
        if (hasSystemd()) {
            String pid = Tool.run("", List.of("systemctl", "show", "--value", "-p", "MainPID", unit()));
            return ProcessId.of(Long.parseLong(pid.strip()));
        }
        ProcessId known = Files.exists(pidFile()) ? ProcessId.parse(Files.readString(pidFile())) : null;
        return known != null && known.runs() ? known : null;
    }

    /** Polls for an answer while the service makes progress; then fails with the end of its log. */
    <T> T await(String what, Supplier<@Nullable T> poll) throws IOException {
        var probe = new StartWait.Probe<IOException>() {
            private @Nullable ProcessId known;

            @Override
            public OptionalLong sizeMib() throws IOException {
                known = known != null && known.runs() ? known : process();
                if (known != null) {
                    return OptionalLong.of(known.residentMib() + known.writtenMib());
                }
                // systemd starts it again.
                return hasSystemd() ? OptionalLong.of(0) : OptionalLong.empty();
            }
        };
        T answer = StartWait.await(
                poll, probe, () -> progress.done("waiting for the %s to %s".formatted(kind.command(), what)));
        if (answer != null) {
            return answer;
        }
        String lines = hasSystemd()
                ? Tool.run("", List.of("journalctl", "--no-pager", "-o", "cat", "-n", "10", "-u", unit()))
                : Stream.of(log(), output())
                        .flatMap(file -> LogFile.lastLines(file, 10).stream())
                        .collect(Collectors.joining("\n"));
        throw new Failure("The %s did not %s. Correct the cause and run this command again. Its log ends with:%n%s"
                .formatted(kind.command(), what, lines));
    }

    /** The body of a service's page; null unless it answers with status 200. */
    static @Nullable String get(HttpClient http, HttpRequest.Builder request) {
        try {
            var response = http.send(request.timeout(Duration.ofSeconds(5)).build(), BodyHandlers.ofString());
            return response.statusCode() == 200 ? response.body() : null;
        } catch (IOException notYet) {
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure("Interrupted.", interrupted);
        }
    }
}
