package io.gantry.control.contract;

import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Reads the prepared blobs, but writes and deletes only those of one case. */
record OverlayBlobStore(BlobStore prepared, BlobStore own) implements BlobStore {
    OverlayBlobStore(BlobStore prepared) {
        this(prepared, new MemoryBlobStore());
    }

    @Override
    public void put(String id, byte[] content) throws IOException {
        own.put(id, content);
    }

    @Override
    public byte[] read(String id, int position, int length) throws IOException {
        return (own.list(id).contains(id) ? own : prepared).read(id, position, length);
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return own.list(prefix);
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        return own.sizes();
    }

    @Override
    public void delete(String id) throws IOException {
        own.delete(id);
    }
}
