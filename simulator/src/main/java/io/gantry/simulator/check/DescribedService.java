package io.gantry.simulator.check;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.util.function.Predicate;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;

/**
 * A service as a user reads it from DescribeServices and DescribeTasks, with the definitions of ECS's API reference. It
 * uses none of the scheduler's code.
 */
record DescribedService(ClusterState state, Service service, long nowMillis) {
    static final long UNCHECKED_HEALTHY_MILLIS = 40_000;

    int minimum() {
        DeploymentConfiguration configuration = service.spec().deploymentConfiguration();
        Integer percent = configuration == null ? null : configuration.minimumHealthyPercent();
        int desired = service.desiredCount();
        return Math.min(desired, Math.ceilDiv(desired * (percent == null ? 100 : percent), 100));
    }

    int maximum() {
        DeploymentConfiguration configuration = service.spec().deploymentConfiguration();
        Integer percent = configuration == null ? null : configuration.maximumPercent();
        return service.desiredCount() * (percent == null ? 200 : percent) / 100;
    }

    /** Counts tasks that have not stopped and whose container instance is not lost. */
    long count(Predicate<Task> condition) {
        return state.aliveOf(service.key())
                .filter(task -> !task.lost())
                .filter(condition)
                .count();
    }

    boolean isHealthy(Task task) {
        if (task.last() != Status.RUNNING || task.desired() != Status.RUNNING) {
            return false;
        }
        if (!hasHealthCheck(task)) {
            return nowMillis - task.times().startedAt() >= UNCHECKED_HEALTHY_MILLIS;
        }
        return (!hasContainerCheck(task) || task.health() == Health.HEALTHY)
                && Targets.ofOwner(state.state(), task.id().toString())
                        .allMatch(target -> target.health() == TargetRow.Health.HEALTHY);
    }

    boolean hasHealthCheck(Task task) {
        return hasContainerCheck(task) || !service.spec().loadBalancers().isEmpty();
    }

    private boolean hasContainerCheck(Task task) {
        TaskDefinitionRow row = state.taskDefinitions().get(task.taskDefinition());
        return row != null
                && row.definition().containerDefinitions().stream().anyMatch(each -> each.healthCheck() != null);
    }

    boolean hasEvent(String part) {
        return service.events().stream().anyMatch(event -> event.message().contains(part));
    }
}
