package io.gantry.control.aws.blob;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.control.kernel.blob.BlobStore;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Reads and writes the blobs of backups. Each is its payload's length and CRC-32C, then the payload. A longer stream is
 * compressed with gzip and split into parts.
 */
public record BackupBlobs(BlobStore store) {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int PART_BYTES = 1 << 20;
    private static final int MAX_PAYLOAD_BYTES = 2 * PART_BYTES;

    /** The content of a blob is not what was written. */
    public static final class CorruptException extends IOException {
        private static final long serialVersionUID = 1;

        public CorruptException(String id, String reason) {
            super("the blob %s is corrupt: %s".formatted(id, reason));
        }
    }

    /** Produces a stream. */
    public interface Source {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Encrypts or decrypts the payload of a part. */
    public interface Transform {
        Transform NONE = (_, payload) -> payload;

        byte[] apply(String id, byte[] payload);
    }

    public void put(String id, byte[] payload) throws IOException {
        store.put(
                id,
                ByteBuffer.allocate(HEADER_BYTES + payload.length)
                        .putInt(payload.length)
                        .putInt(checksum(payload))
                        .put(payload)
                        .array());
    }

    public byte[] get(String id) throws IOException {
        try {
            var header = ByteBuffer.wrap(store.read(id, 0, HEADER_BYTES));
            int length = header.getInt();
            if (length <= 0 || length > MAX_PAYLOAD_BYTES) {
                throw new CorruptException(id, "its length is invalid");
            }
            byte[] payload = store.read(id, HEADER_BYTES, length);
            if (checksum(payload) != header.getInt()) {
                throw new CorruptException(id, "its checksum is wrong");
            }
            return payload;
        } catch (EOFException truncated) {
            throw new CorruptException(id, "it is truncated");
        }
    }

    private static int checksum(byte[] payload) {
        var crc = new CRC32C();
        crc.update(payload);
        return (int) crc.getValue();
    }

    /** Stores a stream, one part in memory at a time, and returns the ids of the parts. */
    public List<String> write(Source source, Supplier<String> ids, Transform encrypt) throws IOException {
        var parts = new ArrayList<String>();
        var splitter = new OutputStream() {
            private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();

            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (buffer.size() >= PART_BYTES) {
                    storePart();
                }
                buffer.write(bytes, offset, length);
            }

            void storePart() throws IOException {
                String id = ids.get();
                put(id, encrypt.apply(id, buffer.toByteArray()));
                parts.add(id);
                buffer.reset();
            }
        };
        try (var gzip = new GZIPOutputStream(splitter)) {
            source.writeTo(gzip);
        }
        splitter.storePart();
        return parts;
    }

    /** Reverses {@link #write}. */
    public InputStream read(List<String> parts, Transform decrypt) throws IOException {
        Iterator<String> remaining = parts.iterator();
        return new GZIPInputStream(new InputStream() {
            private InputStream part = InputStream.nullInputStream();

            @Override
            public int read() throws IOException {
                return current().read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return current().read(bytes, offset, length);
            }

            private InputStream current() throws IOException {
                if (part.available() == 0 && remaining.hasNext()) {
                    String id = remaining.next();
                    part = new ByteArrayInputStream(decrypt.apply(id, get(id)));
                }
                return part;
            }
        });
    }

    /** Stores the ids of the blobs that a snapshot refers to, one on each line. */
    public List<String> writeReferences(Stream<String> references, Supplier<String> ids) throws IOException {
        return write(
                out -> {
                    for (Iterator<String> each = references.iterator(); each.hasNext(); ) {
                        out.write((each.next() + '\n').getBytes(UTF_8));
                    }
                },
                ids,
                Transform.NONE);
    }

    /** Reverses {@link #writeReferences}. */
    public void readReferences(List<String> parts, Consumer<String> action) throws IOException {
        try (var lines = new BufferedReader(new InputStreamReader(read(parts, Transform.NONE), UTF_8))) {
            for (String id = lines.readLine(); id != null; id = lines.readLine()) {
                action.accept(id);
            }
        }
    }
}
