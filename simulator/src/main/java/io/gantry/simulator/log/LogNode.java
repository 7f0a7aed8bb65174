package io.gantry.simulator.log;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.raft.AppliedIndex;
import io.gantry.control.kernel.raft.ClockPoll;
import io.gantry.control.kernel.raft.LogTip;
import io.gantry.control.kernel.raft.ReadBarrier;
import io.gantry.control.kernel.raft.ReplicatedState;
import io.gantry.control.kernel.raft.ReplicatedState.Applied;
import io.gantry.control.kernel.raft.Voters;
import io.gantry.control.kernel.raft.codec.Batch;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.simulator.log.SimulatedProposer.Answer;
import io.gantry.simulator.log.SimulatedProposer.Submitted;
import io.gantry.simulator.time.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.commons.compress.utils.SeekableInMemoryByteChannel;

/**
 * The log of one incarnation of a node. The replicated state and the read barrier are those of real nodes;
 * {@link RaftMember} replicates the entries.
 */
public final class LogNode implements CommandLog, Replica {
    private static final Duration TIMEOUT = Duration.ofMillis(4_500);
    private static final int PROPOSERS = 2;

    private final String id;
    private final Group group;
    private final Program program;
    private final Limits limits;
    private final ApplyObserver observer;
    private final Timers loop;
    private final ReplicatedState replicated;
    private final LogClock clock;
    private final AppliedIndex applied;
    private final ReadBarrier barrier;
    private final ClockPoll clocks;
    private final RaftMember raftMember;
    private final Queue<Submitted> queue = new ArrayDeque<>();
    private final List<SimulatedProposer> proposers = new ArrayList<>();
    private final Map<Long, PendingBatch> waiting = new TreeMap<>();
    private final List<Consumer<Role>> roleListeners = new ArrayList<>();
    private Role role = new Role(0, "", false);

    /**
     * The limits for log compaction.
     *
     * @param snapshot entries after which a snapshot is taken
     * @param slack entries that stay in the log behind a snapshot
     */
    public record Limits(int snapshot, int slack) {}

    /** Observes the entries that this node applies. */
    @FunctionalInterface
    public interface ApplyObserver {

        /** An entry has been applied; {@code done} has a state for each of its commands, or none. */
        void applied(String node, List<Command> commands, Applied done);
    }

    /** A batch that this node has appended, and the callback for its answer. */
    private record PendingBatch(Batch batch, Consumer<Answer> answer) {

        /** Leadership has changed, so the outcome of the batch is unknown. */
        void lost(String leader) {
            answer.accept(new Answer(0, null, leader));
        }
    }

    /** Restores the node from its disk. */
    public LogNode(
            String id,
            Group group,
            Program program,
            LogDisk disk,
            Limits limits,
            SplittableRandom random,
            ApplyObserver observer) {
        this.id = id;
        this.group = group;
        this.program = program;
        this.limits = limits;
        this.loop = program.loop();
        this.replicated = new ReplicatedState(Release.OWN, group.transition());
        this.clock = new LogClock(program.host().clock());
        this.applied = new AppliedIndex(loop);
        this.observer = observer;
        group.invariants().join(id, disk);
        SnapshotImage image = disk.image();
        if (image != null) {
            restore(image);
        }
        this.raftMember = new RaftMember(id, group.ids(), new RaftCallbacks(), disk, program, random.split());
        this.barrier = new ReadBarrier(loop, program.host().clock(), new GroupVoters(), applied, TIMEOUT);
        this.clocks = new ClockPoll(
                clock.node(),
                new GroupVoters(),
                this::ownTimeOf,
                () -> replicated.state().nowMillis(),
                loop);
        for (int i = 0; i < PROPOSERS; i++) {
            proposers.add(new SimulatedProposer(this, loop, queue, new UUID(random.nextLong(), random.nextLong())));
        }
    }

    /** Joins the group. */
    public void start() {
        group.add(this);
        program.onEnd(() -> group.remove(this));
        clocks.start();
        raftMember.start();
    }

    public String id() {
        return id;
    }

    /** Its id and Raft status. */
    @Override
    public String toString() {
        return id + ": " + raftMember;
    }

    Program program() {
        return program;
    }

    long nowNanos() {
        return program.host().clock().nanoTime();
    }

    /** The log's clock. */
    public LogClock clock() {
        return clock;
    }

    String leader() {
        return raftMember.leader();
    }

    private final class RaftCallbacks implements RaftMember.Callbacks {

        @Override
        public void send(String to, Message message) {
            group.invariants().sent(to, message);
            group.send(id, to, node -> node.raftMember.receive(message));
        }

        @Override
        public void apply(LogRecord entry) {
            group.invariants().applied(entry);
            LogNode.this.apply(entry);
        }

        @Override
        public void install(SnapshotImage image) {
            restore(image);
            replicated.tellRestored();
        }

        @Override
        public void roleChanged() {
            loop.run(LogNode.this::follow);
        }

        @Override
        public SnapshotImage image(long term, long index) {
            return replicated.image(term, index);
        }
    }

