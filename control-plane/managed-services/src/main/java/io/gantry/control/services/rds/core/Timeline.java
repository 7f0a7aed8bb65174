package io.gantry.control.services.rds.core;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One of PostgreSQL's timelines. Each promotion begins one.
 *
 * @param forks where each of its ancestors ended, the oldest first
 */
public record Timeline(int id, List<Fork> forks) {

    public record Fork(int timeline, long position) {}

    /** Null if that is neither this timeline nor one of its ancestors. */
    public @Nullable Timeline ancestor(int other) {
        List<Fork> earlier =
                forks.stream().takeWhile(fork -> fork.timeline() != other).toList();
        return other == id || earlier.size() < forks.size() ? new Timeline(other, earlier) : null;
    }

    /** The id of the timeline whose file has a position. That of a fork is the child's, which copies its beginning. */
    public int at(long position) {
        return forks.stream()
                .filter(fork -> Wal.segmentStart(fork.position()) > position)
                .map(Fork::timeline)
                .findFirst()
                .orElse(id);
    }

    /** Where to go on after a position of an ancestor; -1 if that lies beyond its fork, so that a failover lost WAL. */
    long resume(Timeline ancestor, long position) {
        if (ancestor.id() == id) {
            return position;
        }
        long fork = forks.get(ancestor.forks().size()).position();
        return position > fork ? -1 : Math.min(position, Wal.segmentStart(fork));
    }

    public String historyFile() {
        return forks.stream()
                .map(fork -> fork.timeline() + "\t" + Wal.format(fork.position()) + "\tpromotion\n")
                .collect(Collectors.joining());
    }
}
