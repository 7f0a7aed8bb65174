package io.gantry.control.kernel.blob;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Keeps blobs on the heap, for tests and the simulator. */
public final class MemoryBlobStore implements LocalBlobStore {
    private final Map<String, byte[]> blobs = new ConcurrentSkipListMap<>();

    @Override
    public void put(String id, byte[] content) {
        blobs.put(id, content.clone());
    }

    @Override
    public byte[] read(String id, int position, int length) throws IOException {
        byte[] content = blobs.get(id);
        if (content == null) {
            throw new NoSuchFileException(id);
        }
        return slice(id, content, position, length);
    }

    static byte[] slice(String id, byte[] content, int position, int length) throws EOFException {
        if (position + length > content.length) {
            throw new EOFException("blob " + id + " is truncated");
        }
        return Arrays.copyOfRange(content, position, position + length);
    }

    @Override
    public boolean contains(String id) {
        return blobs.containsKey(id);
    }

    @Override
    public List<String> list(String prefix) {
        return blobs.keySet().stream().filter(id -> id.startsWith(prefix)).toList();
    }

    @Override
    public Map<String, Long> sizes() {
        return blobs.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, blob -> (long) blob.getValue().length));
    }

    @Override
    public void delete(String id) {
        blobs.remove(id);
    }
}
