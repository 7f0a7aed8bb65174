package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;

/** A worker that may be chosen, as it would be after what has been decided for it so far. */
final class Candidate {
    private Worker worker;
    private int ofGroup;
    private long[] own = {};
    private double tieBreaker;

    /**
     * A worker as it is.
     *
     * @param ofGroup how many tasks of the demand's group it has
     */
    Candidate(Worker worker, int ofGroup) {
        this.worker = worker;
        this.ofGroup = ofGroup;
    }

    Worker worker() {
        return worker;
    }

    /** Tasks of the demand's group that should run. */
    int ofGroup() {
        return ofGroup;
    }

    /** What the criteria say of the worker alone, in their order; 0 for others. */
    long own(int criterion) {
        return own[criterion];
    }

    /** A random value that breaks ties. */
    double tieBreaker() {
        return tieBreaker;
    }

    void rate(long[] rates, double nextTieBreaker) {
        this.own = rates;
        this.tieBreaker = nextTieBreaker;
    }

    /** One more task of the group. */
    void take(Footprint footprint, String group) {
        worker = worker.expecting(footprint, group);
        ofGroup++;
    }

    /** One task of the group less. */
    void release(Footprint footprint) {
        worker = worker.releasing(footprint, List.of());
        ofGroup--;
    }
}
