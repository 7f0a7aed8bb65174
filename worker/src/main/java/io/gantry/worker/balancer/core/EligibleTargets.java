package io.gantry.worker.balancer.core;

import io.gantry.worker.balancer.core.TargetChoice.Candidate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which targets of a group may get new requests: the healthy ones or, failing open, all that do not drain. Each
 * call takes constant time.
 */
public final class EligibleTargets<T extends Candidate> {
    /** A list in no particular order, with an index by token. */
    private static final class Members<T extends Candidate> {
        final List<T> list = new ArrayList<>();
        final Map<String, Integer> positions = new HashMap<>();

        void set(T target, boolean member) {
            if (member) {
                if (positions.putIfAbsent(target.token(), list.size()) == null) {
                    list.add(target);
                }
                return;
            }
            Integer position = positions.remove(target.token());
            if (position != null) {
                T last = list.removeLast();
                if (position < list.size()) {
                    list.set(position, last);
                    positions.put(last.token(), position);
                }
            }
        }
    }

    private final Members<T> registered = new Members<>();
    private final Members<T> healthy = new Members<>();

    /** Adds a target, or takes note that its health or draining has changed. */
    public void update(T target) {
        registered.set(target, !target.draining());
        healthy.set(target, !target.draining() && target.healthy());
    }

    public void remove(T target) {
        registered.set(target, false);
        healthy.set(target, false);
    }

    public boolean anyHealthy() {
        return !healthy.list.isEmpty();
    }

    /** The caller must neither change nor keep the list. */
    public List<T> all(TargetChoice choice) {
        return members(choice).list;
    }

    /** Null unless a target with this token is eligible. */
    public @Nullable T find(TargetChoice choice, String token) {
        Members<T> members = members(choice);
        Integer position = members.positions.get(token);
        return position == null ? null : members.list.get(position);
    }

    private Members<T> members(TargetChoice choice) {
        int count = healthy.list.size();
        boolean enough = count >= Math.max(1, choice.minHealthy())
                && count * 100 >= choice.minHealthyPercent() * registered.list.size();
        return enough ? healthy : registered;
    }
}
