package io.gantry.control.events;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.control.kernel.log.ApplyListener;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorDownload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All that a node has to do with events. What is applied can be noted before the directory is known to be this node's,
 * and until everything else has closed.
 */
public final class EventLog implements AutoCloseable {
    private final Backlog backlog = new Backlog();
    private @Nullable EventStore store;
    private @Nullable Recorder recorder;

    /** Is to see what the node applies. */
    public ApplyListener witness() {
        return backlog;
    }

    /**
     * Begins to keep events, and answers what can be asked of them.
     *
     * @param directory of its own
     * @param retention how long they are kept
     * @param bytes how much room they may take on the disk
     * @param realms the region and the account whose events somebody may read
     * @param accounts those that have a share of the streams
     * @return downloads by name
     * @throws IOException if the directory cannot be used
     */
    public Map<String, OperatorDownload> open(
            Path directory,
            Duration retention,
            long bytes,
            Function<Identity, @Nullable InstallationIdentity> realms,
            Supplier<Set<String>> accounts,
            Neighbours neighbours,
            Clock clock)
            throws IOException {
        EventStore opened = EventStore.open(directory, new EventStore.Limits(retention, bytes), clock);
        store = opened;
        var writer = new Recorder(backlog, opened, clock);
        recorder = writer;
        writer.start(neighbours);
        return Map.of(
                "events", new EventStream(opened, realms, accounts, clock), "event-copies", new EventCopies(opened));
    }

    /** Ends all streams, whose readers find another node. */
    public void endStreams() {
        if (store != null) {
            store.seal();
        }
    }

    @Override
    public void close() throws IOException {
        if (recorder != null) {
            recorder.close();
        }
        if (store != null) {
            store.close();
        }
    }
}
