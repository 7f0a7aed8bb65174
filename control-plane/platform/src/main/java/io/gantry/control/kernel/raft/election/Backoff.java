package io.gantry.control.kernel.raft.election;

/**
 * Doubles a node's timeouts for each term in a row that had no leader, so that they outgrow the time that a vote takes.
 * A pre-vote starts no term, so a long loss of the quorum costs nothing.
 */
final class Backoff {
    static final int MAX_FACTOR = 32;

    private long term = -1;
    private boolean hadLeader;
    private int factor = 1;

    /** The factor for the given term, which lasts until a later term is observed. */
    synchronized int observe(long currentTerm, boolean hasLeader) {
        if (currentTerm > term) {
            factor = hadLeader || term < 0 ? 1 : Math.min(2 * factor, MAX_FACTOR);
            // The term in which a node starts is no election that it has seen fail.
            hadLeader = term < 0;
            term = currentTerm;
        }
        hadLeader |= hasLeader && currentTerm == term;
        return factor;
    }
}
