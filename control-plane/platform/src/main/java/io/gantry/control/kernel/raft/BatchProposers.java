package io.gantry.control.kernel.raft;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.log.CommandLog.Committed;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.raft.CommandQueue.Submitted;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.transport.ChannelTls;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;

/** What takes commands to the leader: a queue, and a few carriers that empty it. */
final class BatchProposers {
    /** Entries under way to the leader: enough to hide the disk, few enough for large batches. */
    private static final int COUNT = 2;

    private final CommandQueue queue;
    private final int mostBytes;
    private final List<PeerLink> links = new ArrayList<>();
    private final List<BatchProposer> carriers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** Carriers that do not run yet. */
    BatchProposers(Group group, RaftConfig.Limits limits, ChannelTls tls, Clock clock) {
        this.queue = new CommandQueue(limits);
        // Leaves room for the rest of a batch, which may be a byte short of full.
        this.mostBytes = RatisSettings.ENTRY_BYTES - 2 * limits.batchBytes();
        for (int i = 0; i < COUNT; i++) {
            var link = new PeerLink(group, tls);
            links.add(link);
            carriers.add(new BatchProposer(group, link, queue, clock));
        }
    }

    List<PeerLink> links() {
        return List.copyOf(links);
    }

    void start(String nodeId) {
        for (int i = 0; i < COUNT; i++) {
            threads.add(Thread.ofPlatform()
                    .daemon()
                    .name("raft-carrier-" + nodeId + '-' + i)
                    .start(carriers.get(i)));
        }
    }

    /**
     * Takes a command to the leader.
     *
     * @param level the feature level of the installation; a command of a higher one is refused
     * @param deadlineNanos when to give up, on the monotonic clock
     */
    CompletableFuture<Committed> submit(Command command, int level, long deadlineNanos) {
        int needed = Schema.installed().levelOf(command);
        if (needed > level) {
            return CompletableFuture.failedFuture(new LogUnavailable(
                    "this needs feature level %d; the installation is at %d until all nodes run a release that knows more"
                            .formatted(needed, level)));
        }
        byte[] encoded = LogCodec.encode(command);
        if (encoded.length > mostBytes) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "command of %d bytes, at most %d fit into the log".formatted(encoded.length, mostBytes)));
        }
        var submitted = new Submitted(encoded, deadlineNanos);
        queue.add(submitted);
        return submitted.done();
    }

    /** Stops waiting for nodes that do not lead any more. */
    void leaderIs(RaftPeerId leader) {
        carriers.forEach(carrier -> carrier.leaderIs(leader));
    }

    /** Fails whatever waits. */
    void drain(LogUnavailable reason) {
        queue.drain(reason);
    }

    /** Ends the carriers; their connections stay until {@link #disconnect}. */
    void stop() {
        carriers.forEach(BatchProposer::close);
        threads.forEach(Thread::interrupt);
    }

    void disconnect() {
        links.forEach(PeerLink::close);
    }

    /** Commands that wait. */
    int waiting() {
        return queue.size();
    }

    /** Bytes of the commands that wait. */
    long waitingBytes() {
        return queue.bytes();
    }
}
