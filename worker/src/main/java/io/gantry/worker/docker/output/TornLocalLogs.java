package io.gantry.worker.docker.output;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Repairs the files of Docker's local driver, as {@link TornLogs} does those of json-file. A record is a Protobuf
 * message between two copies of its length. Eight zeros are an empty record, which the container engine skips, so zeros
 * replace the damage. Up to seven bytes are left over, and lengthen the first varint of the next record.
 */
public final class TornLocalLogs {
    private static final int EMPTY_RECORD_BYTES = 2 * Integer.BYTES;
    private static final int MAX_MESSAGE_BYTES = 32 << 10;
    private static final int SOURCE_TAG = 0x0a;
    private static final int VARINT_CONTINUES = 0x80;

    /** The length and the first three letters of stdout and stderr. */
    private static final int SOURCE_START = 0x06737464;

    private TornLocalLogs() {}

    /**
     * Repairs a log and its rotated file, and returns the number of bytes that were damaged.
     *
     * @param growing whether the engine may be in the middle of writing a record
     */
    public static long repair(Path log, boolean growing) throws IOException {
        Path rotated = Path.of(log + ".1");
        return repairFile(log, growing) + (Files.exists(rotated) ? repairFile(rotated, false) : 0);
    }

    private static long repairFile(Path path, boolean growing) throws IOException {
        try (FileChannel file = FileChannel.open(
                        path, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
                Arena arena = Arena.ofConfined()) {
            return repairRecords(
                    file,
                    file.map(FileChannel.MapMode.READ_WRITE, 0, file.size(), arena)
                            .asByteBuffer(),
                    growing);
        } catch (InternalError pageFault) {
            // How a mapped file reports a full or failing disk.
            throw new IOException("cannot write to " + path, pageFault);
        }
    }

    private static long repairRecords(FileChannel file, ByteBuffer bytes, boolean growing) throws IOException {
        long damaged = 0;
        int intact = 0;
        int at = 0;
        while (at < bytes.limit()) {
            int length = messageLength(bytes, at);
            if (length < 0) {
                at++;
                continue;
            }
            int rest = (at - intact) % EMPTY_RECORD_BYTES;
            damaged += zero(bytes, intact, at - rest) + rest;
            if (rest > 0) {
                lengthen(bytes, at, length, rest);
            }
            at += length + EMPTY_RECORD_BYTES;
            intact = at;
        }
        // A restart policy may have started the container again.
        if (growing || intact == bytes.limit() || file.size() != bytes.limit()) {
            return damaged;
        }
        // The engine finds the last lines by walking back from the end.
        file.truncate(intact);
        return damaged + bytes.limit() - intact;
    }

    /** Negative unless a whole record with a source starts at the offset. */
    private static int messageLength(ByteBuffer bytes, int at) {
        int room = Math.min(MAX_MESSAGE_BYTES, bytes.limit() - at - EMPTY_RECORD_BYTES);
        int length = room < 0 ? 0 : bytes.getInt(at);
        int message = at + Integer.BYTES;
        if (length <= EMPTY_RECORD_BYTES
                || length > room
                || bytes.getInt(message + length) != length
                || (bytes.get(message) & (VARINT_CONTINUES - 1)) != SOURCE_TAG) {
            return -1;
        }
        return bytes.getInt(tagEnd(bytes, message) + 1) == SOURCE_START ? length : -1;
    }

    private static int tagEnd(ByteBuffer bytes, int message) {
        int end = message;
        while (bytes.get(end) < 0 && end - message < EMPTY_RECORD_BYTES) {
            end++;
        }
        return end;
    }

    /** Makes the record at an offset begin {@code extra} bytes earlier. */
    private static void lengthen(ByteBuffer bytes, int at, int length, int extra) {
        int message = at + Integer.BYTES;
        int end = tagEnd(bytes, message);
        bytes.putInt(at - extra, length + extra).putInt(message + length, length + extra);
        bytes.put(message - extra, (byte) (SOURCE_TAG | VARINT_CONTINUES)).put(end, (byte) 0);
        for (int i = message - extra + 1; i < end; i++) {
            bytes.put(i, (byte) VARINT_CONTINUES);
        }
    }

    /** Returns the number of bytes that changed. */
    private static int zero(ByteBuffer bytes, int from, int to) {
        int changed = 0;
        for (int i = from; i < to; i++) {
            if (bytes.get(i) != 0) {
                bytes.put(i, (byte) 0);
                changed++;
            }
        }
        return changed;
    }
}
