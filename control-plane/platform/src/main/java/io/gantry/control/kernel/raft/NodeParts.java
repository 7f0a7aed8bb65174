package io.gantry.control.kernel.raft;

import io.gantry.common.disk.DirectoryCheck;
import io.gantry.common.disk.DiskException;
import io.gantry.common.disk.DiskTrouble;
import io.gantry.common.time.LoopThread;
import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.raft.disk.DurabilityGate;
import io.gantry.control.kernel.raft.disk.LogCheck;
import io.gantry.control.kernel.raft.disk.VoteFile;
import io.gantry.control.kernel.raft.election.ElectionTimeouts;
import io.gantry.control.kernel.raft.election.LeaderContact;
import io.gantry.control.kernel.raft.transport.ChannelTls;
import io.gantry.control.kernel.raft.transport.CommitNotices;
import io.gantry.control.kernel.raft.transport.GatedNetty;
import io.gantry.control.kernel.raft.transport.PeerConnections;
import io.gantry.control.kernel.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;

/** What exists before the node itself does: the files, the state machine and the server of Ratis. */
final class NodeParts implements ReplicaStateMachine.Events {
    final LoopThread loop;
    final AppliedIndex applied;
    final ReplicaStateMachine machine;
    final RaftServer server;
    final GroupFiles files;
    final RaftGroup initial;
    final FounderFiles founders;
    final boolean founds;
    final DurabilityGate gate;
    final ChannelTls tls;
    final PeerConnections outgoing;
    final AtomicBoolean deserted = new AtomicBoolean();
    final CommitNotices notices;
    final LeaderContact contact;
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final Path directory;
    private volatile @Nullable IOException unwritable;
    private volatile @Nullable Consumer<@Nullable RaftPeerId> leaders;

    /**
     * Reads the directory and builds a server that does not take part yet.
     *
     * @throws IOException if the directory is damaged, cannot be written, or is that of a node that was removed
     */
    NodeParts(RaftConfig config, DataDirectory directory, ApplyListener witness, NodeTls nodeTls) throws IOException {
        this.directory = config.dataDirectory();
        files = new GroupFiles(config.dataDirectory());
        files.checkNotRemoved();
        files.settle();
        directory.seed().checkFounds(config);
        founders = new FounderFiles(config.dataDirectory());
        checkLog(directory.seed());
        initial = files.start(config);
        RaftGroupId id = initial.getGroupId();
        gate = new DurabilityGate(id, files.group(id), this::failed);
        founds = founders.isNew(config);
        if (founds) {
            founders.begin();
            gate.shut("this node is new and has not founded anything yet");
        }
        loop = new LoopThread("raft-" + config.id());
        applied = new AppliedIndex(loop);
        tls = new ChannelTls(nodeTls);
        outgoing = new PeerConnections("raft-out-" + config.id(), tls);
        notices = new CommitNotices(loop);
        var timeouts =
                new ElectionTimeouts(config.timing().election(), config.timing().heartbeat());
        contact = new LeaderContact(config.id(), timeouts, config.clock());
        var transport = new GatedNetty.Factory(tls, outgoing, gate, notices, timeouts, contact);
        machine = new ReplicaStateMachine(config, directory.seed(), applied, this);
        machine.witness(witness);
        try {
            server = RaftServer.newBuilder()
                    .setServerId(RaftPeerId.valueOf(config.id()))
                    .setGroup(initial)
                    .setStateMachine(machine)
                    .setProperties(RatisSettings.of(config, directory.raft()))
                    .setParameters(transport.parameters())
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .build();
            timeouts.install(server.getDivision(id));
        } catch (IOException | RuntimeException failed) {
            outgoing.close();
            loop.close();
            throw failed;
        }
    }

    private void checkLog(Seed seed) throws IOException {
        RaftGroupId present = files.id();
        if (present != null) {
            LogCheck.check(files.group(present));
        }
        boolean hasLog = present != null && Files.exists(VoteFile.in(files.current(present)));
        if (!hasLog && !seed.isPlanted() && (files.isMember() || founders.hasFounded())) {
            throw LogCheck.damaged(files.raft(), "it is empty");
        }
    }

    /** Calls {@code listener} on the loop when another node may lead, or nobody. */
    void listen(Consumer<@Nullable RaftPeerId> listener) {
        leaders = listener;
    }

    @Override
    public void leaderMayHaveChanged(@Nullable RaftPeerId leader) {
        Consumer<@Nullable RaftPeerId> listener = leaders;
        if (listener != null) {
            loop.run(() -> listener.accept(leader));
        }
    }

    @Override
    public void applied() {
        notices.applied();
    }

    @Override
    public boolean isDeserted() {
        return deserted.get();
    }

    @Override
    public void failed(Throwable cause) {
        gate.stop();
        DiskTrouble trouble = DiskTrouble.of(cause);
        failure.complete(
                trouble == null || cause instanceof DiskException
                        ? cause
                        : new DiskException(trouble.sentence(directory), cause));
    }

    /** Ratis gives no cause when it closes its server, as it does if it cannot store who the members are. */
    @Override
    public void closing() {
        try {
            DirectoryCheck.probe(directory);
        } catch (IOException refused) {
            unwritable = refused;
        }
    }

    /** Ratis has closed its server although this node is still a member. */
    void serverClosed() {
        IOException cause = unwritable;
        failed(cause != null ? cause : new IllegalStateException("Ratis has closed its server"));
    }

    void close() throws IOException {
        server.close();
        loop.close();
    }
}
