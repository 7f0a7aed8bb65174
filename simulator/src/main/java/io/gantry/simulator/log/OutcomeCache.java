package io.gantry.simulator.log;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transition;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.simulator.rule.InvariantViolation;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Caches the outcome of each command for all nodes that had the same state before it, as a simulation would otherwise
 * spend most of its time applying commands repeatedly. A sample is applied again to verify that apply is deterministic.
 */
final class OutcomeCache {
    /** A node that lags by more commands applies them itself. */
    private static final int MAX_CACHED_STEPS = 4_096;

    private static final int VERIFY_INTERVAL = 64;

    /** The minimum number of commands between two full comparisons of states. */
    private static final int COMPARISON_INTERVAL = 256;

    private final SequencedMap<Long, Step> steps = new LinkedHashMap<>();

    private record Step(State before, Command command, long proposedAtMillis, Outcome outcome) {

        static Step of(State before, Command command, long at) {
            return new Step(before, command, at, Transitions.apply(before, command, at));
        }

        @SuppressWarnings("ReferenceEquality") // All Raft members share the entries of the log.
        boolean isOf(Command other, long at) {
            return command == other && proposedAtMillis == at;
        }

        void verify() {
            Outcome again = Transitions.apply(before, command, proposedAtMillis);
            String found = States.difference(outcome.state(), again.state());
            if (found != null || !outcome.reply().equals(again.reply())) {
                throw new InvariantViolation("ReplicasAgree: %s gives something else the second time: %s, %s"
                        .formatted(command, found, again.reply()));
            }
        }
    }

    /** The transition function for one incarnation of a node. */
    Transition forNode() {
        return new Shared();
    }

    private final class Shared implements Transition {
        private long nextComparison;

        @Override
        @SuppressWarnings("ReferenceEquality") // Comparing states for equality is expensive.
        public Outcome apply(State before, Command command, long proposedAtMillis) {
            Step known = steps.get(before.sequence());
            if (known == null || !known.isOf(command, proposedAtMillis)) {
                known = Step.of(before, command, proposedAtMillis);
                keep(known);
            } else if (known.before() != before && !isEqual(known.before(), before)) {
                return Transitions.apply(before, command, proposedAtMillis);
            } else if (before.sequence() % VERIFY_INTERVAL == 0) {
                known.verify();
            }
            return known.outcome();
        }

        /** A node restored from a snapshot has a distinct state object, which should be equal. */
        private boolean isEqual(State one, State other) {
            if (other.sequence() < nextComparison) {
                return false;
            }
            nextComparison = other.sequence() + COMPARISON_INTERVAL;
            return States.difference(one, other) == null;
        }
    }

    private void keep(Step step) {
        steps.put(step.before().sequence(), step);
        if (steps.size() > MAX_CACHED_STEPS) {
            steps.pollFirstEntry();
        }
    }
}
