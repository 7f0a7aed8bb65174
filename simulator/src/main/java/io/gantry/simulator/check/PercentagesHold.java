package io.gantry.simulator.check;

import static io.gantry.simulator.rule.Broken.unless;

import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.function.Predicate;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;

/**
 * What the scheduler does keeps a rolling service between its percentages. What it finds beyond
 * them, as machines were lost or users have stopped tasks, it does not make worse.
 */
final class PercentagesHold implements Invariant {
    /** A plan may have been made before it was known that a task runs. */
    private static final long NEWS_MILLIS = 5_000;

    @Override
    public void applied(Step step) {
        if (step.command() instanceof CommitPlan plan) {
            Service service = step.before().services().get(plan.service());
            if (service != null && !service.byLanes() && !service.daemon() && service.active()) {
                check(step, service);
            }
        }
    }

    private static void check(Step step, Service service) {
        DeploymentConfiguration configuration = service.spec().deploymentConfiguration();
        Integer minimum = configuration == null ? null : configuration.minimumHealthyPercent();
        Integer maximum = configuration == null ? null : configuration.maximumPercent();
        int desired = service.desiredCount();
        int least = Math.ceilDiv(desired * (minimum == null ? 100 : minimum), 100);
        int most = desired * (maximum == null ? 200 : maximum) / 100;

        int aliveBefore = count(step.before(), service, _ -> true);
        int aliveAfter = count(step.after(), service, _ -> true);
        unless(
                aliveAfter <= Math.max(aliveBefore, most),
                "%s may have %d tasks, had %d and has %d",
                service.key(),
                most,
                aliveBefore,
                aliveAfter);
        long known = step.after().nowMillis() - NEWS_MILLIS;
        int soundBefore =
                count(
                        step.before(),
                        service,
                        task -> sound(task) && task.times().startedAt() <= known);
        int soundAfter = count(step.after(), service, PercentagesHold::sound);
        unless(
                soundAfter >= Math.min(soundBefore, Math.min(least, desired)),
                "%s must keep %d healthy tasks, had %d and has %d",
                service.key(),
                least,
                soundBefore,
                soundAfter);
    }

    private static boolean sound(Task task) {
        return task.last() == Status.RUNNING && task.health() != Health.UNHEALTHY;
    }

    private static int count(ClusterState state, Service service, Predicate<Task> condition) {
        return Math.toIntExact(
                state.tasksOf(service.key())
                        .filter(task -> task.alive() && task.desired() == Status.RUNNING)
                        .filter(task -> !task.lost())
                        .filter(condition)
                        .count());
    }
}
