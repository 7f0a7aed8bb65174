package io.gantry.simulator.check;

import static io.gantry.simulator.rule.Broken.unless;

import io.gantry.control.services.ecs.core.state.Task;
import java.util.HashMap;
import java.util.Map;

/**
 * A call starts no more tasks than it asks for, however often it is sent. Users say in {@code startedBy} how many that
 * are.
 */
public final class CallsStartOnce implements Invariant {
    private static final String MOST = "/most-";

    private final Map<String, Integer> started = new HashMap<>();

    /**
     * What a user says that starts tasks.
     *
     * @param call a name that no other call has
     */
    public static String startedBy(String call, int most) {
        return call + MOST + most;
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
        int mostAt = by == null ? -1 : by.indexOf(MOST);
        if (by != null && mostAt >= 0) {
            int most = Integer.parseInt(by.substring(mostAt + MOST.length()));
            int now = started.merge(by, 1, Integer::sum);
            unless(now <= most, "%s has started %d tasks", by, now);
        }
    }
}
