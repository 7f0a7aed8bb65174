package io.gantry.control.admin.backup;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.BackupBlobs;
import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.content.StoreException;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.operator.OperatorDownload;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Sends the {@link UnknownBlobs} as a ZIP archive. Each complete content is one decrypted file in {@code files/}. Any
 * other blob is in {@code blobs/}, as it is stored.
 */
public record UnknownBlobExport(NodeContext node) {
    private static final int BUFFER_BYTES = 256 << 10;

    public OperatorDownload.Content open() {
        List<String> parts = UnknownBlobDiscard.require(node).parts();
        return out -> {
            var zip = new ZipOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
            zip.setLevel(Deflater.NO_COMPRESSION);
            for (var group : groups(parts).entrySet()) {
                write(group.getKey(), group.getValue(), zip);
            }
            zip.finish();
            zip.flush();
        };
    }

    /** The sizes of the blobs that still exist, by the id of their content, or else by their own. */
    private Map<String, Map<String, Long>> groups(List<String> parts) throws IOException {
        BlobStore blobs = node.storage().blobs();
        var ids = new ArrayList<String>();
        new BackupBlobs(blobs).readReferences(parts, ids::add);
        for (String id : ids) {
            if (!blobs.isLost(id)) {
                blobs.repair(id);
            }
        }
        Map<String, Long> sizes = blobs.sizes();
        var groups = new TreeMap<String, Map<String, Long>>();
        for (String id : ids) {
            Long size = sizes.get(id);
            if (size != null) {
                groups.computeIfAbsent(Content.IDS.isId(id) ? Content.IDS.withoutIndex(id) : id, _ -> new TreeMap<>())
                        .put(id, size);
            }
        }
        return groups;
    }

    private void write(String id, Map<String, Long> sizes, ZipOutputStream zip) throws IOException {
        long stored = sizes.values().stream().mapToLong(Long::longValue).sum();
        var content = new Content(id, ContentStore.plainSize(stored));
        if (content.blobs().collect(Collectors.toSet()).equals(sizes.keySet()) && isIntact(content)) {
            zip.putNextEntry(new ZipEntry("files/" + id));
            node.contents().read(content, 0, content.size(), zip);
            return;
        }
        for (var blob : sizes.entrySet()) {
            zip.putNextEntry(new ZipEntry("blobs/" + blob.getKey()));
            zip.write(node.storage().blobs().read(blob.getKey(), 0, Math.toIntExact(blob.getValue())));
        }
    }

    /** An entry cannot be taken back, so the content is read twice. */
    private boolean isIntact(Content content) throws IOException {
        try {
            node.contents().read(content, 0, content.size(), OutputStream.nullOutputStream());
            return true;
        } catch (StoreException failed) {
            if (failed.kind() == StoreException.Kind.CORRUPT) {
                return false;
            }
            throw failed;
        }
    }
}
