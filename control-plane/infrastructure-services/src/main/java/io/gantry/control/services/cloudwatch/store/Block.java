package io.gantry.control.services.cloudwatch.store;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Entries in the order of their keys, which are stored and sent as one gzip stream. */
final class Block {
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final NavigableMap<String, byte[]> entries = new TreeMap<>();
    private int size;

    void put(String key, byte[] value) {
        entries.put(key, value);
        size += ENTRY_OVERHEAD_BYTES + key.length() + value.length;
    }

    NavigableMap<String, byte[]> entries() {
        return entries;
    }

    /** Roughly the bytes that it takes on the heap. */
    int size() {
        return size;
    }

    byte[] encode() {
        return encode(Deflater.DEFAULT_COMPRESSION);
    }

    byte[] encode(int level) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(new BufferedOutputStream(new Gzip(bytes, level)))) {
            out.writeInt(entries.size());
            for (var entry : entries.entrySet()) {
                write(entry.getKey().getBytes(StandardCharsets.UTF_8), out);
                write(entry.getValue(), out);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void write(byte[] field, DataOutputStream out) throws IOException {
        out.writeInt(field.length);
        out.write(field);
    }

    /** Fails if the bytes are damaged: the checksum is verified before they are parsed. */
    static Block decode(byte[] bytes) throws IOException {
        try (var gzip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            var in = new DataInputStream(new ByteArrayInputStream(gzip.readAllBytes()));
            var block = new Block();
            for (int left = in.readInt(); left > 0; left--) {
                block.put(new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8), in.readNBytes(in.readInt()));
            }
            return block;
        }
    }

    private static final class Gzip extends GZIPOutputStream {
        Gzip(OutputStream out, int level) throws IOException {
            super(out);
            def.setLevel(level);
        }
    }
}
