package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.check.Check;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Port;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TransportProtocol;

/** The rules for Service Connect tasks in network mode bridge. */
public final class BridgeTasks {

    private BridgeTasks() {}

    public static boolean isBridge(TaskDefinition definition) {
        return definition.networkMode() == null || definition.networkMode() == NetworkMode.BRIDGE;
    }

    /** The definition's footprint, with the capability that a service needs for Service Connect. */
    public static Footprint footprint(Service spec, TaskDefinitionRow row) {
        return isBridge(row.definition()) && ServiceConnectSpec.enabled(spec) != null
                ? row.footprint().requiring(ServiceConnectNamespace.BRIDGE_CAPABILITY)
                : row.footprint();
    }

    public static boolean includes(Task task) {
        return task.footprint().attributes().contains(ServiceConnectNamespace.BRIDGE_CAPABILITY);
    }

    /** The host port behind a discovery name; null until the task's container has started. */
    static @Nullable Integer hostPort(ClusterState state, Task task, Port port) {
        ServiceRevision revision = state.releases()
                .revisions()
                .get(new ServiceRevision.Key(Check.present(task.service(), task.id()), task.deployment()));
        ServiceConnectSpec connect = revision == null ? null : ServiceConnectSpec.enabled(revision.spec());
        TaskDefinitionRow row = state.taskDefinitions().get(task.taskDefinition());
        if (connect == null || row == null) {
            return null;
        }
        return connect.configuration().services().stream()
                .filter(each -> each.discoveryName().equals(port.settings().discoveryName()))
                .flatMap(each -> containersWith(each.portName(), row.definition()))
                .flatMap(container -> task.bindings(container.name(), port.containerPort()))
                .filter(binding -> binding.protocol() != TransportProtocol.UDP)
                .map(NetworkBinding::hostPort)
                .findFirst()
                .orElse(null);
    }

    private static Stream<ContainerDefinition> containersWith(String portName, TaskDefinition definition) {
        return definition.containerDefinitions().stream()
                .filter(each ->
                        each.portMappings().stream().map(PortMapping::name).anyMatch(portName::equals));
    }
}
