package io.gantry.control.kernel.raft.election;

import io.gantry.common.time.Clock;
import java.time.Duration;

/**
 * Keeps a node from both granting a pre-vote and starting an election, which would split the votes.
 * The first choice of a term binds for a limited time, so a candidate that cannot win blocks no
 * other. Terms are those before the election.
 */
public final class CandidateChoice {
    private final String self;
    private final Clock clock;
    private final Duration bindingTime;
    private long term = -1;
    private long chosenNanos;
    private String chosen = "";

    public CandidateChoice(String self, Clock clock, Duration bindingTime) {
        this.self = self;
        this.clock = clock;
        this.bindingTime = bindingTime;
    }

    /** Chooses another node, unless this one is about to start an election. */
    public synchronized boolean tryGrantPreVote(long candidateTerm, String candidate) {
        return tryChoose(candidateTerm, candidate, !chosen.equals(self));
    }

    /** Chooses this node. Of two that granted each other's pre-votes, the lower ID continues. */
    public synchronized boolean tryCountPreVote(long ownTerm) {
        return tryChoose(ownTerm, self, self.compareTo(chosen) <= 0);
    }

    /** Chooses this node for an election without a pre-vote, unless it has chosen another. */
    public synchronized boolean tryStartElection(long ownTerm) {
        return tryChoose(ownTerm, self, chosen.equals(self));
    }

    /** Discards the choice, because the term still has a leader. */
    synchronized void reset() {
        term = -1;
    }

    private boolean tryChoose(long candidateTerm, String candidate, boolean compatible) {
        if (candidateTerm > term) {
            term = candidateTerm;
            chosenNanos = clock.nanoTime();
            chosen = candidate;
            return true;
        }
        if (candidateTerm < term || clock.nanoTime() - chosenNanos >= bindingTime.toNanos()) {
            return true;
        }
        if (compatible && candidate.compareTo(chosen) < 0) {
            chosen = candidate;
        }
        return compatible;
    }
}
