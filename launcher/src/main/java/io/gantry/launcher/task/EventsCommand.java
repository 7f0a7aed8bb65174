package io.gantry.launcher.task;

import io.gantry.launcher.client.EventFeed;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.TerminalText;
import io.gantry.launcher.text.Times;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Prints what happens to tasks, machines and services. */
@Command(
        name = "events",
        description = {
            "Print the task, worker and service events of a cluster.",
            "Every node also serves them at GET /events, in EventBridge's format."
        })
public final class EventsCommand implements Callable<Integer> {
    private static final Map<String, String> TYPES = Map.of(
            "task", "ECS Task State Change",
            "instance", "ECS Container Instance State Change",
            "service", "ECS Service Action",
            "deployment", "ECS Deployment State Change");

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Option(
            names = {"-f", "--follow"},
            description = "print new events until interrupted")
    private boolean follow;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description =
                    "only events after this time, such as 10m, 2h or 2026-01-31T12:00:00Z (default: 1h; with -f, now)")
    private @Nullable String since;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            split = ",",
            description = "event types, separated by commas: task, instance, service or deployment")
    private List<String> types = List.of();

    @Option(names = "--service", paramLabel = "NAME", description = "only events of this service")
    private @Nullable String service;

    @Option(names = "--task", paramLabel = "TASK", description = "only events of this task (ARN or id)")
    private @Nullable String task;

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            description = "only events of tasks that reached this status, such as STOPPED")
    private @Nullable String status;

    @Option(names = "--json", description = "print one EventBridge event per line")
    private boolean json;

    @Override
    public Integer call() {
        ObjectNode request = JsonMapper.shared().createObjectNode();
        request.put("cluster", remote.cluster());
        request.put("follow", Boolean.toString(follow));
        put(request, "service", service);
        put(request, "task", task);
        put(request, "last-status", status);
        if (!types.isEmpty()) {
            request.put(
                    "detail-type",
                    String.join(",", types.stream().map(this::type).toList()));
        }
        if (since != null || !follow) {
            String from = since == null ? "1h" : since;
            request.put("since", Times.since(from, Instant.now()).toString());
        }
        new EventFeed(remote.open().api(), request).read(this::print);
        return 0;
    }

    private static void put(ObjectNode request, String name, @Nullable String value) {
        if (value != null) {
            request.put(name, value);
        }
    }

    private String type(String given) {
        String type = TYPES.get(given);
        if (type == null) {
            throw new Failure("--type must be task, instance, service or deployment, not '%s'.".formatted(given));
        }
        return type;
    }

    private void print(EventFeed.Item item) {
        if (item.isMissing()) {
            System.err.println("Some events are missing here: this node has not seen them.");
            return;
        }
        JsonNode event = JsonMapper.shared().readTree(item.data());
        System.out.println(json ? TerminalText.lines(item.data()) : EventLine.of(event, ZoneId.systemDefault()));
    }
}
