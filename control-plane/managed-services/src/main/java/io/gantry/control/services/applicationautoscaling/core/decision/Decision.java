package io.gantry.control.services.applicationautoscaling.core.decision;

import io.gantry.control.services.applicationautoscaling.core.decision.Advice.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Combines the advice of all policies of a service. */
public final class Decision {
    private static final Comparator<Advice> BY_COUNT = Comparator.comparingInt(Advice::count);

    private Decision() {}

    /** The advice to follow, limited to the target's range; null if the count stays. */
    public static @Nullable Advice of(Situation now, List<Advice> advice) {
        var all = new ArrayList<>(advice);
        if (now.traffic() == Situation.Traffic.HELD
                || (now.traffic() == Situation.Traffic.ACTIVE && now.desired() > 0)) {
            all.add(new Advice(Kind.FLOOR, 1, "", "the load balancer holds requests for the service"));
        }
        Advice highest = highest(all, Kind.OUT, Kind.FLOOR);
        if (highest != null && highest.count() > now.desired()) {
            Advice limited = limited(highest, now, 0);
            return now.mayScaleOut() && limited.count() > now.desired() ? limited : null;
        }
        if (!now.mayScaleIn() || highest(all, Kind.OUT) != null) {
            return null;
        }
        Advice tracked = highest(all, Kind.KEEP) == null ? highest(all, Kind.TRACKED_IN) : null;
        int floor = highest == null ? 0 : highest.count();
        Advice stepped = highest(all, Kind.STEP_IN);
        return all.stream()
                .filter(each -> each.equals(tracked) || each.equals(stepped))
                .filter(each -> each.count() < now.desired())
                .map(each -> limited(each, now, floor))
                .filter(each -> each.count() < now.desired())
                .max(BY_COUNT)
                .orElse(null);
    }

    private static @Nullable Advice highest(List<Advice> all, Kind... kinds) {
        return all.stream()
                .filter(each -> List.of(kinds).contains(each.kind()))
                .max(BY_COUNT)
                .orElse(null);
    }

    private static Advice limited(Advice advice, Situation now, int floor) {
        int count = Math.clamp(Math.max(floor, advice.count()), now.min(), now.max());
        return new Advice(advice.kind(), count, advice.policy(), advice.cause());
    }
}
