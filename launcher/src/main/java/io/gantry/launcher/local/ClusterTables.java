package io.gantry.launcher.local;

import io.gantry.launcher.client.ClusterReader;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.Table;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Task;

/** The workers, services and tasks of all clusters. */
public final class ClusterTables {
    private ClusterTables() {}

    public static String clusters(ClusterReader reader) {
        var text = new StringBuilder();
        for (String arn : reader.clusters()) {
            String cluster = ShortText.shortName(arn);
            List<ContainerInstance> workers = reader.workers(cluster);
            append(text, workers(cluster, workers));
            text.append(ShortText.statusReasons(workers));
            append(text, services(cluster, reader.services(cluster)));
            append(text, tasks(cluster, reader.tasks(cluster, null), workers));
        }
        return text.toString();
    }

    /** The same data as the ECS API describes it. */
    public static List<?> toJson(ClusterReader reader) {
        return reader.clusters().stream()
                .map(arn -> Map.of(
                        "clusterArn",
                        arn,
                        "containerInstances",
                        reader.workers(arn),
                        "services",
                        reader.services(arn),
                        "tasks",
                        reader.tasks(arn, null)))
                .toList();
    }

    public static void append(StringBuilder text, Table table) {
        if (!table.isEmpty()) {
            text.append(System.lineSeparator()).append(table);
        }
    }

    private static Table workers(String cluster, List<ContainerInstance> workers) {
        var table = new Table("CLUSTER", "WORKER", "STATUS", "CONNECTED", "TASKS", "FREE");
        for (ContainerInstance worker : workers) {
            table.row(
                    cluster,
                    ShortText.name(worker),
                    worker.status(),
                    ShortText.connected(worker),
                    worker.runningTasksCount() + worker.pendingTasksCount(),
                    "%d CPU units, %d MiB"
                            .formatted(
                                    free(worker.remainingResources(), "CPU"),
                                    free(worker.remainingResources(), "MEMORY")));
        }
        return table;
    }

    private static int free(List<Resource> resources, String name) {
        return resources.stream()
                .filter(resource -> name.equals(resource.name()))
                .mapToInt(Resource::integerValue)
                .sum();
    }

    private static Table services(String cluster, List<Service> services) {
        var table = new Table("CLUSTER", "SERVICE", "STATUS", "DESIRED", "RUNNING", "TASK DEFINITION");
        for (Service service : services) {
            table.row(
                    cluster,
                    service.serviceName(),
                    service.status(),
                    service.desiredCount(),
                    service.runningCount(),
                    ShortText.shortName(service.taskDefinition()));
        }
        return table;
    }

    static Table tasks(String cluster, List<Task> tasks, List<ContainerInstance> workers) {
        var table = new Table("CLUSTER", "TASK", "STATUS", "WORKER", "ADDRESS");
        for (Task task : tasks) {
            String worker = workers.stream()
                    .filter(w -> w.containerInstanceArn().equals(task.containerInstanceArn()))
                    .map(ShortText::name)
                    .findFirst()
                    .orElse("-");
            List<String> addresses = addresses(task);
            table.row(
                    cluster,
                    ShortText.shortName(task.taskArn()),
                    task.lastStatus(),
                    worker,
                    addresses.isEmpty() ? "-" : String.join(", ", addresses));
        }
        return table;
    }

    /** Where the task's ports are reached on this machine. */
    static List<String> addresses(Task task) {
        return task.containers().stream()
                .flatMap(container -> container.networkBindings().stream())
                .map(NetworkBinding::hostPort)
                .distinct()
                .map(port -> LocalProcess.HOST + ":" + port)
                .collect(Collectors.toList());
    }
}
