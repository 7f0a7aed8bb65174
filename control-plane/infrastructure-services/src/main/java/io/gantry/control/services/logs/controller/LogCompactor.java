package io.gantry.control.services.logs.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.blob.LostBlobException;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.core.CompactionPlanner;
import io.gantry.control.services.logs.core.LogBlobs;
import io.gantry.control.services.logs.core.LogCommands;
import io.gantry.control.services.logs.core.LogSegment;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.logs.core.Retention;
import io.gantry.control.services.logs.store.LogEvent;
import io.gantry.control.services.logs.store.SegmentCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Merges and expires the segments of one account and region. Apply validates each proposal. */
record LogCompactor(NodeContext node, CommandLog commands, State state) {
    private static final Logger log = LoggerFactory.getLogger(LogCompactor.class);
    private static final int COMMIT_TIMEOUT_SECONDS = 10;

    /** One compactor for each account and region. */
    static List<LogCompactor> all(NodeContext node) {
        State root = node.replica().state();
        var all = new ArrayList<>(List.of(new LogCompactor(node, node.commands(), root)));
        root.regions()
                .forEach((region, _) ->
                        all.add(new LogCompactor(node, node.commands().within(region), root.in(region))));
        return all;
    }

    void compact() throws IOException, InterruptedException {
        List<String> waiting = state.get(LogsState.UNCOMPACTED)
                .streamFrom(new LogSegment.Key("", 0))
                .map(entry -> entry.getKey().stream())
                .distinct()
                .toList();
        for (String key : waiting) {
            LogStream stream = Check.present(state.get(LogsState.STREAMS, key), key);
            long now = node.clock().nowMillis();
            List<LogSegment> segments = LogsState.segments(state, key).toList();
            for (List<LogSegment> run :
                    CompactionPlanner.plan(segments, Retention.of(state, stream.group(), now), now)) {
                merge(stream, run);
            }
        }
    }

    /** Reads from the newest segment back, so that a lost blob does not block the ones after it. */
    private void merge(LogStream stream, List<LogSegment> run) throws IOException, InterruptedException {
        var parts = new ArrayList<List<LogEvent>>();
        try {
            for (LogSegment segment : run.reversed()) {
                parts.add(SegmentCodec.read(node.storage().blobs(), segment));
            }
        } catch (IOException unreadable) {
            // A lost segment stays lost, and its readers are told.
            log.atLevel(unreadable instanceof LostBlobException ? Level.DEBUG : Level.WARN)
                    .addKeyValue("stream", stream.key())
                    .addKeyValue("cause", unreadable)
                    .log("a log segment cannot be read");
        }
        List<LogSegment> readable = run.subList(run.size() - parts.size(), run.size());
        if (!CompactionPlanner.isWorthMerging(readable)) {
            return;
        }
        List<LogEvent> events = parts.reversed().stream().flatMap(List::stream).toList();
        var times = events.stream().mapToLong(LogEvent::timestampMillis).summaryStatistics();
        SegmentCodec.Encoded encoded = SegmentCodec.encode(events);
        String blob = node.newBlobId(LogBlobs.IDS);
        node.storage().blobs().put(blob, encoded.bytes());
        commit(new LogCommands.CompactSegments(
                stream.id(),
                new LogSegment(
                        stream.key(),
                        readable.getFirst().firstSequence(),
                        events.size(),
                        times.getMin(),
                        times.getMax(),
                        encoded.at(blob, 0),
                        true)));
    }

    void expire() throws IOException, InterruptedException {
        for (LogStream stream : state.get(LogsState.STREAMS).values().toList()) {
            long now = node.clock().nowMillis();
            Retention retention = Retention.of(state, stream.group(), now);
            if (Retention.isAbandoned(state, stream, now)
                    || (!retention.isUnlimited()
                            && (retention.hasExpired(stream)
                                    || LogsState.segments(state, stream.key()).anyMatch(retention::hasExpired)))) {
                commit(new LogCommands.ExpireEvents(stream.key()));
            }
        }
    }

    private void commit(Command command) throws IOException, InterruptedException {
        try {
            long index = commands.submit(command)
                    .get(COMMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .index();
            node.replica().await(index).get(COMMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException("the command was not committed", failed);
        }
    }
}
