package io.gantry.bench;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.Resources;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/**
 * Machines in three zones, and jobs for them: services whose tasks are spread over the zones, and within each fill one
 * machine after the other.
 *
 * @param room tasks that a machine has room for
 */
record Fleet(IdSource ids, int room) {
    private static final String CLUSTER = "default";
    private static final TaskDefinitionKey DEFINITION = new TaskDefinitionKey("app", 1);
    private static final int CPU = 64;
    private static final int MEMORY = 128;
    private static final List<PlacementStrategy> STRATEGIES = List.of(
            PlacementStrategy.builder()
                    .type("spread")
                    .field("attribute:ecs.availability-zone")
                    .build(),
            PlacementStrategy.builder().type("binpack").field("memory").build());

    /** What there has to be before the first machine. */
    static List<Command> cluster() {
        var container = ContainerDefinition.builder()
                .name("main")
                .image("busybox")
                .cpu(CPU)
                .memory(MEMORY)
                .build();
        return List.of(
                new ClusterCommand.CreateCluster(
                        Cluster.builder().clusterName(CLUSTER).build()),
                new DefinitionCommand.RegisterTaskDefinition(
                        TaskDefinition.builder()
                                .family(DEFINITION.family())
                                .containerDefinitions(container)
                                .build(),
                        List.of(),
                        new Footprint(new Resources(CPU, MEMORY), List.of(), List.of())));
    }

    Command machine(int number) {
        return new InstanceCommand.RegisterWorker(
                ids.worker(),
                false,
                CLUSTER,
                Map.of("ecs.availability-zone", "az" + number % 3, "ecs.os-type", "linux"),
                List.of(),
                new Resources(CPU * room, MEMORY * room),
                List.of(),
                null,
                List.of());
    }

    static ServiceKey job(int number) {
        return new ServiceKey(CLUSTER, "job-" + number);
    }

    Command begin(ServiceKey job, int tasks) {
        Service spec = Service.builder()
                .serviceName(job.name())
                .taskDefinition(DEFINITION.toString())
                .placementStrategy(STRATEGIES)
                .build();
        return new ServiceCommand.CreateService(job, spec, tasks, List.of(), DEFINITION, ids.deployment(), null, "");
    }
}
