package io.gantry.launcher.local;

import io.gantry.common.config.Settings;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Starts and finds the processes of an installation; their pid files outlive the launcher. */
public final class Supervisor {
    // Of the shell that calls us; a process that took them would pose as another one.
    private static final Set<String> OWN_SETTINGS = Set.of(
            "GANTRY_HOME",
            "GANTRY_NODE_ID",
            "GANTRY_PEERS",
            "GANTRY_JOIN",
            "GANTRY_ADDRESS",
            "GANTRY_DATA_DIR",
            "GANTRY_LISTEN",
            "GANTRY_PUBLIC_URL",
            "GANTRY_ROOT_CREDENTIALS",
            "GANTRY_CREDENTIALS_FILE",
            "GANTRY_ENDPOINTS",
            "GANTRY_ENGINE",
            "GANTRY_CPU",
            "GANTRY_MEMORY",
            "GANTRY_METADATA_PORT",
            "GANTRY_METRICS_ADDRESS",
            "GANTRY_TUNNEL_PORT",
            "GANTRY_REGION");

    // Where no processor was to spare, 15 leaders were replaced within 1.0 s; within 2.0 s when
    // nodes
    // had to wait for their turn.
    private static final List<String> BEFORE_OTHERS = List.of("nice", "-n", "-5");

    // The address as such: the name of the loopback may stand for an IPv6 one.
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral(LocalProcess.HOST);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Layout layout;
    private final Distribution distribution;

    public Supervisor(Layout layout, Distribution distribution) {
        this.layout = layout;
        this.distribution = distribution;
    }

    public @Nullable ProcessId find(LocalProcess member) {
        ProcessId known;
        try {
            known = ProcessId.parse(Files.readString(layout.pid(member)));
        } catch (IOException neverStarted) {
            return null;
        }
        return known != null && known.runs() ? known : null;
    }

    public List<LocalProcess> running(List<LocalProcess> members) {
        return members.stream().filter(member -> find(member) != null).toList();
    }

    /** Says of every port that is taken by others, and by whom it is wanted. */
    public static void checkPorts(List<LocalProcess> members) {
        var taken = new ArrayList<String>();
        for (LocalProcess member : members) {
            for (int port : member.ports()) {
                if (!isFree(port)) {
                    taken.add("Port %d, which %s needs, is taken; \"ss -ltnp 'sport = :%d'\" tells by whom."
                            .formatted(port, member.name(), port));
                }
            }
        }
        if (!taken.isEmpty()) {
            taken.add("Free it, or choose others with \"--port\" (a new installation only).");
            throw new Failure(String.join(System.lineSeparator(), taken));
        }
    }

    static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(LOOPBACK, port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    /** The process runs on when the launcher and its terminal are gone. */
    public ProcessId start(LocalProcess member) {
        var command = new ArrayList<String>();
        command.add("setsid");
        command.addAll(priority(member));
        command.addAll(ProcessUserGroup.prefix(member));
        command.addAll(distribution.command(member, layout.log(member)));
        command.addAll(List.of("--config", layout.config(member).toString()));
        Path output = layout.output(member);
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectOutput(output.toFile());
        builder.environment().keySet().removeAll(OWN_SETTINGS);
        builder.environment().putAll(addedVariables(member));
        try {
            PrivateDirectory.ensure(layout.data(member));
            Process process = builder.start();
            ProcessId id = ProcessId.of(process.pid());
            if (id == null) {
                throw new Failure(member.name() + " ended at once; see " + output);
            }
            Layout.write(layout.pid(member), id + "\n");
            return id;
        } catch (IOException refused) {
            String message = "%s cannot start: %s".formatted(member.name(), refused.getMessage());
            throw new Failure(message, refused);
        }
    }

    /** Fails if this release would not start a node with its settings. */
    public void validateSettings(LocalProcess node) {
        NodeSettings.read(Settings.of(layout.config(node), environment(node)));
    }

    /** The variables that a member is started with. */
    private Map<String, String> environment(LocalProcess member) {
        var environment = new HashMap<>(System.getenv());
        environment.keySet().removeAll(OWN_SETTINGS);
        environment.putAll(addedVariables(member));
        return environment;
    }

    private Map<String, String> addedVariables(LocalProcess member) {
        var added = new HashMap<String, String>();
        if (member.isNode()) {
            added.put("GANTRY_LOCAL_HOME", layout.home().toAbsolutePath().toString());
        }
        added.put("GANTRY_CLOCK_OFFSET_FILE", layout.clockOffset(member).toString());
        return added;
    }

    /** Stops those of the members that run, all at once. */
    public void stop(List<LocalProcess> members, Progress progress) {
        List<LocalProcess> running = running(members);
        if (running.isEmpty()) {
            return;
        }
        List<ProcessId> processes =
                running.stream().map(this::find).filter(Objects::nonNull).toList();
        processes.forEach(ProcessId::terminate);
        boolean stopped = awaitEnd(processes);
        processes.forEach(ProcessId::kill);
        awaitEnd(processes);
        progress.done(Startup.names(running) + (stopped ? " stopped" : " killed, as they did not stop"));
    }

    private static boolean awaitEnd(List<ProcessId> processes) {
        return Patience.await(STOP_TIMEOUT, () -> processes.stream().anyMatch(ProcessId::runs) ? null : "ended")
                != null;
    }

    /** What a command begins with for a node, where that may be, to come before tasks. */
    private static List<String> priority(LocalProcess member) {
        return member.isNode() && Tool.isRoot() && Tool.succeeds(BEFORE_OTHERS, "true") ? BEFORE_OTHERS : List.of();
    }

    /** What a process that ended by itself said last. */
    String lastWords(LocalProcess member) {
        return "%s stopped. The end of %s:%n%s"
                .formatted(member.name(), layout.log(member), String.join(System.lineSeparator(), lastLines(member)));
    }

    private List<String> lastLines(LocalProcess member) {
        var lines = new ArrayList<String>();
        for (Path file : List.of(layout.log(member), layout.output(member))) {
            lines.addAll(LogFile.lastLines(file, 8));
        }
        return lines;
    }

    /** Waits for a condition while starting members make progress; false once they have stalled. */
    boolean awaitStart(List<LocalProcess> members, BooleanSupplier condition) {
        // Written data does not count: a member that is up already could write without end.
        StartWait.Probe<RuntimeException> resident = () -> OptionalLong.of(members.stream()
                .map(this::find)
                .mapToLong(process -> process == null ? 0 : process.residentMib())
                .sum());
        return StartWait.await(() -> condition.getAsBoolean() ? "started" : null, resident, () -> {}) != null;
    }
}
