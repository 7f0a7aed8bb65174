package io.gantry.control.services.rds;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.rds.core.Archive;
import io.gantry.control.services.rds.core.ArchivePlan;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.Timeline;
import io.gantry.control.services.rds.core.Wal;
import io.gantry.control.services.rds.core.WalChunk;
import io.gantry.control.services.rds.core.WalMarker;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Stands in for the archiver of one server, on a node that has no workers. Its chunks have no data. */
public final class TestArchive {

    static final Timeline FIRST = new Timeline(1, List.of());

    private final TestNode node;
    final String server;
    long position = Wal.SEGMENT_BYTES + 100;

    public TestArchive(TestNode node, String resourceId) {
        this.node = node;
        server = resourceId.replace("cluster-", "db-").toLowerCase(Locale.ROOT);
    }

    /** Makes the present restorable. */
    public void begin() {
        archive(FIRST, 100, true);
        node.time.advance(Duration.ofSeconds(65));
        archive(FIRST, 100, false);
    }

    /** Writes some bytes, and archives them. Returns the commands. */
    List<ArchiveState.Append> archive(Timeline timeline, long bytes, boolean afterGap) {
        position += bytes;
        long now = node.context.clock().nowMillis();
        var marker = new WalMarker(timeline, position, now, now);
        State state = node.context.replica().state();
        Archive archive = ArchiveState.of(state, server);
        ArchivePlan plan = afterGap
                ? ArchivePlan.beginning(state, archive, marker, now)
                : ArchivePlan.continuing(state, archive, marker);
        var appends = plan.ranges().stream()
                .map(range -> new ArchiveState.Append(
                        1,
                        plan.spanBeganMillis(),
                        range.timeline(),
                        new WalChunk(
                                range.key(),
                                range.end(),
                                range.markerMillis(),
                                new Content(Content.IDS.id(now, range.end()), 1),
                                Content.IDS.id(now, 0))))
                .toList();
        appends.forEach(append -> assertThat(node.submit(append)).isEqualTo(Reply.DONE));
        return appends;
    }
}
