package io.gantry.control.kernel.raft.election;

/**
 * Doubles a node's timeouts for each term in a row that had no leader, and for each of its late
 * replies, so that they outgrow the time that a vote takes. An unanswered pre-vote is neither, so a
 * long loss of the quorum costs nothing.
 */
final class Backoff {
    static final int MAX_FACTOR = 32;

    private long term = -1;
    private boolean hadLeader;
    private int factor = 1;

    /** Lasts until there is a leader or a new term: a stall must not slow a later failover. */
    private int lateReplyFactor = 1;

    /** The factor for the given term. */
    synchronized int observe(long currentTerm, boolean hasLeader) {
        if (currentTerm > term) {
            factor = hadLeader || term < 0 ? 1 : doubled();
            // The term in which a node starts is no election that it has seen fail.
            hadLeader = term < 0;
            term = currentTerm;
            lateReplyFactor = 1;
        }
        if (hasLeader && currentTerm == term) {
            hadLeader = true;
            lateReplyFactor = 1;
        }
        return current();
    }

    synchronized void observeLateReply() {
        lateReplyFactor = doubled();
    }

    private int current() {
        return Math.max(factor, lateReplyFactor);
    }

    private int doubled() {
        return Math.min(2 * current(), MAX_FACTOR);
    }
}
