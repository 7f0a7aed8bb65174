package io.gantry.worker.balancer.core;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Extends each turn of round robin to several requests while a large group is busy. Otherwise each request would use a
 * connection whose state has left the processor's caches. A request of a turn starts only after the one before it has
 * ended, so a target gets neither a larger share nor more requests at once.
 */
public final class ExtendedTurns<T> {
    private static final int REQUESTS_PER_TURN = 32;
    private static final int MIN_TARGETS = 100;
    private static final int WINDOW_MILLIS = 100;

    /** That is 5,000 a second. At lower rates, targets would wait long for their turns. */
    private static final int MIN_REQUESTS_PER_WINDOW = 500;

    /** How many more requests the open turns of each target have. */
    private final Map<T, Integer> remaining = new HashMap<>();

    private final Queue<T> ready = new ArrayDeque<>(0);
    private long window;
    private int requests;
    private boolean busy;

    /** Counts a request, and returns a target whose turn continues with it; null if a new turn has to begin. */
    public @Nullable T next(Predicate<T> usable, long nowMillis) {
        long current = nowMillis / WINDOW_MILLIS;
        if (current != window) {
            busy = current == window + 1 && requests >= MIN_REQUESTS_PER_WINDOW;
            window = current;
            requests = 0;
        }
        requests++;
        for (T target = ready.poll(); target != null; target = ready.poll()) {
            if (busy && usable.test(target)) {
                return target;
            }
            cancel(target);
        }
        return null;
    }

    /** Records that a target's turn has begun with a request. */
    public void begin(T target, int groupSize) {
        if (busy && groupSize >= MIN_TARGETS) {
            remaining.merge(target, REQUESTS_PER_TURN - 1, Integer::sum);
        }
    }

    /** Records that a target has served a request. */
    public void succeeded(T target) {
        Integer left = remaining.get(target);
        if (left != null) {
            remaining.compute(target, (_, _) -> left == 1 ? null : left - 1);
            ready.add(target);
        }
    }

    /** Ends the turns of a target that has failed or left. */
    public void cancel(T target) {
        remaining.remove(target);
    }
}
