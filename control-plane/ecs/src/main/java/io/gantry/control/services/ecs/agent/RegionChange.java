package io.gantry.control.services.ecs.agent;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;

/** The states of one account and region before and after some commands. */
public record RegionChange(AccountRegion region, State before, State after) {
    /**
     * Those of home, and of each other account and region that was written. All have the installation's shared tables.
     */
    static List<RegionChange> between(State before, State after) {
        var changes = new ArrayList<>(List.of(new RegionChange(regionOf(after), before, after)));
        after.regions()
                .forEachChange(
                        before.regions(),
                        (region, _) -> changes.add(new RegionChange(region, before.in(region), after.in(region))));
        return changes;
    }

    /** Whether any account and region differs between two root states, by a given comparison. */
    public static boolean any(State before, State after, BiPredicate<State, State> differs) {
        if (differs.test(before, after)) {
            return true;
        } else if (after.regions().equals(before.regions())) {
            return false;
        }
        var changed = new AtomicBoolean();
        after.regions().forEachChange(before.regions(), (region, now) -> {
            State old = before.regions().get(region);
            if (old == null || now == null || differs.test(old, now)) {
                changed.set(true);
            }
        });
        return changed.get();
    }

    static AccountRegion regionOf(State state) {
        return Check.present(state.realm(), "realm").home();
    }
}
