package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.control.services.ecs.core.capacity.Split;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.state.Service;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;

/**
 * Validates the starts of a plan against the service's limits: the maximum of live tasks, the desired count, the number
 * of parallel starts, and each capacity provider's share.
 */
public final class StartBudget {
    private final @Nullable Map<String, Integer> shares;
    private int moves;
    private final List<String> fallback;
    private int missing;
    private int room;
    private int startable;

    /**
     * Starts from the service's current tasks.
     *
     * @param alive tasks that go on when those have been stopped that are to be stopped
     * @param moves how many tasks may be started so that others can go, apart from balancing zones
     * @param fallback providers that may take tasks for which their own has no room; that lack of room is not validated
     *     again
     */
    public StartBudget(ServiceTasks serviceTasks, int alive, int moves, List<String> fallback) {
        this.fallback = List.copyOf(fallback);
        Service service = serviceTasks.service();
        // A deployment that has failed wants no more tasks.
        this.missing = service.primary().stalled() ? 0 : serviceTasks.missing();
        this.room = serviceTasks.isExclusive() ? serviceTasks.room() : service.maximum() - alive;
        this.startable = serviceTasks.startable();
        this.moves = ZoneBalance.mayStart(serviceTasks) ? Integer.MAX_VALUE : moves;
        List<CapacityProviderStrategyItem> strategy = service.spec().capacityProviderStrategy();
        this.shares = strategy.isEmpty()
                ? null
                : new HashMap<>(Split.of(strategy, serviceTasks.viable()).next(missing));
    }

    /** Whether the task may be started now. */
    public boolean allows(Start start) {
        if (start.provided().balancing()) {
            return moves > 0 && room > 0;
        }
        return missing > 0
                && room > 0
                && startable > 0
                && hasShare(start.provided().provider());
    }

    private boolean hasShare(@Nullable String provider) {
        return shares == null
                ? provider == null
                : provider != null && (shares.getOrDefault(provider, 0) > 0 || fallback.contains(provider));
    }

    /** How many more tasks may be started for which there is a place. */
    public int left() {
        return Math.max(0, Math.min(startable, Math.min(missing, room)));
    }

    /** The task has been started. */
    public void started(Start start) {
        missing--;
        room--;
        startable--;
        moves -= start.provided().balancing() ? 1 : 0;
        String provider = start.provided().provider();
        if (shares != null && provider != null) {
            shares.merge(provider, -1, Integer::sum);
        }
    }
}
