package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Compares container instances for a demand, and then chooses the best for one task after the other. */
final class Search {
    private final ClusterState state;
    private final Demand demand;
    private final Filter filter;
    private final Ranking ranking;
    private final List<DaemonNeed> daemons;
    private final List<Refusal> refusals = new ArrayList<>();
    private final boolean prefersStandbys;
    private int found;

    Search(ClusterState state, Demand demand, RandomGenerator random) {
        this(state, demand, new Filter(state, demand), random);
    }

    Search(ClusterState state, Demand demand, Filter filter, RandomGenerator random) {
        this.state = state;
        this.demand = demand;
        this.filter = filter;
        this.ranking = Ranking.forPlacing(Criterion.forPlacing(state, demand), random);
        this.daemons = DaemonNeed.in(state, demand.cluster());
        this.prefersStandbys = StandbyWorkers.breaksTies(state, demand);
    }

    /** Container instances that have room for a task. */
    int found() {
        return found;
    }

    /** Considers a container instance, and adds its tasks of the group to the spread counts. */
    void add(Worker worker) {
        int ofGroup = worker.groups().of(demand.group());
        count(worker, ofGroup);
        add(worker, ofGroup);
    }

    /** Tasks on a container instance that takes no more still count where tasks are to be spread. */
    void count(Worker worker, int tasks) {
        if (tasks > 0 && belongs(worker)) {
            ranking.count(worker, tasks);
        }
    }

    private boolean belongs(Worker worker) {
        return worker.status() == Worker.Status.ACTIVE && demand.capacity().has(worker);
    }

    /** Considers a container instance whose {@code ofGroup} tasks the caller counts separately. */
    void add(Worker worker, int ofGroup) {
        if (!belongs(worker)) {
            return;
        }
        Worker left = kept(state, demand, DaemonNeed.kept(state, daemons, worker));
        Reason reason = filter.refusal(left);
        if (reason != null) {
            refusals.add(new Refusal(worker.id(), reason));
            return;
        }
        found++;
        rank(new Candidate(left, ofGroup));
    }

    private void rank(Candidate candidate) {
        if (prefersStandbys && candidate.ofGroup() > 0) {
            ranking.addLastAmongEquals(candidate);
        } else if (prefersStandbys && StandbyWorkers.canPrefetch(candidate.worker())) {
            ranking.add(
                    candidate, StandbyWorkers.rank(demand, candidate.worker().id()));
        } else {
            ranking.add(candidate);
        }
    }

    /** The worker without what is kept for others. */
    static Worker kept(ClusterState state, Demand demand, Worker worker) {
        int priority = demand.preference().priority();
        return Claims.kept(worker, demand.group(), priority, state.nowMillis());
    }

    /** Ends the search. */
    Plan choose() {
        var places = new ArrayList<WorkerId>();
        while (places.size() < demand.count()) {
            Candidate best = ranking.poll();
            if (best == null) {
                break;
            }
            places.add(best.worker().id());
            best.take(demand.footprint(), demand.group());
            ranking.count(best.worker(), 1);
            Reason full = filter.refusal(best.worker());
            if (full == null) {
                rank(best);
            } else {
                refusals.add(new Refusal(best.worker().id(), full));
            }
        }
        int unplaced = demand.count() - places.size();
        return new Plan(places, unplaced, unplaced == 0 ? List.of() : refusals);
    }
}
