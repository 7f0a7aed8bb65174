package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * Checks that the scheduler does not keep starting tasks of a revision that has no healthy task while the last
 * completed revision, having lost tasks, is below the minimum and gets none.
 */
final class OldTasksAreReplaced implements Invariant {
    private static final int MAX_STARTS_WHILE_SHORT = 2;

    /** By new deployment: how often it got tasks since the old one lost a task. */
    private final Map<Long, Integer> starts = new HashMap<>();

    @Override
    public void applied(Step step) {
        var started = new TreeSet<ServiceKey>();
        step.forEachTask((was, now) -> {
            ServiceKey key = now == null ? null : now.service();
            Service service = key == null ? null : step.after().services().get(key);
            if (now == null || service == null || !service.active() || service.byLanes() || service.daemon()) {
                return;
            }
            long primary = service.primary().number();
            boolean old = now.deployment() != primary
                    && now.deployment() == service.course().completed();
            if (was == null && now.deployment() != primary) {
                starts.remove(primary);
            } else if (was == null) {
                started.add(service.key());
            } else if (old && was.wanted() && !now.wanted() && !"ServiceSchedulerInitiated".equals(now.stopCode())) {
                starts.putIfAbsent(primary, 0);
            }
        });
        started.forEach(key -> check(step, key));
    }

    private void check(Step step, ServiceKey key) {
        Service service = step.after().services().get(key);
        if (service == null || !starts.containsKey(service.primary().number())) {
            return;
        }
        long primary = service.primary().number();
        var described = new DescribedService(step.after(), service, step.after().nowMillis());
        Deployment old = service.deployment(service.course().completed());
        boolean excused = described.count(task -> task.deployment() != primary)
                        >= Math.min(described.minimum(), described.maximum() - 1)
                || described.count(task -> task.deployment() == primary && described.isHealthy(task)) > 0
                || described.hasEvent("unable to place")
                || (old != null && (old.failedToStart() > 0 || old.tasks().alive() >= old.desired()));
        if (excused) {
            starts.remove(primary);
            return;
        }
        unless(
                starts.merge(primary, 1, Integer::sum) <= MAX_STARTS_WHILE_SHORT,
                "%s is below its minimum of %d and starts only tasks that do not become healthy",
                key,
                described.minimum());
    }
}
