package io.gantry.control.services.rds.core;

import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Server;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows and commands that locate archived WAL. */
public final class ArchiveState {

    public static final Table<String, Archive> ARCHIVES = Table.of("rds.archives", Archive.class, Archive::server);

    public static final Table<WalChunk.Key, WalChunk> CHUNKS = Table.of("rds.walChunks", WalChunk.class, WalChunk::key);

    /**
     * Adds a chunk that continues the last span or begins a later one. It replaces the chunks that it covers.
     *
     * @param epoch that of the server's roles when it was read, so that a former primary adds nothing
     */
    public record Append(int epoch, long spanBeganMillis, Timeline timeline, WalChunk chunk) implements Command {}

    /** Adds the chunks that were found in the store, as far as they continue an unverified archive. */
    public record Adopt(String server, List<Append> found, boolean complete) implements Command {}

    /** Stores the result of a round that added no chunk: a problem, or that nothing was committed after a marker. */
    public record Report(
            String server,
            int epoch,
            long markerMillis,
            long throughMillis,
            @Nullable String problem) implements Command {}

    /** Removes the oldest files that were stored before a time. */
    public record Prune(String server, long beforeMillis) implements Command {}

    public record Delete(String server) implements Command {}

    record Distrust(String server) implements Command {}

    private static final int MAX_PRUNED_FILES = 1_000;
    private static final Reply OUTDATED =
            new Reply.Rejected("ConcurrentModificationException", "The archive has changed.");
    private static final StoredItem.Kind WAL =
            new StoredItem.Kind("archived WAL", "restore to other times, or from a snapshot");

    private ArchiveState() {}

    static void declare(Schema.Builder schema) {
        schema.tables(ARCHIVES, CHUNKS)
                .command("rds.appendWal", FeatureLevel.V4, Append.class, ArchiveState::append)
                .command("rds.adoptWal", FeatureLevel.V4, Adopt.class, ArchiveState::adopt)
                .command("rds.reportArchive", FeatureLevel.V4, Report.class, ArchiveState::report)
                .command("rds.pruneArchive", FeatureLevel.V4, Prune.class, ArchiveState::prune)
                .command("rds.deleteArchive", FeatureLevel.V4, Delete.class, ArchiveState::delete)
                .command(
                        "rds.distrustArchive",
                        FeatureLevel.V4,
                        Distrust.class,
                        (tx, command) -> setUnverified(tx, command.server(), true))
                .onLostHistory(view -> view.get(ARCHIVES)
                        .values()
                        .<Command>map(archive -> new Distrust(archive.server()))
                        .toList());
    }

    /** An empty one if the server has none. */
    public static Archive of(View view, String server) {
        return Objects.requireNonNullElseGet(
                view.get(ARCHIVES, server), () -> new Archive(server, List.of(), false, null));
    }

    /** The chunks of a server, in the order in which they were stored. */
    public static Stream<WalChunk> chunks(View view, String server) {
        return from(view, new WalChunk.Key(server, 0, 0, 0));
    }

    static Stream<WalChunk> from(View view, WalChunk.Key first) {
        return view.get(CHUNKS)
                .streamFrom(first)
                .map(Map.Entry::getValue)
                .takeWhile(chunk -> chunk.key().server().equals(first.server()));
    }

    /** The chunks of the file that has a key. They cover it from its start without a gap. */
    public static List<WalChunk> file(View view, WalChunk.Key key) {
        return from(view, key.file())
                .takeWhile(chunk -> chunk.key().file().equals(key.file()))
                .toList();
    }

    public static Stream<StoredItem> items(View view) {
        return view.get(ARCHIVES)
                .values()
                .map(archive -> StoredItem.of(
                        WAL, archive.server(), chunks(view, archive.server()).map(WalChunk::data)));
    }

    private static boolean isCurrent(Tx tx, String server, int epoch) {
        Resource<Server> row = EngineState.SERVERS.find(tx, server);
        return row != null
                && row.model().roles().epoch() == epoch
                && !of(tx, server).unverified();
    }

