package io.gantry.launcher.task;

import io.gantry.common.model.HostPortAccess;
import io.gantry.launcher.client.ClusterReader;
import io.gantry.launcher.client.Finder;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.TerminalText;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.Task;

/** Tells what became of a task. */
@Command(name = "task", description = "Show a task, its containers and its history.")
public final class TaskCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    private static final String OF_SERVICE = "service:";

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(paramLabel = "TASK", description = "ARN, id or id prefix of a running or stopped task")
    private String name = "";

    @Override
    public Integer call() {
        String cluster = remote.cluster();
        ClusterReader reader = remote.open().reader();
        Task task = new Finder(reader, cluster).task(name);
        Timeline timeline =
                Timeline.of(task, events(reader, cluster, task)).withForeignArns(task, reader.definitionOf(task));
        if (json.print(() -> JsonText.object(task)
                .set(
                        "history",
                        JsonText.tree(timeline.steps().stream()
                                .map(step -> Map.of("time", step.at(), "message", step.what()))
                                .toList())))) {
            return 0;
        }
        var workers = TasksCommand.names(reader, cluster, List.of(task));
        System.out.print(head(task, workers.getOrDefault(String.valueOf(task.containerInstanceArn()), "-")));
        System.out.println();
        System.out.print(TaskTables.containers(task));
        System.out.println();
        System.out.print(timeline.table(ZoneId.systemDefault()));
        return 0;
    }

    public static String head(Task task, String worker) {
        return """
        Task        %s
        Definition  %s
        Group       %s
        Status      %s (should be %s)
        Health      %s
        Worker      %s (%s), agent %s
        Reserved    %s CPU units, %s MiB
        """.formatted(
                                task.taskArn(),
                                ShortText.shortName(task.taskDefinitionArn()),
                                TerminalText.line(task.group()),
                                TerminalText.line(task.lastStatus()),
                                task.desiredStatus(),
                                task.healthStatusAsString(),
                                TerminalText.line(worker),
                                ShortText.shortName(task.containerInstanceArn()),
                                String.valueOf(task.connectivityAsString()).toLowerCase(Locale.ROOT),
                                TerminalText.line(task.cpu()),
                                TerminalText.line(task.memory()))
                + task.attributes().stream()
                        .filter(attribute -> HostPortAccess.TASK_ATTRIBUTE.equals(attribute.name()))
                        .map(attribute -> "Open to     " + TerminalText.line(attribute.value()) + '\n')
                        .collect(Collectors.joining());
    }

    private static List<ServiceEvent> events(ClusterReader reader, String cluster, Task task) {
        String group = String.valueOf(task.group());
        Service service =
                group.startsWith(OF_SERVICE) ? reader.service(cluster, group.substring(OF_SERVICE.length())) : null;
        return service == null ? List.of() : service.events();
    }
}
