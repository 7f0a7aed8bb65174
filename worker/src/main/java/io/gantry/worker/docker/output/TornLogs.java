package io.gantry.worker.docker.output;

import io.gantry.common.acs.AcsJson;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;

/**
 * Repairs the files of Docker's json-file driver after a power cut or a full disk. The container engine stops reading
 * at the first damaged byte, but skips spaces, so those replace the damage. No file changes its length, which makes
 * this safe while the engine appends.
 */
final class TornLogs {
    private static final String RECORD_START = "{\"log\":";

    private TornLogs() {}

    /**
     * Repairs a log and its rotated files, and returns the number of bytes that were damaged.
     *
     * @param growing whether the engine may be in the middle of writing a record
     */
    static long repair(Path log, boolean growing) throws IOException {
        long damaged = repairFile(log, growing);
        for (int age = 1; Files.exists(Path.of(log + "." + age)); age++) {
            damaged += repairFile(Path.of(log + "." + age), false);
        }
        return damaged;
    }

    private static long repairFile(Path path, boolean growing) throws IOException {
        try (FileChannel file =
                FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            InputStream in = new BufferedInputStream(Channels.newInputStream(file));
            long size = file.size();
            var line = new StringBuilder();
            long offset = 0;
            long damaged = 0;
            for (int next = in.read(); next >= 0; next = in.read()) {
                line.append((char) next);
                // A run of zeros can be of any length, so it is not kept in memory.
                if (next == '\n' || (next == 0 && line.length() >= 1 << 16)) {
                    damaged += blank(file, offset, damagedPrefix(line.toString()));
                    offset += line.length();
                    line.setLength(0);
                }
            }
            int rest = growing || file.size() != size ? line.lastIndexOf("\0") + 1 : damagedPrefix(line.toString());
            return damaged + blank(file, offset, rest);
        }
    }

    /** A restarted container's first record follows the torn one in the same line. */
    private static int damagedPrefix(String line) {
        if (line.chars().allMatch(each -> each == ' ' || each == '\n') || isRecord(line)) {
            return 0;
        }
        int last = line.lastIndexOf(RECORD_START);
        return last > 0 && isRecord(line.substring(last)) ? last : line.length();
    }

    private static boolean isRecord(String text) {
        try {
            return AcsJson.mapper()
                    .reader()
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(text)
                    .has("time");
        } catch (JacksonException damaged) {
            return false;
        }
    }

    private static int blank(FileChannel file, long offset, int length) throws IOException {
        ByteBuffer spaces = StandardCharsets.US_ASCII.encode(" ".repeat(length));
        while (spaces.hasRemaining()) {
            file.write(spaces, offset + spaces.position());
        }
        return length;
    }
}
