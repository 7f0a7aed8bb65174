package io.gantry.control.services.rds.controller;

import io.gantry.common.wire.Hash;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.BackupBlobs;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.rds.core.ArchivePlan;
import io.gantry.control.services.rds.core.ArchiveState;
import io.gantry.control.services.rds.core.WalChunk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.zip.Deflater;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterOutputStream;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes and reads the chunks of one account's archives. Each chunk has a note in the store, whose id ends with a hash
 * of its server, so that a restored control plane finds the chunks that are newer than its backup.
 */
record WalStore(NodeContext node, String account, Semaphore transfers) {

    private static final int MAX_UNLIMITED_BYTES = 1 << 20;

    interface Transfer<T> {
        T run() throws IOException;
    }

    /** Limits how many large ranges the node has in memory. */
    <T> T transfer(long bytes, Transfer<T> transfer) throws IOException {
        int permits = bytes > MAX_UNLIMITED_BYTES ? 1 : 0;
        if (permits > 0) {
            transfers.acquireUninterruptibly();
        }
        try {
            return transfer.run();
        } finally {
            transfers.release(permits);
        }
    }

    private ContentStore contents() {
        return node.contents(account, account);
    }

    /** Returns the command that adds it. */
    ArchiveState.Append write(int epoch, long spanBeganMillis, ArchivePlan.Range range, byte[] wal) throws IOException {
        Content data;
        try (var deflater = new Deflater(Deflater.BEST_SPEED)) {
            data = contents().write(new DeflaterInputStream(new ByteArrayInputStream(wal), deflater, 64 << 10));
        }
        String note = noteId(
                range.key().server(),
                Math.max(node.clock().nowMillis(), node.replica().state().nowMillis()));
        var append = new ArchiveState.Append(
                epoch,
                spanBeganMillis,
                range.timeline(),
                new WalChunk(range.key(), range.end(), range.markerMillis(), data, note));
        blobs().put(Content.blob(note, 0), JsonMapper.shared().writeValueAsBytes(append));
        return append;
    }

    private BackupBlobs blobs() {
        return new BackupBlobs(node.storage().blobs());
    }

    private static String noteId(String server, long millis) {
        return Content.IDS.id(
                millis,
                ByteBuffer.wrap(Hash.digest(server.getBytes(StandardCharsets.UTF_8)))
                        .getLong());
    }

    /** The concatenation of some chunks, each of which is authenticated. */
    byte[] read(List<WalChunk> chunks) throws IOException {
        var wal = new ByteArrayOutputStream();
        for (WalChunk chunk : chunks) {
            try (var out = new InflaterOutputStream(wal)) {
                contents().read(chunk.data(), 0, chunk.data().size(), out);
            }
        }
        return wal.toByteArray();
    }

    /** The commands of a server's chunks that are in the store but not in a state, the oldest first. */
    List<ArchiveState.Append> findUnknown(View view, String server) throws IOException {
        String newest = ArchiveState.chunks(view, server)
                .map(WalChunk::note)
                .reduce((_, later) -> later)
                .orElse("");
        var found = new ArrayList<ArchiveState.Append>();
        for (String id : new TreeSet<>(node.storage().blobs().list(Content.IDS.prefix())).tailSet(newest)) {
            if (Content.IDS.isId(id) && id.equals(Content.blob(noteId(server, Content.IDS.createdAtMillis(id)), 0))) {
                try {
                    var append = JsonMapper.shared().readValue(blobs().get(id), ArchiveState.Append.class);
                    if (!contents().isLost(List.of(append.chunk().data()))) {
                        found.add(append);
                    }
                } catch (BackupBlobs.CorruptException corrupt) {
                    LoggerFactory.getLogger(WalStore.class)
                            .atWarn()
                            .setCause(corrupt)
                            .log("archived WAL cannot be used");
                }
            }
        }
        return found;
    }
}
