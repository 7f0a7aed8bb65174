package io.gantry.control.kernel.raft.disk;

import io.gantry.common.disk.DirectoryCheck;
import io.gantry.common.disk.DiskException;
import io.gantry.common.disk.DiskTrouble;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands between Ratis and the other nodes, and lets no promise of this node out that is not on its disk: that it has
 * an entry, takes part in no earlier term, or votes for nobody else. Ratis keeps that order itself, but for these
 * cases:
 *
 * <ul>
 *   <li>Entries that arrive while the disk is still busy with earlier ones at the same place are taken for those,
 *       although a new leader may have sent others. So one request is let in at a time.
 *   <li>A vote overlooks entries that were accepted but are not in the log yet, see {@link AppendLock}.
 *   <li>A candidate votes for itself without the lock under which this node votes for others (in Ratis 3.2.0 to 3.3.0),
 *       so that it may do both in one term. Only the first vote of a term gets out. Both are written through the same
 *       file, which the later one may find gone, or the earlier one may replace; then the later one is written again.
 *   <li>A term or a vote that could not be written is not written again, but lived by.
 *   <li>The renaming that puts a vote into its file is not forced to the disk.
 *   <li>Neither is a snapshot that another node has sent.
 * </ul>
 *
 * <p>After the first failure of the disk nothing is promised any more.
 */
public final class DurabilityGate {
    private static final Logger log = LoggerFactory.getLogger(DurabilityGate.class);

    /** Between raising the term and writing it, Ratis logs and starts a thread; both can stall. */
    private static final int MAX_UNWRITTEN_CHECKS = 10;

    private final RaftGroupId group;
    private final Path directory;
    private final PartialSnapshots partialSnapshots = new PartialSnapshots();
    private final Consumer<Throwable> failed;
    private final AppendLock lock = new AppendLock();
    private volatile @Nullable String waitingFor;
    private volatile boolean stopped;
    private final Queue<Long> seenTerms = new ArrayDeque<>();
    private volatile VoteFile kept = new VoteFile(-1, "");

    /**
     * A gate that is open.
     *
     * @param directory of the group
     * @param failed is told when the disk does not keep what it should
     */
    public DurabilityGate(RaftGroupId group, Path directory, Consumer<Throwable> failed) {
        this.group = group;
        this.directory = directory;
        this.failed = failed;
    }

    /** Until the gate is opened this node neither promises nor asks for anything. */
    public void shut(String reason) {
        waitingFor = reason;
    }

    public void open() {
        waitingFor = null;
    }

    public boolean isShut() {
        return waitingFor != null;
    }

    /** Shuts the gate for good. */
    public void stop() {
        stopped = true;
    }

    private void checkOpen() throws ServerNotReadyException {
        String reason = waitingFor;
        if (stopped || reason != null) {
            throw new ServerNotReadyException(stopped ? "this node stops" : reason);
        }
    }