    /** Serializes and reads back the snapshot, as a real node does with its file. */
    private void restore(SnapshotImage image) {
        try {
            var bytes = new ByteArrayOutputStream();
            image.writeTo(bytes);
            replicated.restore("of " + id, new SeekableInMemoryByteChannel(bytes.toByteArray()));
            clock.seen(replicated.state().nowMillis());
            applied.set(image.index());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private void apply(LogRecord entry) {
        Batch batch = entry.batch();
        PendingBatch pending = waiting.remove(entry.index());
        if (pending != null && !pending.batch().equals(batch)) {
            pending.lost(raftMember.leader());
            pending = null;
        }
        if (batch == null) {
            applied.set(entry.index());
            return;
        }
        Applied done = replicated.apply(batch, entry.entry());
        clock.seen(replicated.state().nowMillis());
        applied.set(entry.index());
        replicated.tell(done);
        observer.applied(id, entry.entry().commands(), done);
        if (pending != null) {
            pending.answer().accept(new Answer(entry.index(), done.replies(), id));
        }
        if (raftMember.length() >= limits.snapshot() + limits.slack()) {
            loop.run(this::compactIfLong);
        }
    }

    private void compactIfLong() {
        if (raftMember.length() >= limits.snapshot() + limits.slack()) {
            raftMember.compact(limits.slack());
        }
    }

    private void follow() {
        Role now = new Role(
                raftMember.term(),
                raftMember.leader(),
                raftMember.ready() && clock.node().isChecked());
        if (raftMember.ready() && !now.leading()) {
            loop.after(Duration.ofMillis(100), this::follow);
        }
        if (now.equals(role)) {
            return;
        }
        role = now;
        if (!now.leading() && !waiting.isEmpty()) {
            List<PendingBatch> all = List.copyOf(waiting.values());
            waiting.clear();
            all.forEach(pending -> pending.lost(now.leader()));
        }
        List.copyOf(roleListeners).forEach(listener -> listener.accept(now));
    }

    /** Sends a batch to the presumed leader. The answer may never come. */
    void offer(String target, Batch batch, byte[] bytes, Consumer<Answer> answer) {
        if (target.equals(id)) {
            loop.run(() -> take(batch, bytes, answer));
            return;
        }
        group.send(
                id, target, node -> node.take(batch, bytes, told -> group.send(target, id, _ -> answer.accept(told))));
    }

    private void take(Batch batch, byte[] bytes, Consumer<Answer> asker) {
        long now = clock.nowMillis();
        long index =
                !clock.node().isChecked() ? 0 : raftMember.append(batch, LogCodec.entry(now, ByteBuffer.wrap(bytes)));
        if (index == 0) {
            asker.accept(new Answer(0, null, raftMember.leader()));
        } else {
            waiting.put(index, new PendingBatch(batch, asker));
        }
    }

    @Override
    public CompletableFuture<Committed> submit(Command command) {
        var done = new CompletableFuture<Committed>();
        loop.run(() -> {
            queue.add(new Submitted(command, nowNanos() + TIMEOUT.toNanos(), done));
            proposers.forEach(SimulatedProposer::sendNext);
        });
        return done;
    }

    @Override
    public State state() {
        return replicated.state();
    }

    @Override
    public long appliedIndex() {
        return applied.get();
    }

    @Override
    public CompletableFuture<Void> await(long index) {
        return applied.await(index, TIMEOUT);
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return barrier.pass();
    }

    @Override
    public void addListener(Listener listener) {
        replicated.addListener(listener);
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public void addRoleListener(Consumer<Role> listener) {
        roleListeners.add(listener);
    }

    private final class GroupVoters implements Voters {
        private final Roll roll = new AllRaftMembers(group.ids());

        @Override
        public String self() {
            return id;
        }

        @Override
        public Roll roll() {
            return roll;
        }

        @Override
        public LogTip tip() {
            return ownTip();
        }

        @Override
        public CompletableFuture<LogTip> tipOf(String node) {
            return ask(node, LogNode::ownTip);
        }
    }

    private CompletableFuture<OptionalLong> ownTimeOf(String node) {
        return ask(node, other -> OptionalLong.of(other.clock.node().ownMillis()));
    }

    private <T> CompletableFuture<T> ask(String node, Function<LogNode, T> question) {
        var answer = new CompletableFuture<T>();
        loop.after(TIMEOUT, () -> answer.completeExceptionally(new LogUnavailable("no answer")));
        group.send(id, node, other -> {
            T told = question.apply(other);
            group.send(node, id, _ -> answer.complete(told));
        });
        return answer;
    }

    private LogTip ownTip() {
        return new LogTip(raftMember.lastTerm(), raftMember.lastCommand(), -1, 0);
    }

    private record AllRaftMembers(List<String> ids) implements Voters.Roll {

        @Override
        public boolean isMajority(Set<String> nodes) {
            return 2 * ids.stream().filter(nodes::contains).count() > ids.size();
        }
    }
}
