package io.gantry.control.kernel.raft;

import java.nio.ByteBuffer;
import java.util.Comparator;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The end of one node's log.
 *
 * @param term of the last entry of whatever kind
 * @param command index of the last entry with commands, committed or not; -1 if there is none
 * @param changed index of the entry that says who the members are, -1 if there is none
 * @param members fingerprint of these
 */
public record LogTip(long term, long command, long changed, int members) {

    /** Of several tips, the greatest covers every entry that they know to be committed. */
    static final Comparator<LogTip> ORDER =
            Comparator.comparingLong(LogTip::term).thenComparingLong(LogTip::command);

    private static final int WINDOW = 64;

    /** The question for a tip. */
    static final Message QUESTION = Message.valueOf("tip");

    /**
     * The tip of a node.
     *
     * @param applied the last entry with commands that it has applied, or restored from a snapshot
     */
    static LogTip of(RaftServer.Division division, TermIndex applied) {
        RaftLog log = division.getRaftLog();
        TermIndex last = log.getLastEntryTermIndex();
        // Read after the end of the log: whoever has an entry has what made its quorum.
        RaftMembers members = RaftMembers.of(division.getRaftConf());
        if (last == null || last.getIndex() <= applied.getIndex()) {
            long term = last == null ? applied.getTerm() : last.getTerm();
            return of(Math.max(term, applied.getTerm()), applied.getIndex(), members);
        }
        // What is before the log is in a snapshot that was just sent here and not restored yet.
        long known = Math.max(applied.getIndex(), log.getStartIndex() - 1);
        for (long end = last.getIndex() + 1; end > known + 1; end -= WINDOW) {
            long start = Math.max(known + 1, end - WINDOW);
            LogEntryHeader[] headers = log.getEntries(start, end);
            for (int i = headers.length - 1; i >= 0; i--) {
                LogEntryHeader header = headers[i];
                if (header != null && header.getLogEntryBodyCase() == LogEntryBodyCase.STATEMACHINELOGENTRY) {
                    return of(last.getTerm(), header.getIndex(), members);
                }
            }
        }
        return of(last.getTerm(), known, members);
    }

    private static LogTip of(long term, long command, RaftMembers members) {
        return new LogTip(term, command, members.index(), members.fingerprint());
    }

    /**
     * Whether this log has other members than {@code own}, and newer ones. Indexes compare only within a term: a
     * deposed leader's uncommitted change may have the higher index.
     */
    boolean hasNewerMembersThan(LogTip own) {
        boolean later = term == own.term ? changed > own.changed : term > own.term;
        return later && changed >= 0 && members != own.members;
    }

    Message toMessage() {
        ByteBuffer bytes = ByteBuffer.allocate(3 * Long.BYTES + Integer.BYTES)
                .putLong(term)
                .putLong(command)
                .putLong(changed)
                .putInt(members);
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes.flip()));
    }

    static LogTip of(Message message) {
        ByteBuffer bytes = message.getContent().asReadOnlyByteBuffer();
        return new LogTip(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getInt());
    }
}
