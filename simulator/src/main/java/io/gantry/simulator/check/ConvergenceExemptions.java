package io.gantry.simulator.check;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.node.Image;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** Decides whether a service may legitimately stay below its desired count. */
final class ConvergenceExemptions {
    /** Simulated subnets have the prefix length 28. */
    private static final int ADDRESSES_PER_SUBNET = 11;

    private static final long MAX_HEALTH_MILLIS = 3_600_000;

    boolean isExempt(ClusterState state, Service service) {
        if (service.deployments().isEmpty()
                || !service.spec().placementConstraints().isEmpty()) {
            return true;
        }
        for (Deployment deployment : service.deployments()) {
            TaskDefinitionRow definition = state.taskDefinitions().get(deployment.taskDefinition());
            if (deployment.stalled() || definition == null || isFaulty(definition)) {
                return true;
            }
            if (!hasRoom(state, service, definition.footprint()) || hasFullSubnet(state, service)) {
                return true;
            }
        }
        return false;
    }

    /** Whether an event since the service was last steady names a cause that holds now. */
    boolean hasTrueReason(ClusterState state, Service service) {
        List<String> events = service.events().stream()
                .map(Service.Event::message)
                .takeWhile(message -> !message.endsWith("has reached a steady state."))
                .toList();
        return service.deployments().isEmpty()
                || service.deployments().stream()
                        .flatMap(deployment -> trueReasons(state, service, deployment).stream())
                        .anyMatch(reason -> events.stream().anyMatch(event -> event.contains(reason)));
    }

    /** Parts of the messages that would be true of a deployment. */
    private static List<String> trueReasons(ClusterState state, Service service, Deployment deployment) {
        var reasons = new ArrayList<String>();
        if (deployment.stalled()) {
            reasons.addAll(List.of("deployment failed: ", deployment.id() + " was stopped"));
        }
        TaskDefinitionRow definition = state.taskDefinitions().get(deployment.taskDefinition());
        if (definition == null) {
            return reasons;
        }
        if (!service.spec().placementConstraints().isEmpty()
                || !hasRoom(state, service, definition.footprint())
                || hasFullSubnet(state, service)) {
            reasons.add("was unable to place a task");
        }
        for (ContainerDefinition container : definition.definition().containerDefinitions()) {
            Image image = Image.of(container.image());
            if (image.missing()) {
                reasons.add("has tasks that fail to start");
            }
            if (image.lifeMillis() > 0) {
                reasons.add("has tasks that stop");
            }
            if (image.healthMillis() > MAX_HEALTH_MILLIS || image.sickensMillis() > 0) {
                reasons.addAll(List.of("failed container health checks", "to pass their health checks"));
            }
        }
        return reasons;
    }

    /** Whether its tasks always fail to start, exit or are unhealthy. */
    private static boolean isFaulty(TaskDefinitionRow definition) {
        return definition.definition().containerDefinitions().stream()
                .map(ContainerDefinition::image)
                .map(Image::of)
                .anyMatch(image -> image.missing()
                        || image.lifeMillis() > 0
                        || image.healthMillis() > MAX_HEALTH_MILLIS
                        || image.sickensMillis() > 0);
    }

    /** The workers that have room may serve only a subnet without a free address. */
    private static boolean hasFullSubnet(ClusterState state, Service service) {
        var network = service.spec().networkConfiguration();
        return network != null
                && network.awsvpcConfiguration().subnets().stream().anyMatch(subnet -> isFull(state, subnet));
    }

    private static boolean isFull(ClusterState state, String subnet) {
        long used = Ec2State.INTERFACES
                .list(state.state(), "")
                .filter(row -> row.model().subnetId().equals(subnet))
                .count();
        return used == ADDRESSES_PER_SUBNET;
    }

    private static boolean hasRoom(ClusterState state, Service service, Footprint footprint) {
        return state.workersOf(service.key().cluster())
                .filter(worker -> worker.status() == Worker.Status.ACTIVE && worker.connected())
                .filter(worker -> !service.daemon() || !hasTask(state, service, worker))
                .anyMatch(worker -> fits(footprint, worker, awaited(state, service, worker)));
    }

    private static boolean hasTask(ClusterState state, Service service, Worker worker) {
        return state.aliveOn(worker.id()).anyMatch(task -> service.key().equals(task.service()));
    }

    /**
     * The footprints of other daemons that have no task on the container instance yet; their resources are reserved.
     */
    private static List<Footprint> awaited(ClusterState state, Service asking, Worker worker) {
        return state.daemonsOf(asking.key().cluster())
                .filter(each -> !each.key().equals(asking.key()) && !hasTask(state, each, worker))
                .map(each -> state.taskDefinitions().get(each.primary().taskDefinition()))
                .filter(Objects::nonNull)
                .map(TaskDefinitionRow::footprint)
                .toList();
    }

    private static boolean fits(Footprint footprint, Worker worker, List<Footprint> awaited) {
        Resources all = awaited.stream().map(Footprint::resources).reduce(footprint.resources(), Resources::plus);
        Predicate<HostPort> reserved =
                port -> awaited.stream().anyMatch(each -> each.ports().contains(port));
        return all.fitsIn(worker.free())
                && footprint.ports().stream().noneMatch(port -> worker.taken(port) || reserved.test(port));
    }
}
