package io.gantry.control.services.rds.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.engines.core.ServerSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The times to which a database can be restored: from a daily snapshot on, for as long as its WAL has no gap.
 *
 * @param snapshots the complete daily ones, the oldest first
 */
public record RestoreWindows(View view, Archive archive, List<Base> snapshots) {

    /** A failover within this time of a snapshot may have left it on a timeline that was given up. */
    private static final long FAILOVER_MARGIN_MILLIS = 120_000;

    /** A snapshot, whose point in time lies between its start and its completion. */
    public record Base(Resource<DbSnapshot> row, long completedMillis) {}

    public record Window(Archive.Span span, long fromMillis, long toMillis) {

        @Override
        public String toString() {
            return "from " + Instant.ofEpochMilli(fromMillis) + " to " + Instant.ofEpochMilli(toMillis);
        }
    }

    /** How a new server gets the data of a point in time. */
    public record Restore(String ebsId, Database.Recovery recovery) {}

    public static RestoreWindows of(View view, Database database, List<Resource<DbSnapshot>> automated) {
        var snapshots = new ArrayList<Base>();
        for (Resource<DbSnapshot> row : automated) {
            var stored = EbsState.SNAPSHOTS.find(view, row.model().ebsId());
            if (stored != null && stored.model().completed()) {
                Instant completed = stored.model().spec().completionTime();
                snapshots.add(new Base(row, completed == null ? row.createdAtMillis() : completed.toEpochMilli()));
            }
        }
        snapshots.sort(Comparator.comparingLong(base -> base.row().createdAtMillis()));
        return new RestoreWindows(view, ArchiveState.of(view, database.serverId()), snapshots);
    }

    /** The oldest first. */
    public List<Window> windows() {
        return archive.spans().stream()
                .flatMap(span -> bases(span, span.markerMillis())
                        .limit(1)
                        .map(first -> new Window(span, first.completedMillis(), span.latestMillis())))
                .toList();
    }

    private Stream<Base> bases(Archive.Span span, long targetMillis) {
        return snapshots.stream()
                .filter(base ->
                        base.row().createdAtMillis() >= span.beganMillis() && base.completedMillis() <= targetMillis);
    }

    /** The time that the next marker must have reached, so that each snapshot can be used. */
    public long minMarkerMillis() {
        return snapshots.stream().mapToLong(Base::completedMillis).max().orElse(0);
    }

    /** Null if no window has that time. */
    public @Nullable Restore restore(long millis) {
        return windows().stream()
                .filter(window -> window.fromMillis() <= millis && millis <= window.toMillis())
                .findFirst()
                // Nothing was committed between the last marker and the end of its span.
                .map(window ->
                        restore(window.span(), Math.min(millis, window.span().markerMillis())))
                .orElse(null);
    }

    private Restore restore(Archive.Span span, long millis) {
        List<Base> usable = bases(span, millis).toList().reversed();
        Base base = usable.stream()
                .filter(each -> timelineAt(span, each.row().createdAtMillis() - FAILOVER_MARGIN_MILLIS)
                        == timelineAt(span, Math.min(millis, each.completedMillis() + FAILOVER_MARGIN_MILLIS)))
                .findFirst()
                .orElse(usable.getFirst());
        return new Restore(
                base.row().model().ebsId(),
                new Database.Recovery(
                        archive.server(),
                        span.number(),
                        base.row().createdAtMillis(),
                        new ServerSpec.Target(timelineAt(span, millis), millis)));
    }

    /** That of the first marker from a time on. */
    private int timelineAt(Archive.Span span, long millis) {
        return ArchiveState.from(view, new WalChunk.Key(archive.server(), span.number(), 0, 0))
                .takeWhile(chunk -> chunk.key().span() == span.number())
                .filter(chunk -> chunk.markerMillis() >= millis)
                .map(chunk -> chunk.key().timeline())
                .findFirst()
                .orElse(span.timeline().id());
    }
}
