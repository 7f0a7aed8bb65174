package io.gantry.control.kernel.raft.snapshot;

import io.gantry.common.disk.DiskException;
import io.gantry.common.io.BulkInputStream;
import io.gantry.control.kernel.raft.codec.DeduplicationTable;
import io.gantry.control.kernel.raft.codec.Records;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;

/**
 * A state in a file: a magic number and the format, a header, then table after table its name and its rows in the order
 * of their keys, the number of rows of each, and at last a CRC-32C of all that and another magic number. Neither
 * writing nor reading buffers the whole file.
 */
public final class SnapshotFile {

    /** Follows the feature level, so that older nodes read snapshots until the level is raised. */
    static final int FORMAT = FeatureLevel.LATEST.number();

    private static final long HEAD = 0x47414e5452592d53L;
    private static final long TAIL = 0x532d5952544e4147L;
    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;
    private static final int TAIL_BYTES = Integer.BYTES + Long.BYTES;
    private static final int BUFFER_BYTES = 1 << 16;

    private SnapshotFile() {}

    /**
     * What a snapshot says of itself.
     *
     * @param release that wrote it, null in the oldest ones
     * @param savedAtMillis when an operator saved it; 0 of those that a node takes for itself
     */
    public record Header(
            long term,
            long index,
            long nowMillis,
            int level,
            long sequence,
            @Nullable InstallationIdentity realm,
            List<DeduplicationTable.Row> deliveries,
            @Nullable Policy policy,
            @Nullable String release,
            long savedAtMillis,
            boolean restored) {

        public static Header of(long term, long index, State state, DeduplicationTable deliveries) {
            return new Header(
                    term,
                    index,
                    state.nowMillis(),
                    state.level(),
                    state.sequence(),
                    state.realm(),
                    deliveries.rows(),
                    state.policy(),
                    Release.OWN.name(),
                    0,
                    state.restored());
        }

        public Header savedAt(long millis) {
            return new Header(
                    term, index, nowMillis, level, sequence, realm, deliveries, policy, release, millis, restored);
        }
    }

    /** A file that was read from one end to the other, without its rows. */
    public record Scanned(int format, Header header, Map<String, Integer> rows, long bytes) {}

    /** A state and the entry that made it. */
    public record Loaded(long term, long index, State state, DeduplicationTable deliveries) {}

