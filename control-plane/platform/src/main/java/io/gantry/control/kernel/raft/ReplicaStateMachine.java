package io.gantry.control.kernel.raft;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica.Listener;
import io.gantry.control.kernel.raft.ReplicatedState.Applied;
import io.gantry.control.kernel.raft.codec.DeduplicationTable;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.codec.Replies;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.raft.snapshot.SnapshotStats;
import io.gantry.control.kernel.raft.snapshot.SnapshotStore;
import io.gantry.control.kernel.raft.snapshot.SnapshotTaker;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * What Ratis calls: makes entries of batches on the leader, applies committed entries in order, and takes and restores
 * snapshots. One thread of Ratis applies; it alone writes the state, which anybody may read.
 */
public final class ReplicaStateMachine extends BaseStateMachine {
    private final Clock clock;
    private final LogClock logClock;
    private final AppliedIndex applied;
    private final Events events;
    private final SnapshotStore snapshots = new SnapshotStore();
    private final SnapshotTaker taker;
    private final Seed seed;
    private final FounderFiles founders;
    private final Release release;
    private final ReplicatedState copy;

    private volatile SnapshotImage image = new SnapshotImage(0, -1, State.EMPTY, DeduplicationTable.NONE);
    private long bytesApplied;
    private volatile TermIndex lastCommands = TermIndex.INITIAL_VALUE;
    private volatile boolean takesCommands = true;
    private final LongAdder entriesApplied = new LongAdder();
    private final LongAdder commandsApplied = new LongAdder();
    private final LongAdder applyNanos = new LongAdder();

    public ReplicaStateMachine(RaftConfig config, Seed seed, AppliedIndex applied, Events events) {
        this(config.clock(), config.limits(), config.release(), seed, applied, events);
    }

    ReplicaStateMachine(
            Clock clock, RaftConfig.Limits limits, Release release, Seed seed, AppliedIndex applied, Events events) {
        this.clock = clock;
        this.logClock = new LogClock(clock);
        this.release = release;
        this.copy = new ReplicatedState(release);
        this.seed = seed;
        this.founders = new FounderFiles(seed.directory());
        this.applied = applied;
        this.events = events;
        this.taker = new SnapshotTaker(snapshots, limits.snapshotThresholds(), clock);
    }

    /** What the node around this must know. Called on threads of Ratis that must not be held. */
    public interface Events {
        /** Ratis is closing its server, and has not yet released the log's preallocated space. */
        default void closing() {}

        /** This or another node has begun or ceased to lead. */
        void leaderMayHaveChanged(@Nullable RaftPeerId leader);

        /** An entry with commands has been applied. */
        default void applied() {}

        /** Whether the leader's port is closed, or the leader is silent. */
        default boolean isDeserted() {
            return false;
        }

        /** This replica must not go on. */
        void failed(Throwable cause);
    }

    public State state() {
        return copy.state();
    }

    void addListener(Listener listener) {
        copy.addListener(listener);
    }

    /** Is told from the first entry on; to be said before anything is applied. */
    void witness(ApplyListener told) {
        copy.witness(told);
    }

    long entriesApplied() {
        return entriesApplied.sum();
    }

    long commandsApplied() {
        return commandsApplied.sum();
    }

    long applyNanos() {
        return applyNanos.sum();
    }

    LogClock clock() {
        return logClock;
    }

    LogTip tip() {
        try {
            RaftServer.Division division = getServer().join().getDivision(getGroupId());
            return LogTip.of(division, lastCommands);
        } catch (IOException closed) {
            throw new IllegalStateException("this node is closing", closed);
        }
    }

    PeerStatus standing() {
        try {
            RaftServer.Division division = getServer().join().getDivision(getGroupId());
            return PeerStatus.of(division, getLastAppliedTermIndex(), events.isDeserted());
        } catch (IOException closed) {
            throw new IllegalStateException("this node is closing", closed);
        }
    }

