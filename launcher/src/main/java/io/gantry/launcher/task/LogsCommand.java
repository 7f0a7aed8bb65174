package io.gantry.launcher.task;

import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.LogFile;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.TerminalText;
import io.gantry.launcher.text.Times;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints what tasks have logged, or the ends of the logs of nodes and workers. */
@Command(
        name = "logs",
        description = {
            "Print the logs of a task, service, node or worker.",
            "Without arguments, prints the latest log lines of all local nodes and workers."
        })
public final class LogsCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    private static final long STEP_MILLIS = 200;
    private static final int LINES_OF_A_PROCESS = 50;

    /** No task's id begins like this: it has hexadecimal digits only. */
    private static final Pattern MEMBER = Pattern.compile("[nw][0-9]+");

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(
            arity = "0..*",
            paramLabel = "TASK [CONTAINER] | SERVICE [CONTAINER] | NODE",
            description =
                    "a task (ARN, id or id prefix) or service (name or ARN), and optionally one container; or local nodes and workers, such as n1 or w2")
    private List<String> names = List.of();

    @Option(
            names = {"-f", "--follow"},
            description = "print new lines until interrupted")
    private boolean follow;

    @Option(
            names = {"-n", "--lines", "--tail"},
            paramLabel = "N",
            description = "number of latest lines (default: all for a container, 50 for a node or worker)")
    private @Nullable Integer lines;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "only lines after this time, such as 10m, 2h or 2026-01-31T12:00:00Z; for containers only")
    private @Nullable String since;

    @Option(
            names = {"-t", "--timestamps"},
            description = "show each line's timestamp; for containers only")
    private boolean timestamps;

    @Override
    public Integer call() {
        if (lines != null && lines < 0) {
            throw new Failure("--lines must not be negative.");
        }
        boolean ofMembers = names.stream().allMatch(name -> MEMBER.matcher(name).matches());
        if (!ofMembers || remote.elsewhere()) {
            return ofTask();
        }
        if (since != null || timestamps) {
            throw new Failure("--since and --timestamps are for logs of tasks.");
        }
        return ofMembers();
    }

    private int ofTask() {
        if (names.isEmpty() || names.size() > 2) {
            throw new Failure("Name one task or service, and one of its containers or none.");
        }
        Long sinceSeconds =
                since == null ? null : Times.since(since, Instant.now()).getEpochSecond();
        var wish = new TaskLogs.Wish(follow, lines, sinceSeconds, timestamps, json.isSelected());
        return new TaskLogs(remote.open(), remote.cluster(), wish)
                .print(names.getFirst(), names.size() == 2 ? names.getLast() : null);
    }

    private int ofMembers() {
        Layout layout = remote.layout();
        Installation installation = Installation.open(layout);
        List<LocalProcess> members = names.isEmpty()
                ? installation.members()
                : names.stream().map(installation::member).toList();
        int count = lines == null ? LINES_OF_A_PROCESS : lines;
        Map<LocalProcess, LogFile> files = new LinkedHashMap<>();
        members.forEach(member -> files.put(member, LogFile.fromEnd(layout.log(member))));
        for (LocalProcess member : members) {
            print(member, members, LogFile.lastLines(layout.log(member), count));
        }
        while (follow) {
            files.forEach((member, file) -> print(member, members, file.newLines()));
            Patience.rest(STEP_MILLIS);
        }
        return 0;
    }

    private void print(LocalProcess member, List<LocalProcess> all, List<String> lines) {
        String prefix = all.size() == 1 ? "" : member.name() + "  ";
        for (String line : lines) {
            if (!json.print(() -> Map.of("process", member.name(), "message", line))) {
                System.out.println(TerminalText.output(prefix + line));
            }
        }
    }
}
