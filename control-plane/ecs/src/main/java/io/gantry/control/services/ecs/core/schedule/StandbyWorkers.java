package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.ecs.model.PlacementStrategyType;

/**
 * Predicts the workers that get a service's next tasks. Each service has a fixed order of workers, by rendezvous
 * hashing. Placement breaks ties in that order, so the first workers without a task are those that take over.
 */
public final class StandbyWorkers {
    private static final int MAX_PER_ZONE = 2;
    private static final int MAX_WORKERS = 6;

    private record Ranked(WorkerId worker, double rank) {}

    private StandbyWorkers() {}

    public static boolean canPrefetch(Worker worker) {
        return worker.attributes().containsKey(AcsMessage.GantryPrefetchMessage.CAPABILITY);
    }

    /** The first eligible workers of each zone that have no task of the demand's group. */
    public static List<WorkerId> of(ClusterState state, Demand demand) {
        var filter = new Filter(state, demand);
        var zones = new HashMap<String, List<Ranked>>();
        state.eachWorkerFor(demand.cluster(), demand.capacity().launchType(), worker -> {
            if (!canPrefetch(worker)
                    || worker.groups().of(demand.group()) > 0
                    || !demand.capacity().has(worker)) {
                return;
            }
            List<Ranked> best = zones.computeIfAbsent(
                    worker.attributes().getOrDefault(Capacity.ZONE_ATTRIBUTE, ""), _ -> new ArrayList<>());
            double rank = rank(demand, worker.id());
            if ((best.size() < MAX_PER_ZONE || rank < best.getLast().rank()) && filter.refusal(worker) == null) {
                best.add(new Ranked(worker.id(), rank));
                best.sort(Comparator.comparingDouble(Ranked::rank));
                best.subList(Math.min(MAX_PER_ZONE, best.size()), best.size()).clear();
            }
        });
        // Every zone gets one before any gets its second.
        return IntStream.range(0, MAX_PER_ZONE)
                .boxed()
                .flatMap(index -> zones.values().stream()
                        .flatMap(best -> best.stream().skip(index).limit(1))
                        .sorted(Comparator.comparingDouble(Ranked::rank)))
                .limit(MAX_WORKERS)
                .map(Ranked::worker)
                .toList();
    }

    /** Whether the order breaks the ties of a demand. */
    static boolean breaksTies(ClusterState state, Demand demand) {
        return state.state().actsEarly()
                && ServiceKey.ofGroup(demand.cluster(), demand.group()) != null
                && demand.strategies().stream().noneMatch(each -> each.type() == PlacementStrategyType.RANDOM);
    }

    /** The lowest comes first. It is exponentially distributed, like the random tie-breakers of {@link Ranking}. */
    static double rank(Demand demand, WorkerId worker) {
        long service = ((long) demand.cluster().hashCode() << Integer.SIZE)
                ^ demand.group().hashCode();
        long seed = new SplittableRandom(service).nextLong() ^ (worker.high() * 31) ^ worker.low();
        return -StrictMath.log1p(-new SplittableRandom(seed).nextDouble());
    }
}
