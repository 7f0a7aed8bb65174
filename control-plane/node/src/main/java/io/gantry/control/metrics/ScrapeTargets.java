package io.gantry.control.metrics;

import io.gantry.common.acs.TcsMessage;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.NetworkMode;

/** Lists what Prometheus can scrape, in the form of its HTTP service discovery. Pure. */
public final class ScrapeTargets {
    private static final String PORT_LABEL = "ECS_PROMETHEUS_EXPORTER_PORT";
    private static final String PATH_LABEL = "ECS_PROMETHEUS_METRICS_PATH";
    private static final String JOB_LABEL = "ECS_PROMETHEUS_JOB_NAME";
    private static final int MAX_PORT = 65_535;

    /** One target and its labels. */
    public record Group(List<String> targets, Map<String, String> labels) {}

    private ScrapeTargets() {}

    public static Group node(String id, String address) {
        return new Group(List.of(address), Map.of("node", id));
    }

    /** The container instances that have a {@code metrics-address}, also disconnected ones. */
    public static List<Group> workers(State root, Audience audience) {
        var groups = new ArrayList<Group>();
        audience.visible(root)
                .values()
                .forEach(state -> state.workers().forEach((id, worker) -> {
                    String address = worker.attributes().get(TcsMessage.METRICS_ADDRESS_ATTRIBUTE);
                    if (address != null && worker.status() != Worker.Status.INACTIVE && !FargatePool.isProxy(worker)) {
                        groups.add(new Group(List.of(address), Map.of("container_instance", id.toString())));
                    }
                }));
        return groups;
    }

    /** The containers of running tasks whose Docker labels name a port. */
    public static List<Group> tasks(State root, Audience audience) {
        var groups = new ArrayList<Group>();
        audience.visible(root)
                .forEach((region, state) -> state.tasks().forEach((_, task) -> {
                    TaskDefinitionRow row = task.last() == Task.Status.RUNNING
                            ? state.taskDefinitions().get(task.taskDefinition())
                            : null;
                    if (row == null) {
                        return;
                    }
                    for (ContainerDefinition container : row.definition().containerDefinitions()) {
                        int port = port(container);
                        String address = port == 0
                                ? null
                                : address(state, task, row.definition().networkMode(), container.name(), port);
                        if (address != null) {
                            groups.add(new Group(List.of(address), labels(region, task, container, port)));
                        }
                    }
                }));
        return groups;
    }

    /** 0 unless the label is a valid port. */
    private static int port(ContainerDefinition container) {
        String text = container.dockerLabels().get(PORT_LABEL);
        int port = text != null && text.strip().matches("[0-9]{1,5}") ? Integer.parseInt(text.strip()) : 0;
        return port <= MAX_PORT ? port : 0;
    }

    private static @Nullable String address(
            ClusterState state, Task task, @Nullable NetworkMode mode, String container, int port) {
        if (task.attachment() != null) {
            TaskInterface eni = TaskInterfaces.of(state.state(), task.id().toString());
            return eni == null ? null : Objects.requireNonNullElse(eni.publicIp(), eni.privateIp()) + ':' + port;
        }
        Worker worker = state.workers().get(task.worker());
        String host = worker == null ? null : HostAddress.of(worker);
        Integer hostPort = mode == NetworkMode.HOST
                ? Integer.valueOf(port)
                : task.bindings(container, port)
                        .map(binding -> binding.hostPort())
                        .findFirst()
                        .orElse(null);
        return host == null || hostPort == null ? null : host + ':' + hostPort;
    }

    private static Map<String, String> labels(
            AccountRegion region, Task task, ContainerDefinition container, int port) {
        var labels = new TreeMap<>(Map.of(
                "account",
                region.account(),
                "region",
                region.region(),
                "cluster",
                task.cluster(),
                "family",
                task.taskDefinition().family(),
                "task",
                task.id().toString(),
                "container",
                container.name()));
        ServiceKey service = task.service();
        if (service != null) {
            labels.put("service", service.name());
        }
        String path = container.dockerLabels().get(PATH_LABEL);
        if (path != null) {
            labels.put("__metrics_path__", path.startsWith("/") ? path : '/' + path);
        }
        // The alert rules trust the jobs of nodes and workers.
        String job = container.dockerLabels().getOrDefault(JOB_LABEL, "");
        if (!job.isEmpty() && !job.startsWith("gantry-")) {
            labels.put("job", job);
        }
        InterfaceAttachment attachment = task.attachment();
        if (attachment != null) {
            labels.put("__meta_gantry_private_address", attachment.privateIp() + ':' + port);
        }
        return labels;
    }
}
