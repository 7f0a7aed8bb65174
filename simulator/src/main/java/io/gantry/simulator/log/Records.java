package io.gantry.simulator.log;

import java.util.ArrayList;
import java.util.List;

/** The log of one Raft member after a base index; earlier entries are in a snapshot. */
final class Records {
    private final ArrayList<LogRecord> list = new ArrayList<>();
    private long baseIndex;
    private long baseTerm;

    Records() {}

    Records(Records other) {
        list.addAll(other.list);
        baseIndex = other.baseIndex;
        baseTerm = other.baseTerm;
    }

    /** Index of the last entry before the first that is here. */
    long baseIndex() {
        return baseIndex;
    }

    long lastIndex() {
        return baseIndex + list.size();
    }

    long lastTerm() {
        return list.isEmpty() ? baseTerm : list.getLast().term();
    }

    /** Term of an entry from the base on; -1 if there is none. */
    long termAt(long index) {
        if (index == baseIndex) {
            return baseTerm;
        }
        return index > baseIndex && index <= lastIndex() ? get(index).term() : -1;
    }

    LogRecord get(long index) {
        return list.get((int) (index - baseIndex - 1));
    }

    /** Up to {@code limit} entries, starting at {@code index}. */
    List<LogRecord> from(long index, int limit) {
        int begin = (int) (index - baseIndex - 1);
        return List.copyOf(list.subList(begin, Math.min(list.size(), begin + limit)));
    }

    /** Stores an entry at its index, truncating the log from there. */
    void put(LogRecord entry) {
        cut(entry.index());
        list.add(entry);
    }

    private void cut(long index) {
        int keep = (int) (index - baseIndex - 1);
        while (list.size() > keep) {
            list.removeLast();
        }
    }

    /** Discards the entries up to and including {@code index}. */
    void forget(long index) {
        if (index > baseIndex) {
            long term = termAt(index);
            list.subList(0, (int) (index - baseIndex)).clear();
            baseIndex = index;
            baseTerm = term;
        }
    }

    /** Empties the log, which continues after a snapshot's last entry. */
    void reset(long index, long term) {
        list.clear();
        baseIndex = index;
        baseTerm = term;
    }

    /** Index of the last entry with commands, or of what is before the log if there is none. */
    long lastCommand() {
        for (int i = list.size() - 1; i >= 0; i--) {
            if (list.get(i).batch() != null) {
                return list.get(i).index();
            }
        }
        return baseIndex;
    }
}