    /** What others ask of this node. */
    public RequestVoteReplyProto vote(RaftServer server, RequestVoteRequestProto request) throws IOException {
        checkOpen();
        Step<RequestVoteReplyProto> asked = () -> server.requestVote(request);
        Step<RequestVoteReplyProto> vote = () -> onDisk(() -> written(server, request.getCandidateTerm(), asked));
        RequestVoteReplyProto reply = request.getPreVote() ? vote.run() : lock.vote(vote);
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            String candidate = request.getServerRequest().getRequestorId().toStringUtf8();
            var promise = new VoteFile(reply.getTerm(), candidate);
            restore(promise, request.getServerRequest().getReplyId().toStringUtf8());
            keep(promise);
        }
        checkOpen();
        return reply;
    }

    /** What this node asks of others, as a candidate who has voted for itself. */
    public RequestVoteReplyProto campaign(
            CheckedFunction<RequestVoteRequestProto, RequestVoteReplyProto, IOException> send,
            RequestVoteRequestProto request)
            throws IOException {
        checkOpen();
        if (!request.getPreVote()) {
            String self = request.getServerRequest().getRequestorId().toStringUtf8();
            // Entries of the last leader must be in the log before any of this node's.
            keep(lock.vote(() -> new VoteFile(request.getCandidateTerm(), self)));
        }
        return withoutDoubt(send.apply(request));
    }

    /**
     * Ratis takes a voter without a log for one that has lost it, and does not count its vote. Such a node does not
     * vote here, see {@link Bootstrap}; one that does has not been sent anything yet, and is needed if the first leader
     * ends early. Of a voter that does not tell how much of the log it has, Ratis thinks no ill.
     */
    private static RequestVoteReplyProto withoutDoubt(RequestVoteReplyProto reply) {
        return reply.getLastEntry().getTerm() == 0
                ? reply.toBuilder().clearLastEntry().build()
                : reply;
    }

    public AppendEntriesReplyProto append(RaftServer server, AppendEntriesRequestProto request) throws IOException {
        checkOpen();
        if (request.getEntriesCount() == 0) {
            return take(server, request);
        }
        return lock.append(() -> take(server, request));
    }

    private AppendEntriesReplyProto take(RaftServer server, AppendEntriesRequestProto request) throws IOException {
        Step<AppendEntriesReplyProto> taken = () -> server.appendEntries(request);
        return appended(server, onDisk(() -> written(server, request.getLeaderTerm(), taken)));
    }

    /**
     * Lets Ratis answer a request, and once more if its vote for itself got in the way of what it had to write for
     * that. It writes a term only when that is new to it, and by then it is not.
     */
    private <T> T written(RaftServer server, long term, Step<T> request) throws IOException {
        try {
            return request.run();
        } catch (NoSuchFileException overtaken) {
            log.atInfo().addKeyValue("term", term).log("the vote is written again");
            writeTerm(server, term);
            return request.run();
        }
    }

    /** Not while a vote is being kept, which this would else take back. */
    private synchronized void writeTerm(RaftServer server, long term) throws IOException {
        if (VoteFile.read(directory.resolve("current")).term() < term) {
            server.getDivision(group)
                    .getRaftStorage()
                    .getMetadataFile()
                    .persist(RaftStorageMetadata.valueOf(term, null));
        }
    }

    /** Writes a vote again that the node's vote for itself, of an earlier term, has replaced. */
    private synchronized void restore(VoteFile promise, String self) throws IOException {
        onDisk(() -> {
            Path current = directory.resolve("current");
            VoteFile found = VoteFile.read(current);
            if (found.term() < promise.term() && found.votedFor().equals(self) && !promise.isVoidBeside(kept)) {
                log.atInfo().addKeyValue("term", promise.term()).log("the vote is written again");
                promise.write(current);
            }
            return found;
        });
    }

    private AppendEntriesReplyProto appended(RaftServer server, AppendEntriesReplyProto reply) throws IOException {
        if (reply.getResult() == AppendResult.SUCCESS) {
            keepTerm(reply.getTerm());
            long forced = server.getDivision(group).getRaftLog().getFlushIndex();
            if (!reply.getIsHearbeat() && forced < reply.getMatchIndex()) {
                throw new ServerNotReadyException(
                        "entries up to %d are not on the disk yet".formatted(reply.getMatchIndex()));
            }
        }
        checkOpen();
        return reply;
    }

    public InstallSnapshotReplyProto install(RaftServer server, InstallSnapshotRequestProto request)
            throws IOException {
        checkOpen();
        InstallSnapshotReplyProto reply = onDisk(() -> partialSnapshots.install(server, request));
        boolean whole = request.hasSnapshotChunk() && request.getSnapshotChunk().getDone();
        if (whole && reply.getResult() == InstallSnapshotResult.SUCCESS) {
            onDisk(() -> {
                DirectoryCheck.syncAll(directory.resolve("sm"));
                DirectoryCheck.sync(directory);
                return reply;
            });
        }
        checkOpen();
        return reply;
    }

    /**
     * To be called once a second: a candidate that cannot write its vote down stands still, and Ratis does not tell.
     * One whose disk only takes its time is left alone.
     *
     * @param term in which this node takes part
     */
    public void look(long term) {
        seenTerms.add(term);
        long due = seenTerms.size() > MAX_UNWRITTEN_CHECKS ? seenTerms.remove() : -1;
        try {
            onDisk(() -> checkWritten(due));
        } catch (IOException told) {
            seenTerms.clear();
        }
    }

    private VoteFile checkWritten(long term) throws IOException {
        Path current = directory.resolve("current");
        if (VoteFile.lacks(current, term)) {
            // Where this waits, Ratis may have waited too before it began to write.
            DirectoryCheck.sync(current);
            if (VoteFile.lacks(current, term)) {
                throw new DiskException("term %d cannot be written to %s".formatted(term, directory));
            }
        }
        return VoteFile.read(current);
    }

    /**
     * After this node has stopped: on a full disk Ratis puts an empty file in the place of the vote, or takes entries
     * of a term that it could not write down. Stopping has given back the space that the log had taken in advance.
     *
     * @param lastTerm in which this node took part
     */
    public void mend(long lastTerm) {
        try {
            VoteFile.mend(directory.resolve("current"), lastTerm);
        } catch (IOException refused) {
            log.atError()
                    .setCause(refused)
                    .log("the vote cannot be written; if it is damaged, the next start will tell");
        }
    }

    private void keepTerm(long term) throws IOException {
        if (kept.term() < term) {
            keep(onDisk(() -> {
                VoteFile found = VoteFile.read(directory.resolve("current"));
                return found.term() < term ? new VoteFile(term, "") : found;
            }));
        }
    }

    /**
     * Makes sure that a promise is on the disk, where Ratis has written it, and that it contradicts no other. One at a
     * time, as two threads may each bring a vote.
     */
    private synchronized void keep(VoteFile promise) throws IOException {
        if (promise.equals(kept)) {
            return;
        }
        checkHolds(promise, kept);
        onDisk(() -> {
            VoteFile found = VoteFile.read(directory.resolve("current"));
            checkHolds(promise, found);
            if (!found.equals(promise)) {
                throw new DiskException(
                        "%s holds %s instead of %s; the disk may be full".formatted(directory, found, promise));
            }
            DirectoryCheck.sync(directory.resolve("current"));
            return found;
        });
        kept = promise;
    }

    private static void checkHolds(VoteFile promise, VoteFile other) throws ServerNotReadyException {
        if (promise.isVoidBeside(other)) {
            throw new ServerNotReadyException(other + " was promised, " + promise + " is void");
        }
    }

    interface Step<T> {
        T run() throws IOException;
    }

    private <T> T onDisk(Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (IOException refused) {
            if (DiskTrouble.of(refused) != null) {
                stop();
                failed.accept(reason(refused));
            }
            throw refused;
        }
    }

    /** Where there is no room Ratis leaves an empty vote, and room is all that is missing. */
    private IOException reason(IOException refused) {
        try {
            DirectoryCheck.probe(directory);
            return refused;
        } catch (IOException noRoom) {
            return noRoom;
        }
    }
}
