package io.gantry.control.services.logs.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.core.LogBlobs;
import io.gantry.control.services.logs.core.LogsState;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the blobs that no segment uses, and copies to this node those that it lacks. */
final class BlobSweeper {
    private static final Logger log = LoggerFactory.getLogger(BlobSweeper.class);

    private final NodeContext node;
    private final BlobStore blobs;

    /** A blob is deleted in the second sweep that finds it unused, so running reads can finish. */
    private Set<String> unusedBefore = Set.of();

    BlobSweeper(NodeContext node) {
        this.node = node;
        this.blobs = node.storage().blobs();
    }

    void sweep() throws IOException {
        State state = node.replica().state();
        Set<String> missing =
                state.everywhere()
                        .flatMap(region -> region.get(LogsState.SEGMENTS).values())
                        .map(segment -> segment.extent().blob())
                        .collect(Collectors.toCollection(HashSet::new));
        var unused = new HashSet<String>();
        for (String id : blobs.list(LogBlobs.PREFIX)) {
            if (!missing.remove(id) && LogBlobs.isId(id)) {
                unused.add(id);
            }
        }
        delete(unused, state);
        repair(missing);
    }

    private void delete(Set<String> unused, State state) throws IOException {
        boolean logTimeIsBehind = false;
        for (String id : unused) {
            // The time of this state decides, however stale it is: later states have later times.
            if (LogBlobs.canCommit(id, state.nowMillis())) {
                logTimeIsBehind |= !LogBlobs.canCommit(id, node.clock().nowMillis());
            } else if (unusedBefore.contains(id)) {
                blobs.delete(id);
            }
        }
        unusedBefore = unused;
        if (logTimeIsBehind) {
            var _ = node.commands().submit(new Command.Tick());
        }
    }

    private void repair(Set<String> missing) {
        int failures = 0;
        for (String id : missing) {
            try {
                blobs.repair(id);
            } catch (IOException failed) {
                if (Thread.currentThread().isInterrupted()) {
                    return;
                }
                failures++;
            }
        }
        if (!missing.isEmpty()) {
            log.atInfo()
                    .addKeyValue("missing", missing.size())
                    .addKeyValue("failed", failures)
                    .log("repaired log blobs");
        }
    }
}
