package io.gantry.simulator.check;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.control.services.ecs.core.state.Task;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a call starts no more tasks than it asks for, however often it is sent. Users encode that limit in
 * {@code startedBy}.
 */
public final class CallsStartOnce implements Invariant {
    private static final String LIMIT_MARKER = "/most-";

    private final Map<String, Integer> started = new HashMap<>();

    /**
     * The {@code startedBy} value that encodes a call's limit.
     *
     * @param call a name that no other call has
     */
    public static String startedBy(String call, int limit) {
        return call + LIMIT_MARKER + limit;
    }

    @Override
    public void applied(Step step) {
        step.forEachTask((was, now) -> {
            if (was == null && now != null) {
                count(now);
            }
        });
    }

    private void count(Task task) {
        String by = task.startedBy();
        int markerAt = by == null ? -1 : by.indexOf(LIMIT_MARKER);
        if (by != null && markerAt >= 0) {
            int limit = Integer.parseInt(by.substring(markerAt + LIMIT_MARKER.length()));
            int now = started.merge(by, 1, Integer::sum);
            unless(now <= limit, "%s has started %d tasks", by, now);
        }
    }
}