    private static Reply append(Tx tx, Append append) {
        WalChunk chunk = append.chunk();
        return isCurrent(tx, chunk.key().server(), append.epoch())
                        && chunk.contents().allMatch(each -> each.canCommit(tx))
                ? add(tx, append)
                : OUTDATED;
    }

    private static Reply add(Tx tx, Append append) {
        WalChunk chunk = append.chunk();
        WalChunk.Key key = chunk.key();
        Archive archive = of(tx, key.server());
        Archive.Span last = archive.last();
        boolean begins = last == null || key.span() > last.number();
        long resume = last == null || begins ? key.file().start() : last.resume(append.timeline());
        boolean continues =
                key.start() <= resume && resume < chunk.end() && (key.start() == resume || tx.get(CHUNKS, key) != null);
        if (!continues || (last != null && key.span() < last.number())) {
            return OUTDATED;
        }
        from(tx, key).toList().forEach(covered -> tx.remove(CHUNKS, covered.key()));
        tx.put(CHUNKS, chunk);
        tx.put(
                ARCHIVES,
                archive.with(new Archive.Span(
                        key.span(),
                        append.spanBeganMillis(),
                        append.timeline(),
                        chunk.end(),
                        chunk.markerMillis(),
                        Math.max(chunk.markerMillis(), last == null || begins ? 0 : last.latestMillis()))));
        return Reply.DONE;
    }

    private static Reply adopt(Tx tx, Adopt adopt) {
        if (!of(tx, adopt.server()).unverified()) {
            return OUTDATED;
        }
        adopt.found().forEach(each -> add(tx, each));
        return setUnverified(tx, adopt.server(), !adopt.complete());
    }

    private static Reply setUnverified(Tx tx, String server, boolean unverified) {
        Archive archive = of(tx, server);
        tx.put(ARCHIVES, new Archive(server, archive.spans(), unverified, archive.problem()));
        return Reply.DONE;
    }

    private static Reply report(Tx tx, Report report) {
        Archive archive = of(tx, report.server());
        Archive.Span last = archive.last();
        if (report.problem() != null) {
            tx.put(ARCHIVES, new Archive(report.server(), archive.spans(), archive.unverified(), report.problem()));
        } else if (isCurrent(tx, report.server(), report.epoch())
                && last != null
                && last.markerMillis() == report.markerMillis()) {
            tx.put(
                    ARCHIVES,
                    archive.with(new Archive.Span(
                            last.number(),
                            last.beganMillis(),
                            last.timeline(),
                            last.end(),
                            last.markerMillis(),
                            Math.max(last.latestMillis(), report.throughMillis()))));
        }
        return Reply.DONE;
    }

    /** The chunks of the oldest file, if all were stored before a time and a later file follows; else none. */
    static List<WalChunk> obsoleteFile(View view, String server, long beforeMillis) {
        List<WalChunk> file = chunks(view, server)
                .findFirst()
                .map(first -> file(view, first.key()))
                .orElse(List.of());
        return !file.isEmpty()
                        && file.getLast().storedAtMillis() < beforeMillis
                        && from(view, file.getLast().key()).limit(2).count() == 2
                ? file
                : List.of();
    }

    private static Reply prune(Tx tx, Prune prune) {
        for (int files = 0; files < MAX_PRUNED_FILES; files++) {
            List<WalChunk> file = obsoleteFile(tx, prune.server(), prune.beforeMillis());
            if (file.isEmpty()) {
                break;
            }
            file.forEach(chunk -> tx.remove(CHUNKS, chunk.key()));
        }
        Archive archive = of(tx, prune.server());
        chunks(tx, prune.server())
                .findFirst()
                .ifPresent(first -> tx.put(
                        ARCHIVES,
                        new Archive(
                                prune.server(),
                                archive.spans().stream()
                                        .filter(span ->
                                                span.number() >= first.key().span())
                                        .toList(),
                                archive.unverified(),
                                archive.problem())));
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, Delete delete) {
        chunks(tx, delete.server()).toList().forEach(chunk -> tx.remove(CHUNKS, chunk.key()));
        tx.remove(ARCHIVES, delete.server());
        return Reply.DONE;
    }
}
