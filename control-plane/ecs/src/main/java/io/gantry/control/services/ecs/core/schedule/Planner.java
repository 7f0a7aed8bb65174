package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Finds places for tasks: filter, constraints, strategies, plan. */
public final class Planner {

    private Planner() {}

    /**
     * Plans from one state. The plan reserves nothing: apply validates it again. Each worker is compared once, however
     * many tasks it has: all of the cluster, or a {@link Sample} of a very large one. Ties are broken at random, so
     * that nodes that plan at once spread out.
     */
    public static Plan plan(ClusterState state, Demand demand, RandomGenerator random) {
        if (demand.count() == 0) {
            return new Plan(List.of(), 0, List.of());
        }
        Sample sample = Sample.of(state, demand);
        Plan plan = sample == null ? null : sample.plan(state, demand, random);
        if (plan != null) {
            return plan;
        }
        plan = search(state, demand, new Filter(state, demand), random);
        if (hasOnlyFailingWorkers(state, demand, plan)) {
            return search(state, demand, new Filter(state, demand, true), random);
        }
        return plan;
    }

    private static Plan search(ClusterState state, Demand demand, Filter filter, RandomGenerator random) {
        var search = new Search(state, demand, filter, random);
        state.eachWorkerFor(demand.cluster(), demand.capacity().launchType(), search::add);
        return search.choose();
    }

    /** Whether no worker but the excluded ones could run the tasks, even if it were empty. */
    private static boolean hasOnlyFailingWorkers(ClusterState state, Demand demand, Plan plan) {
        return plan.places().isEmpty()
                && plan.refusals().stream().anyMatch(each -> each.reason() == Reason.FAILING)
                && plan.refusals().stream()
                        .filter(each -> each.reason().isLackOfRoom())
                        .map(each -> Check.present(state.workers().get(each.worker()), each))
                        .filter(worker -> demand.footprint().resources().fitsIn(worker.total()))
                        .allMatch(Worker::failing);
    }

    /**
     * Checks placements that the caller has chosen: one task on each of these workers, in order.
     *
     * @param wanted workers of the state; one that comes twice is to get two
     */
    public static Plan at(ClusterState state, Demand demand, List<WorkerId> wanted) {
        var filter = new Filter(state, demand, true);
        Map<WorkerId, Candidate> candidates = new HashMap<>();
        var places = new ArrayList<WorkerId>();
        var refusals = new ArrayList<Refusal>();
        for (WorkerId id : wanted) {
            Candidate candidate = candidates.computeIfAbsent(id, key -> {
                Worker worker = Check.present(state.workers().get(key), key);
                return new Candidate(Search.kept(state, demand, worker), 0);
            });
            Reason reason = filter.refusal(candidate.worker());
            if (reason == null) {
                places.add(id);
                candidate.take(demand.footprint(), demand.group());
            } else {
                refusals.add(new Refusal(id, reason));
            }
        }
        return new Plan(places, refusals.size(), refusals);
    }

    /**
     * Whether {@link #plan} may find a place for one task among these workers.
     *
     * @param workers those that are not in the state any more have none
     */
    public static boolean hasRoom(ClusterState state, Demand demand, List<WorkerId> workers) {
        var filter = new Filter(state, demand, true);
        List<DaemonNeed> daemons = DaemonNeed.in(state, demand.cluster());
        return workers.stream()
                .flatMap(id -> Stream.ofNullable(state.workers().get(id)))
                .filter(worker ->
                        state.serves(worker, demand.cluster(), demand.capacity().launchType()))
                .filter(worker -> worker.status() == Worker.Status.ACTIVE)
                .filter(worker -> demand.capacity().has(worker))
                .map(worker -> Search.kept(state, demand, DaemonNeed.kept(state, daemons, worker)))
                .anyMatch(worker -> filter.refusal(worker) == null);
    }
}