    /**
     * Writes a new file, down to the disk.
     *
     * @return the file's MD5, which Ratis wants when it sends the file
     */
    public static byte[] write(Path file, long term, long index, State state, DeduplicationTable deliveries)
            throws IOException {
        MessageDigest md5 = newMd5();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            var digested = new DigestOutputStream(Channels.newOutputStream(channel), md5);
            write(digested, Header.of(term, index, state, deliveries), state);
            channel.force(true);
        } catch (JacksonException failed) {
            throw new IOException("cannot write snapshot " + file, failed);
        }
        return md5.digest();
    }

    /** Writes what a file would hold, and flushes. */
    public static void write(OutputStream to, Header header, State state) throws IOException {
        var crc = new CRC32C();
        var buffered = new BufferedOutputStream(to, BUFFER_BYTES);
        var out = new DataOutputStream(new CheckedOutputStream(buffered, crc));
        out.writeLong(HEAD);
        out.writeInt(Math.min(header.level(), FORMAT));
        writeContent(out, header, state);
        out.writeInt((int) crc.getValue());
        out.writeLong(TAIL);
        out.flush();
    }

    private static void writeContent(DataOutputStream out, Header header, State state) {
        var counts = new TreeMap<String, Integer>();
        // The generator must not close the stream: the trailer follows.
        try (JsonGenerator content = Records.CBOR.createGenerator(new Unclosed(out))) {
            content.writePOJO(header);
            SnapshotTables.forEach(state, (table, row) -> {
                if (counts.merge(table, 1, Integer::sum) == 1) {
                    content.writeString(table);
                }
                content.writePOJO(row);
            });
            content.writeString(SnapshotContent.END);
            content.writePOJO(counts);
        }
    }

    /**
     * Reads a whole file back.
     *
     * @throws IOException that says what is wrong with the file
     */
    public static Loaded read(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return read(file.toString(), channel);
        }
    }

    /** The same of whatever holds what a file would. */
    public static Loaded read(String name, SeekableByteChannel channel) throws IOException {
        var tables = new SnapshotTables();
        Header header = scan(name, channel, tables::add).header();
        return new Loaded(
                header.term(), header.index(), tables.state(header), DeduplicationTable.of(header.deliveries()));
    }

    /**
     * Checks a whole file and decodes everything in it.
     *
     * @param rows is shown each row of each table
     * @throws IOException that says what is wrong with the file
     */
    public static Scanned scan(Path file, BiConsumer<String, Object> rows) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return scan(file.toString(), channel, rows);
        }
    }

    private static Scanned scan(String name, SeekableByteChannel channel, BiConsumer<String, Object> rows)
            throws IOException {
        int format = verify(name, channel);
        long size = channel.size();
        channel.position(HEAD_BYTES);
        var content = new SnapshotContent(new Limited(channel, size - HEAD_BYTES - TAIL_BYTES), size);
        try {
            Header header = content.header();
            return new Scanned(format, header, content.rows(rows), size);
        } catch (JacksonException | UndecodableException | UncheckedIOException malformed) {
            throw new IOException("snapshot " + name + " cannot be read", malformed);
        }
    }

    /**
     * Reads a whole file and compares its checksum.
     *
     * @throws DiskException if it is not what was written
     */
    public static void verify(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            verify(file.toString(), channel);
        }
    }

    /** The format of a file that is whole. */
    private static int verify(String file, SeekableByteChannel channel) throws IOException {
        long size = channel.size();
        var head = new DataInputStream(new Limited(channel, HEAD_BYTES));
        if (size < HEAD_BYTES || head.readLong() != HEAD) {
            throw new DiskException("not a snapshot, or one cut short: " + file);
        }
        int format = head.readInt();
        if (format > FORMAT) {
            throw new IOException("snapshot %s is of format %d, written by a newer release; this one reads up to %d"
                    .formatted(file, format, FORMAT));
        }
        channel.position(Math.max(HEAD_BYTES, size - TAIL_BYTES));
        var tail = new DataInputStream(new Limited(channel, TAIL_BYTES));
        if (size < HEAD_BYTES + TAIL_BYTES) {
            throw new DiskException("snapshot was cut short: " + file);
        }
        int expected = tail.readInt();
        if (tail.readLong() != TAIL) {
            throw new DiskException("snapshot was cut short: " + file);
        }
        channel.position(0);
        if (crcOf(channel, size - TAIL_BYTES) != expected) {
            throw new DiskException("snapshot is damaged, its checksum is wrong: " + file);
        }
        return format;
    }

    private static int crcOf(SeekableByteChannel channel, long length) throws IOException {
        var crc = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        for (long left = length; left > 0; left -= buffer.limit()) {
            buffer.clear().limit((int) Math.min(left, buffer.capacity()));
            do {
                if (channel.read(buffer) < 0) {
                    throw new EOFException("file became shorter while it was read");
                }
            } while (buffer.hasRemaining());
            crc.update(buffer.flip());
        }
        return (int) crc.getValue();
    }

    private static MessageDigest newMd5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Passes everything on but its own end. */
    private static final class Unclosed extends FilterOutputStream {
        Unclosed(DataOutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
        }

        @Override
        public void close() throws IOException {
            flush();
        }
    }

    /** The next bytes of a channel. */
    private static final class Limited extends BulkInputStream {
        private final SeekableByteChannel channel;
        private long left;

        Limited(SeekableByteChannel channel, long length) {
            this.channel = channel;
            this.left = length;
        }

        @Override
        public int read(byte[] bytes, int from, int length) throws IOException {
            if (left <= 0) {
                return -1;
            }
            int wanted = (int) Math.min(length, left);
            int count = channel.read(ByteBuffer.wrap(bytes, from, wanted));
            left -= Math.max(count, 0);
            return count;
        }
    }
}
