package io.gantry.simulator.log;

import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import java.util.List;

/** A message between Raft members, as in the Raft paper. */
sealed interface Message {

    String from();

    long term();

    /**
     * Asks for a vote.
     *
     * @param preVote whether it only asks if the vote would be granted
     */
    record RequestVote(String from, long term, long lastTerm, long lastIndex, boolean preVote) implements Message {}

    /** Answers; {@code term} is the one that was asked for, or a later one that the voter knows. */
    record Vote(String from, long term, boolean granted, boolean preVote) implements Message {}

    /** Entries after a certain one, and how far the log is committed. Without entries, a heartbeat. */
    record Append(
            String from, long term, long previousTerm, long previousIndex, List<LogRecord> records, long committed)
            implements Message {}

    /**
     * Answers {@link Append} and {@link Install}.
     *
     * @param index up to which the logs agree, or where to try next if they do not
     */
    record Appended(String from, long term, boolean agrees, long index) implements Message {}

    /** A snapshot for a follower that is too far behind. */
    record Install(String from, long term, SnapshotImage image) implements Message {}
}
