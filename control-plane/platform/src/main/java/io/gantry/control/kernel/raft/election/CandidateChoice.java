package io.gantry.control.kernel.raft.election;

import io.gantry.common.time.Clock;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Keeps a node from both granting a pre-vote and starting an election, which would split the votes. A choice expires
 * and is not renewed in its term, so a candidate that cannot win delays others once.
 */
public final class CandidateChoice {
    private record Choice(long term, String candidate, long nanos) {}

    private static final Choice NONE = new Choice(-1, "", 0);

    private final String self;
    private final Clock clock;
    private final Duration lifetime;

    /** The lowest ID that has this node's pre-vote, in the term before the election. */
    private Choice granted = NONE;

    /** This node's last election. */
    private Choice own = NONE;

    public CandidateChoice(String self, Clock clock, Duration lifetime) {
        this.self = self;
        this.clock = clock;
        this.lifetime = lifetime;
    }

    /** False during this node's own election. */
    public synchronized boolean tryGrantPreVote(long term, String candidate, BooleanSupplier isCandidate) {
        if (term <= own.term() && remaining(own).isPositive() && isCandidate.getAsBoolean()) {
            return false;
        }
        if (term > granted.term()) {
            granted = new Choice(term, candidate, clock.nanoTime());
        } else if (term == granted.term() && candidate.compareTo(granted.candidate()) < 0) {
            granted = new Choice(term, candidate, granted.nanos());
        }
        return true;
    }

    /**
     * Of two nodes that granted each other's pre-votes, only the lower ID counts them.
     *
     * @param decisive whether this pre-vote is certain to start the election
     */
    public synchronized boolean tryCountPreVote(long term, boolean decisive) {
        if (hasGranted(term) && granted.candidate().compareTo(self) < 0) {
            return false;
        }
        if (decisive) {
            electionStarted(term + 1);
        }
        return true;
    }

    /**
     * Starts an election without a pre-vote, unless another node has this one's pre-vote. That takes Ratis' server lock
     * inside this monitor, so no caller of this class may hold that lock.
     */
    public synchronized boolean tryStartElection(long term, BooleanSupplier start) {
        if (hasGranted(term) || !start.getAsBoolean()) {
            return false;
        }
        electionStarted(term + 1);
        return true;
    }

    /** Zero or less if no pre-vote that this node granted in that term is in effect. */
    public synchronized Duration untilGrantExpires(long term) {
        return granted.term() == term ? remaining(granted) : Duration.ZERO;
    }

    /** Restarts the lifetime, of which writing the new term may have taken much. */
    public synchronized void electionStarted(long newTerm) {
        own = new Choice(newTerm, self, clock.nanoTime());
    }

    /** Discards the choices, because the term has a leader. */
    synchronized void reset() {
        granted = NONE;
        own = NONE;
    }

    private boolean hasGranted(long term) {
        return untilGrantExpires(term).isPositive();
    }

    private Duration remaining(Choice choice) {
        return lifetime.minusNanos(clock.nanoTime() - choice.nanos());
    }
}
