package io.gantry.simulator.log;

import static io.gantry.simulator.rule.InvariantViolation.unless;

import io.gantry.common.check.Check;
import io.gantry.simulator.log.Message.Appended;
import io.gantry.simulator.log.Message.RequestVote;
import io.gantry.simulator.log.Message.Vote;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks Raft's safety rules: a Raft member votes once per term, its votes and acknowledgements are on its disk,
 * applied entries are on a majority of disks, and all members apply the same entry at an index. A violation rarely
 * shows in the later content of the log, so it is checked directly.
 *
 * @see <a href="https://raft.github.io/raft.pdf">In Search of an Understandable Consensus Algorithm</a>, figure 2
 */
final class RaftInvariants {
    private final Map<String, LogDisk> disks = new TreeMap<>();
    private final Map<Ballot, String> votes = new HashMap<>();
    private final NavigableMap<Long, Long> termsByFirstIndex = new TreeMap<>();
    private long applied;

    private record Ballot(String voter, long term) {}

    /** Registers a Raft member's disk, which outlives its process. */
    void join(String raftMember, LogDisk disk) {
        disks.put(raftMember, disk);
    }

    void sent(String to, Message message) {
        switch (message) {
            case RequestVote question
            when !question.preVote() -> voted(question.from(), question.term(), question.from());
            case Vote vote when vote.granted() && !vote.preVote() -> voted(vote.from(), vote.term(), to);
            case Appended answer when answer.agrees() -> acknowledged(answer);
            default -> {}
        }
    }

    private void voted(String voter, long term, String candidate) {
        unless(disk(voter).term() >= term, "RaftInvariants: the vote of %s in term %d is not on its disk", voter, term);
        String before = votes.putIfAbsent(new Ballot(voter, term), candidate);
        unless(
                before == null || before.equals(candidate),
                "RaftInvariants: %s votes for %s and %s in term %d",
                voter,
                String.valueOf(before),
                candidate,
                term);
    }

    /** An acknowledged entry must be durable, unless it is already applied or the disk has a later term. */
    private void acknowledged(Appended answer) {
        LogDisk disk = disk(answer.from());
        unless(
                answer.index() <= applied || disk.term() > answer.term() || disk.lastIndex() >= answer.index(),
                "RaftInvariants: %s acknowledges entry %d, and its disk ends with %d",
                answer.from(),
                answer.index(),
                disk.lastIndex());
    }

    /** A Raft member applies an entry. */
    void applied(LogRecord entry) {
        Map.Entry<Long, Long> known = termsByFirstIndex.floorEntry(entry.index());
        boolean sameTerm = known != null && known.getValue() == entry.term();
        if (entry.index() <= applied) {
            unless(
                    sameTerm,
                    "RaftInvariants: entry %d of term %d replaces an applied entry",
                    entry.index(),
                    entry.term());
            return;
        }
        if (!sameTerm) {
            termsByFirstIndex.put(entry.index(), entry.term());
        }
        applied = entry.index();
        long holders = disks.values().stream().filter(disk -> disk.has(entry)).count();
        unless(
                2 * holders > disks.size(),
                "RaftInvariants: entry %d is applied, and on %d of %d disks",
                entry.index(),
                holders,
                disks.size());
    }

    private LogDisk disk(String raftMember) {
        return Check.present(disks.get(raftMember), raftMember);
    }
}
