package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;

/**
 * Checks that a task without health checks that exits soon after its start shows in its deployment's failedTasks and in
 * a service event.
 */
final class CrashesAreReported implements Invariant {

    @Override
    public void applied(Step step) {
        step.forEachTask((was, now) -> {
            if (was != null
                    && now != null
                    && was.wanted()
                    && was.last() == Task.Status.RUNNING
                    && "EssentialContainerExited".equals(now.stopCode())) {
                check(step, now);
            }
        });
    }

    private static void check(Step step, Task task) {
        ServiceKey key = task.service();
        Service service = key == null ? null : step.after().services().get(key);
        if (service == null || !service.active()) {
            return;
        }
        long now = step.after().nowMillis();
        var described = new DescribedService(step.after(), service, now);
        if (described.hasHealthCheck(task)
                || now - task.times().startedAt() >= DescribedService.UNCHECKED_HEALTHY_MILLIS) {
            return;
        }
        Service before = step.before().services().get(service.key());
        // An event is not repeated while it is listed, and this step may push it off the list.
        unless(
                described.hasEvent("exit")
                        || (before != null && new DescribedService(step.before(), before, now).hasEvent("exit")),
                "%s has no event about the crash of %s",
                service.key(),
                task.id());
        Deployment deployment = service.deployment(task.deployment());
        // A rollback to the task's deployment resets its count.
        boolean restarted = before != null
                && before.primary().number() != task.deployment()
                && service.primary().number() == task.deployment();
        unless(
                deployment == null || restarted || deployment.failed() > 0,
                "%s does not count the crash of %s",
                service.key(),
                task.id());
    }
}
