package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.common.model.ManagedTasks;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.function.Predicate;

/**
 * Checks that the scheduler never takes a service below its minimum of healthy tasks, whatever their revision, nor a
 * rolling service above its maximum. If a service is already outside these bounds, because container instances were
 * lost or users stopped tasks, the scheduler must not make it worse.
 */
final class PercentagesHold implements Invariant {

    @Override
    public void applied(Step step) {
        if (!(step.command() instanceof CommitPlan plan)) {
            return;
        }
        Service service = step.before().services().get(plan.service());
        if (service == null || !service.active() || service.external() || service.daemon()) {
            return;
        }
        // The member of a server has one volume, so its task must stop before the next one starts.
        if (service.key().cluster().equals(ManagedTasks.CLUSTER)) {
            return;
        }
        long now = step.after().nowMillis();
        var before = new DescribedService(step.before(), service, now);
        var after = new DescribedService(step.after(), service, now);
        checkMinimum(before, after);
        if (!service.byLanes()) {
            checkMaximum(before, after);
        }
    }

    private static void checkMinimum(DescribedService before, DescribedService after) {
        long had = before.count(before::isHealthy);
        long has = after.count(after::isHealthy);
        unless(
                has >= Math.min(had, before.minimum()),
                "%s must keep %d healthy tasks, had %d and has %d",
                before.service().key(),
                before.minimum(),
                had,
                has);
    }

    /** A maximum that allows no extra task also holds for tasks that are shutting down. */
    private static void checkMaximum(DescribedService before, DescribedService after) {
        boolean exclusive = before.maximum() <= before.service().desiredCount();
        Predicate<Task> counts = task -> exclusive || task.desired() == Task.Status.RUNNING;
        long had = before.count(counts);
        long has = after.count(counts);
        unless(
                has <= Math.max(had, before.maximum()),
                "%s may have %d tasks, had %d and has %d",
                before.service().key(),
                before.maximum(),
                had,
                has);
    }
}
