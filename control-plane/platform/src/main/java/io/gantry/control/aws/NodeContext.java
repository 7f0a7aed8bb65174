package io.gantry.control.aws;

import io.gantry.common.model.IdSource;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.common.time.Waiting;
import io.gantry.control.aws.content.ContentLimits;
import io.gantry.control.aws.content.ContentLog;
import io.gantry.control.aws.content.ContentShares;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.core.BlobIds;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.PatchingLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.live.LiveStore;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * What a node offers to its services, in a process or in the simulator.
 *
 * @param node the node's id
 * @param random safe for use by many threads
 * @param waiting how a request waits for the log
 * @param strictRoles whether work fails under a role that never existed, as in AWS
 */
public record NodeContext(
        String node,
        CommandLog commands,
        Replica replica,
        LiveStore live,
        Clock clock,
        IdSource ids,
        RandomGenerator random,
        Loops loops,
        Waiting waiting,
        Storage storage,
        Keyring keyring,
        NodeCalls calls,
        NodeMetrics metrics,
        boolean strictRoles) {
    /** A node whose calls and metrics are bound later, or never. Its log patches long lists. */
    public NodeContext(
            String node,
            CommandLog commands,
            Replica replica,
            LiveStore live,
            Clock clock,
            IdSource ids,
            RandomGenerator random,
            Loops loops,
            Waiting waiting,
            Storage storage,
            Keyring keyring) {
        this(
                node,
                new PatchingLog(commands, replica::state),
                replica,
                live,
                clock,
                ids,
                random,
                loops,
                waiting,
                storage,
                keyring,
                new NodeCalls(),
                new NodeMetrics(),
                false);
    }

    public NodeContext withStrictRoles(boolean strict) {
        return new NodeContext(
                node, commands, replica, live, clock, ids, random, loops, waiting, storage, keyring, calls, metrics,
                strict);
    }

    /** The id of a new blob. Apply compares its time with the log's, so that counts if it is ahead. */
    public String newBlobId(BlobIds kind) {
        return kind.id(Math.max(clock.nowMillis(), replica.state().nowMillis()), random.nextLong());
    }

    /** Streams content of any size to and from the object store; see {@link ContentShares}. */
    public ContentStore contents(String owner, String caller) {
        return contents(new ContentShares(replica.state().accounts(), owner, caller));
    }

    /** The same for {@link ContentShares#NONE}. */
    public ContentStore contents() {
        return contents(ContentShares.NONE);
    }

    private ContentStore contents(ContentShares shares) {
        return new ContentStore(
                storage.blobs(),
                storage.limits(),
                shares,
                new ContentLog(commands, replica, waiting, keyring),
                storage.executor(),
                clock,
                () -> newBlobId(Content.IDS));
    }

    /**
     * Where bulk data is kept.
     *
     * @param logQuotaBytes how much of the store the log events of all accounts may take
     * @param executor runs work that blocks on the store
     */
    public record Storage(BlobStore blobs, long logQuotaBytes, ContentLimits limits, Executor executor) {
        public static final long DEFAULT_LOG_QUOTA_BYTES = 10L << 30;

        /** A store that never blocks, so work on it runs on the caller's thread. */
        public Storage(BlobStore blobs, long logQuotaBytes) {
            this(blobs, logQuotaBytes, new ContentLimits(ContentLimits.DEFAULT_QUOTA_BYTES), Runnable::run);
        }

        /** A store on the heap, for tests and the simulator. */
        public static Storage inMemory() {
            return new Storage(new MemoryBlobStore(), DEFAULT_LOG_QUOTA_BYTES);
        }
    }

    /**
     * The node's single-threaded executors.
     *
     * @param leader runs controllers; tasks must not block
     * @param patrol runs controllers that may wait for the live store
     * @param sessions runs the sessions of agents
     */
    public record Loops(Timers leader, Timers patrol, Timers sessions) {}
}
