package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.List;

/** Checks periodically that counters and indexes match a full recount. */
final class CountersAddUp implements Invariant {
    private static final long CHECK_INTERVAL = 64;

    @Override
    public void applied(Step step) {
        ClusterState state = step.after();
        if (state.sequence() % CHECK_INTERVAL != 0) {
            return;
        }
        List<Task> tasks = state.tasks().values().toList();
        unless(
                state.tasksByCluster().size() == tasks.size()
                        && state.tasksByWorker().size() == tasks.size(),
                "%d tasks, but %d by cluster and %d by worker",
                tasks.size(),
                state.tasksByCluster().size(),
                state.tasksByWorker().size());
        state.clusters().forEach((name, cluster) -> check(state, cluster, tasks));
        state.services().forEach((key, service) -> check(service, tasks));
    }

    private static void check(ClusterState state, Cluster cluster, List<Task> tasks) {
        long running = 0;
        long alive = 0;
        for (Task task : tasks) {
            if (task.cluster().equals(cluster.name())) {
                running += task.last() == Status.RUNNING ? 1 : 0;
                alive += task.alive() ? 1 : 0;
            }
        }
        long waiting = state.jobs().waitingIn(cluster.name()).count();
        unless(
                cluster.running() == running && cluster.pending() == alive - running + waiting,
                "cluster %s counts %d running and %d pending tasks, but has %d and %d",
                cluster.name(),
                cluster.running(),
                cluster.pending(),
                running,
                alive - running + waiting);
    }

    private static void check(Service service, List<Task> tasks) {
        for (Deployment deployment : service.deployments()) {
            long running = 0;
            long alive = 0;
            for (Task task : tasks) {
                if (service.key().equals(task.service()) && task.deployment() == deployment.number()) {
                    running += task.last() == Status.RUNNING ? 1 : 0;
                    alive += task.alive() ? 1 : 0;
                }
            }
            unless(
                    deployment.running() == running && deployment.pending() == alive - running,
                    "%s counts %d running and %d pending tasks, but has %d and %d",
                    service.key(),
                    deployment.running(),
                    deployment.pending(),
                    running,
                    alive - running);
        }
    }
}
