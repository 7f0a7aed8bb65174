package io.gantry.control.aws.blob;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.BlobIds;
import io.gantry.control.aws.core.ContentState;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the blobs that no row or backup uses, and copies to this node those that it lacks. */
public final class BlobSweeper {
    private static final Logger log = LoggerFactory.getLogger(BlobSweeper.class);
    private static final int MAX_CONCURRENT_REPAIRS = 4;

    private final NodeContext node;
    private final BlobStore blobs;
    private final BlobIds ids;
    private final DeletionGuard guard;
    private final Function<State, Stream<String>> used;

    /** A blob is deleted in the second sweep that finds it unused, so running reads can finish. */
    private Set<String> unusedBefore = Set.of();

    /** The read barrier after that sweep. An older state might precede a step back of the log's time. */
    private CompletableFuture<Void> barrier = CompletableFuture.completedFuture(null);

    public BlobSweeper(NodeContext node, BlobIds ids, Function<State, Stream<String>> used) {
        this.ids = ids;
        this.used = used;
        this.node = node;
        this.blobs = node.storage().blobs();
        this.guard = new DeletionGuard(blobs, ids.prefix());
    }

    public void sweep() throws IOException {
        sweep(_ -> false);
    }

    /** The same, but deletes nothing in some states. */
    public void sweep(Predicate<State> keepsAll) throws IOException {
        boolean caughtUp = barrier.state() == Future.State.SUCCESS;
        State state = node.replica().state();
        Set<String> missing = used.apply(state).collect(Collectors.toCollection(HashSet::new));
        boolean referencesKnown = addBackupReferences(state, missing);
        var unused = new HashSet<String>();
        for (String id : blobs.list(ids.prefix())) {
            if (!missing.remove(id) && ids.isId(id)) {
                unused.add(id);
            }
        }
        // Once the log's time is set back, blobs that seem old now can be committed again.
        boolean logIsAhead = state.nowMillis() - node.clock().nowMillis() > LogClock.MAX_LEAD.toMillis();
        boolean mayDelete =
                referencesKnown && !logIsAhead && !unused.isEmpty() && !keepsAll.test(state) && !guard.isPaused(state);
        if (!caughtUp) {
            unusedBefore = Set.of();
        }
        delete(mayDelete ? unused : Set.of(), state);
        repair(missing);
    }

    private boolean addBackupReferences(State state, Set<String> needed) {
        try {
            needed.addAll(guard.references(state));
            return true;
        } catch (IOException unreadable) {
            log.atWarn()
                    .addKeyValue("cause", unreadable.toString())
                    .log("a backup cannot be read, so no blob is deleted");
            return false;
        }
    }

    private void delete(Set<String> unused, State state) throws IOException {
        boolean logTimeIsBehind = false;
        for (String id : unused) {
            // The time of this state decides: later states have later times.
            if (ContentState.canCommit(state, ids, id, state.nowMillis())) {
                logTimeIsBehind |=
                        !ContentState.canCommit(state, ids, id, node.clock().nowMillis());
            } else if (unusedBefore.contains(id)) {
                blobs.delete(id);
            }
        }
        unusedBefore = unused;
        if (!unused.isEmpty()) {
            barrier = node.replica().catchUp();
        }
        if (logTimeIsBehind) {
            var _ = node.commands().submit(new Command.Tick());
        }
    }

    private void repair(Set<String> missing) {
        long failures = missing.stream()
                .takeWhile(_ -> !Thread.currentThread().isInterrupted())
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_REPAIRS, this::tryRepair))
                .filter(repaired -> !repaired)
                .count();
        if (!missing.isEmpty()) {
            log.atInfo()
                    .addKeyValue("missing", missing.size())
                    .addKeyValue("failed", failures)
                    .addKeyValue("prefix", ids.prefix())
                    .log("repaired blobs");
        }
    }

    private boolean tryRepair(String id) {
        try {
            blobs.repair(id);
            return true;
        } catch (IOException failed) {
            return false;
        }
    }
}
