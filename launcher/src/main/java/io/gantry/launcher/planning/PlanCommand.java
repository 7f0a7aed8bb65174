package io.gantry.launcher.planning;

import io.gantry.launcher.admin.DrainProgress;
import io.gantry.launcher.client.Finder;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.TerminalText;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Shows what would happen, without doing it. */
@Command(
        name = "plan",
        description = {
            "Preview a service update or a worker drain.",
            "Shows which tasks would start and stop, where and in which order, and the service events.",
            "Changes nothing: the scheduler runs on a copy of the cluster, and assumes that tasks start, stop and pass health checks within ten seconds."
        },
        subcommands = {PlanCommand.UpdateService.class, PlanCommand.Drain.class})
public final class PlanCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "What: update-service or drain?");
    }

    private static int show(Remote plane, RemoteOptions remote, JsonOption json, ObjectNode request) {
        JsonNode answer = plane.api().operate("plan", request.put("cluster", remote.cluster()));
        if (json.print(() -> new PlacementJson(plane.reader().workers(remote.cluster())).plan(answer))) {
            return 0;
        }
        Map<String, String> names = WhyCommand.WorkerNames.of(plane.reader(), remote.cluster());
        System.out.print(text(answer, names));
        return 0;
    }

    /** What happens in each round. */
    public static String text(JsonNode answer, Map<String, String> names) {
        List<String> left = DrainProgress.sentences(answer);
        if (answer.path("steps").isEmpty() && left.isEmpty()) {
            return "Nothing would happen.%n".formatted();
        }
        var table = new Table("AFTER", "WHAT", "GROUP", "DEFINITION", "WORKER");
        for (JsonNode step : answer.path("steps")) {
            String after = step.path("afterSeconds").asLong() + " s";
            rows(table, after, "start", step.path("started"), names);
            rows(table, after, "stop", step.path("stopped"), names);
        }
        var text = new StringBuilder(table.isEmpty() ? "" : table.toString());
        for (JsonNode step : answer.path("steps")) {
            for (JsonNode event : step.path("events")) {
                text.append("%4d s  %s%n"
                        .formatted(step.path("afterSeconds").asLong(), TerminalText.line(event.asString())));
            }
        }
        if (!left.isEmpty()) {
            text.append("The drain would not finish:%n".formatted());
            left.forEach(line -> text.append("  %s%n".formatted(line)));
        }
        if (!answer.path("settled").asBoolean()) {
            text.append("It would not have come to an end by then.%n".formatted());
        }
        return text.toString();
    }

    private static void rows(Table table, String after, String what, JsonNode tasks, Map<String, String> names) {
        for (JsonNode task : tasks) {
            String worker = task.path("worker").asString();
            table.row(
                    after,
                    what,
                    task.path("name").asString(task.path("group").asString()),
                    task.path("definition").asString(),
                    names.getOrDefault(worker, worker));
        }
    }

    /** Another definition, count or configuration. */
    @Command(
            name = "update-service",
            mixinStandardHelpOptions = true,
            description = {
                "Preview \"aws ecs update-service\" with the same options.",
                "Omitted options keep their current values."
            })
    static final class UpdateService implements Callable<Integer> {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "SERVICE", description = "name or ARN of the service")
        private String service = "";

        @Option(names = "--desired-count", paramLabel = "N", description = "number of tasks to run")
        private @Nullable Integer desiredCount;

        @Option(
                names = "--task-definition",
                paramLabel = "FAMILY[:REVISION]",
                description = "task definition to deploy; without a revision, the latest active one")
        private String taskDefinition = "";

        @Option(names = "--force-new-deployment", description = "replace all tasks, even if nothing else changes")
        private boolean force;

        @Option(
                names = "--minimum-healthy-percent",
                paramLabel = "P",
                description = "percentage of the desired count that must stay healthy")
        private @Nullable Integer minimumHealthyPercent;

        @Option(
                names = "--maximum-percent",
                paramLabel = "P",
                description = "percentage of the desired count that may run at once")
        private @Nullable Integer maximumPercent;

        @Override
        public Integer call() {
            ObjectNode request = JsonNodeFactory.instance
                    .objectNode()
                    .put("action", "update-service")
                    .put("service", service)
                    .put("taskDefinition", taskDefinition)
                    .put("forceNewDeployment", force);
            put(request, "desiredCount", desiredCount);
            put(request, "minimumHealthyPercent", minimumHealthyPercent);
            put(request, "maximumPercent", maximumPercent);
            return show(remote.open(), remote, json, request);
        }

        private static void put(ObjectNode request, String name, @Nullable Integer value) {
            if (value != null) {
                request.put(name, value);
            }
        }
    }

    /** One worker less. */
    @Command(
            name = "drain",
            mixinStandardHelpOptions = true,
            description = "Preview where a worker's tasks would move, and what would stay.")
    static final class Drain implements Callable<Integer> {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "WORKER", description = "name, ARN, id or id prefix of the worker")
        private String name = "";

        @Override
        public Integer call() {
            Remote plane = remote.open();
            ContainerInstance worker = new Finder(plane.reader(), remote.cluster()).worker(name);
            return show(
                    plane,
                    remote,
                    json,
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("action", "drain")
                            .put("worker", worker.containerInstanceArn()));
        }
    }
}
