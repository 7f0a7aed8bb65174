package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.VolumeSelector;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks whether a container instance is eligible for a demand, in the order of {@link Reason}. */
final class Filter {
    private final List<Function<Worker, @Nullable Reason>> conditions;

    Filter(ClusterState state, Demand demand) {
        this(state, demand, false);
    }

    /** With {@code admitsFailing}, failed starts exclude no worker. */
    Filter(ClusterState state, Demand demand, boolean admitsFailing) {
        long now = state.nowMillis();
        var gate = DaemonGate.of(state, demand.cluster());
        var subnets = SubnetSelector.of(state, demand);
        var constraints = Constraints.of(demand.constraints());
        this.conditions = List.of(
                worker -> Fit.unfit(worker, demand.footprint()),
                volumes(state, demand),
                HostGuarantees.of(state, demand)::refusal,
                worker -> NetworkGuarantees.refusal(state.state(), demand.footprint(), worker),
                subnets::refusal,
                worker -> gate.opens(worker) ? null : Reason.DAEMON,
                worker -> constraints.refusal(worker, demand.group()),
                worker -> Fit.noRoom(worker, demand.footprint()),
                worker -> !admitsFailing && worker.excluded(now) ? Reason.FAILING : null);
    }

    /** Why a worker, with the tasks that a plan has given it so far, has no volume for another. */
    static Function<Worker, @Nullable Reason> volumes(ClusterState state, Demand demand) {
        TaskVolume volume = demand.footprint().volume();
        if (volume == null) {
            return _ -> null;
        }
        var selector = new VolumeSelector(state.state(), volume);
        return worker -> {
            Worker stored = state.workers().get(worker.id());
            int planned = stored == null
                    ? 0
                    : worker.groups().of(demand.group()) - stored.groups().of(demand.group());
            return switch (selector.refusal(worker, Math.max(0, planned))) {
                case null -> null;
                case ATTRIBUTE -> Reason.ATTRIBUTE;
                case VOLUME -> Reason.VOLUME;
                case ENCRYPTION -> Reason.PLAIN_VOLUME;
                case SPACE -> Reason.VOLUME_SPACE;
            };
        };
    }

    /** The first reason against a worker, or null. */
    @Nullable Reason refusal(Worker worker) {
        for (Function<Worker, @Nullable Reason> condition : conditions) {
            Reason reason = condition.apply(worker);
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    /** One reason of each kind against a worker: what it is, what users want, and its room. */
    List<Reason> refusals(Worker worker) {
        return conditions.stream()
                .flatMap(condition -> Stream.ofNullable(condition.apply(worker)))
                .toList();
    }
}
