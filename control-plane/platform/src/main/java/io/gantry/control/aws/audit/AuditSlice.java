package io.gantry.control.aws.audit;

import io.gantry.control.aws.audit.migration.KeySecrets;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The whole lines of an audit file from one offset on, as the object store keeps them.
 *
 * @param end the offset after its last line
 * @param records without the lines that a crash has damaged
 */
record AuditSlice(long end, List<String> records, long latestMillis) {
    /** A slice ends with the line that reaches this size. */
    static final int FULL_BYTES = 1 << 20;

    static AuditSlice read(FileChannel file, long start) throws IOException {
        InputStream in = new BufferedInputStream(Channels.newInputStream(file.position(start)));
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(in.readNBytes(FULL_BYTES - 1));
        for (int next = in.read(); next >= 0; next = next == '\n' ? -1 : in.read()) {
            bytes.write(next);
        }
        int length = bytes.toString(StandardCharsets.ISO_8859_1).lastIndexOf('\n') + 1;
        var records = new ArrayList<String>();
        long latest = 0;
        for (String line : new String(bytes.toByteArray(), 0, length, StandardCharsets.UTF_8)
                .lines()
                .toList()) {
            AuditLine parsed = AuditLine.parse(line);
            if (parsed != null) {
                records.add(KeySecrets.hide(line));
                latest = Math.max(latest, parsed.time().toEpochMilli());
            }
        }
        return new AuditSlice(start + length, records, latest);
    }

    byte[] compress() throws IOException {
        var blob = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(blob)) {
            out.write(String.join("\n", records).getBytes(StandardCharsets.UTF_8));
        }
        return blob.toByteArray();
    }

    /** The records of a blob; fails if it is damaged. */
    static List<String> decompress(byte[] blob) throws IOException {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(blob))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}