    /** Read only while nothing is applied. */
    DeduplicationTable deliveries() {
        return copy.deliveries();
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, storage);
                            snapshots.init(storage);
                            seed.sow(snapshots, storage);
                            restore(snapshots.reload());
                        },
                        IOException.class);
    }

    /** Takes the state from the latest snapshot. */
    void load(RaftStorage storage) throws IOException {
        snapshots.init(storage);
        restore(snapshots.reload());
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** After another node has sent its state. Runs on the thread that applies. */
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().transition(LifeCycle.State.STARTING);
        try {
            restore(snapshots.reload());
            getLifeCycle().transition(LifeCycle.State.RUNNING);
            copy.tellRestored();
        } catch (IOException | RuntimeException | Error failure) {
            events.failed(failure);
            throw failure;
        }
    }

    private void restore(@Nullable SingleFileSnapshotInfo snapshot) throws IOException {
        if (snapshot == null) {
            return;
        }
        SnapshotFile.Loaded loaded = SnapshotFile.read(snapshot.getFile().getPath());
        TermIndex at = TermIndex.valueOf(loaded.term(), loaded.index());
        copy.become(loaded.state(), loaded.deliveries());
        logClock.seen(loaded.state().nowMillis());
        image = image(at);
        lastCommands = at;
        setLastAppliedTermIndex(at);
        taker.restored(at.getIndex(), loaded.state(), snapshot.getFile().getPath(), bytesApplied);
        applied.set(at.getIndex());
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        if (!takesCommands) {
            return refused(request, new LogUnavailable("leadership is being handed over"));
        }
        if (!logClock.node().isChecked()) {
            return refused(request, new LogUnavailable("the leader has not compared its clock with the others yet"));
        }
        var batch = request.getMessage().getContent().asReadOnlyByteBuffer();
        try {
            long now = logClock.nowMillis();
            var entry = new LogCodec.Entry(now, LogCodec.decodeBatch(batch));
            return TransactionContext.newBuilder()
                    .setStateMachine(this)
                    .setClientRequest(request)
                    .setLogData(UnsafeByteOperations.unsafeWrap(LogCodec.entry(now, batch)))
                    .setStateMachineContext(entry)
                    .build();
        } catch (UndecodableException unknown) {
            // Ours is the older release, or the sender is broken: nothing of it may enter the log.
            return refused(request, unknown);
        }
    }

    private TransactionContext refused(RaftClientRequest request, Exception why) {
        TransactionContext refused = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(request.getMessage().getContent())
                .build();
        refused.setException(why);
        return refused;
    }

    /** Whether this node, while it leads, shall append what is submitted; it does at first. */
    void takeCommands(boolean now) {
        takesCommands = now;
    }

    /** On a follower, when the entry is appended: spares the thread that applies the decoding. */
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        TransactionContext context = super.startTransaction(entry, role);
        try {
            context.setStateMachineContext(decode(entry));
        } catch (UndecodableException unknown) {
            // The entry may never be committed. If it is, applying it fails.
            context.setStateMachineContext(null);
        }
        return context;
    }

    private static LogCodec.Entry decode(LogEntryProto entry) {
        return LogCodec.decodeEntry(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logged = transaction.getLogEntry();
        try {
            StateMachineLogEntryProto batch = logged.getStateMachineLogEntry();
            TermIndex at = TermIndex.valueOf(logged);
            LogCodec.Entry entry =
                    transaction.getStateMachineContext() instanceof LogCodec.Entry decoded ? decoded : decode(logged);
            long began = clock.nanoTime();
            Applied done = copy.apply(DeduplicationTable.batch(batch), entry);
            logClock.seen(copy.state().nowMillis());
            image = image(at);
            bytesApplied += batch.getLogData().size();
            lastCommands = at;
            updateLastAppliedTermIndex(at);
            entriesApplied.increment();
            commandsApplied.add(done.after().size());
            // The state before the index: whoever has waited for the index finds the state.
            applied.set(at.getIndex());
            events.applied();
            copy.tell(done);
            applyNanos.add(clock.nanoTime() - began);
            return CompletableFuture.completedFuture(new Replies(done.replies()));
        } catch (RuntimeException | Error bug) {
            events.failed(bug);
            // Ratis closes its server when this is thrown.
            throw new IllegalStateException("cannot apply entry " + logged.getIndex(), bug);
        }
    }

    private SnapshotImage image(TermIndex at) {
        return new SnapshotImage(at.getTerm(), at.getIndex(), copy.state(), copy.deliveries());
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        applied.set(index);
    }

    @Override
    public long takeSnapshot() {
        return taker.take(getLastAppliedTermIndex(), copy.state(), copy.deliveries(), bytesApplied);
    }

    long snapshotIndex() {
        return taker.finished();
    }

    SnapshotStats snapshotStats() {
        return taker.stats();
    }

    /** What was applied last, as a whole. */
    SnapshotImage image() {
        return image;
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public CompletableFuture<Message> queryStale(Message question, long minIndex) {
        return CompletableFuture.completedFuture(answer(question));
    }

    private Message answer(Message question) {
        if (question.getContent().equals(PeerStatus.QUESTION.getContent())) {
            return standing().toMessage();
        }
        if (question.getContent().equals(Founder.QUESTION.getContent())) {
            return founder();
        }
        if (ClockQuestion.isAsked(question)) {
            return ClockQuestion.answer(logClock.node().ownMillis());
        }
        return LevelPoll.isAsked(question) ? LevelPoll.answer(release) : tip().toMessage();
    }

    private Message founder() {
        try {
            return founders.read().toMessage();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public CompletableFuture<Message> query(Message question) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("reads go through the read barrier"));
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        events.leaderMayHaveChanged(leader);
    }

    @Override
    public void notifyLeaderReady() {
        events.leaderMayHaveChanged(null);
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.leaderMayHaveChanged(null);
    }

    /**
     * Comes from the thread that writes the log and closes it next. There it would wait for one that waits for a lock
     * which it holds itself, so it is kept from waiting.
     */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.failed(cause);
        Thread.currentThread().interrupt();
    }

    @Override
    public void close() {
        events.closing();
        taker.close();
    }
}
