package io.gantry.control;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.content.ContentLimits;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.blob.LostBlobException;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.state.State;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.List;
import java.util.Map;

/** An object store on the heap that a test can disconnect or corrupt. */
public final class FaultyStore implements BlobStore {
    private final MemoryBlobStore blobs = new MemoryBlobStore();
    public boolean unreachable;
    public boolean corrupt;

    /** A node on this store, with a quota of 16 MiB and the memory for one upload. */
    public TestNode node() {
        return new TestNode(
                State.EMPTY,
                new NodeContext.Storage(this, 1 << 20, new ContentLimits(16 << 20, 4 << 20), Runnable::run));
    }

    /** A request's body whose client leaves after half of it. */
    public static InputStream interrupted(byte[] body) {
        return new SequenceInputStream(new ByteArrayInputStream(body, 0, body.length / 2), new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("the client left");
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return read();
            }
        });
    }

    /** Loses the blobs that were written while an action ran. */
    public List<String> lose(Runnable writes) {
        List<String> before = blobs.list("");
        writes.run();
        List<String> added =
                blobs.list("").stream().filter(id -> !before.contains(id)).toList();
        added.forEach(blobs::delete);
        return added;
    }

    public boolean has(String id) {
        return blobs.list(id).contains(id);
    }

    @Override
    public void requirePresent(String id) throws IOException {
        if (!connect().list(id).contains(id)) {
            throw new LostBlobException(id);
        }
    }

    private BlobStore connect() throws IOException {
        if (unreachable) {
            throw new java.net.ConnectException("Connection refused");
        }
        return blobs;
    }

    @Override
    public void put(String id, byte[] content) throws IOException {
        connect().put(id, content);
    }

    @Override
    public byte[] read(String id, int position, int length) throws IOException {
        requirePresent(id);
        byte[] bytes = connect().read(id, position, length);
        if (corrupt) {
            bytes[0] ^= 1;
        }
        return bytes;
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return connect().list(prefix);
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        return connect().sizes();
    }

    @Override
    public void delete(String id) throws IOException {
        connect().delete(id);
    }
}
