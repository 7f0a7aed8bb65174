package io.gantry.control.aws.audit;

import io.gantry.common.disk.PrivateDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A file for each day in UTC, kept for some time after the day. */
final class AuditFiles {
    private static final String SUFFIX = ".jsonl";

    private final Path directory;
    private final Duration retention;
    private @Nullable LocalDate day;
    private @Nullable FileChannel out;

    AuditFiles(Path directory, Duration retention) {
        this.directory = directory;
        this.retention = retention;
    }

    /** Adds whole lines. */
    void append(Instant now, byte[] lines) throws IOException {
        LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
        if (out == null || !today.equals(day)) {
            close();
            PrivateDirectory.ensure(directory);
            removeOld(firstKeptDay(now));
            out = open(directory.resolve(today + SUFFIX));
            day = today;
        }
        ByteBuffer bytes = ByteBuffer.wrap(lines);
        while (bytes.hasRemaining()) {
            out.write(bytes);
        }
    }

    private static FileChannel open(Path file) throws IOException {
        var channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        long end = channel.size();
        ByteBuffer last = ByteBuffer.allocate(1);
        boolean torn = end > 0 && channel.read(last, end - 1) == 1 && last.get(0) != '\n';
        channel.position(end);
        if (torn) {
            // A line that a crash has left half written stays one, and spoils no other.
            channel.write(ByteBuffer.wrap(new byte[] {'\n'}));
        }
        return channel;
    }

    LocalDate firstKeptDay(Instant now) {
        return LocalDate.ofInstant(now, ZoneOffset.UTC).minusDays(retention.toDays());
    }

    private void removeOld(LocalDate oldest) throws IOException {
        for (Path file : from(LocalDate.MIN)) {
            LocalDate written = date(file);
            if (written != null && written.isBefore(oldest)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Those of a day and of later ones, in order. */
    List<Path> from(LocalDate first) throws IOException {
        if (!Files.exists(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(file -> {
                        LocalDate written = date(file);
                        return written != null && !written.isBefore(first);
                    })
                    .sorted()
                    .toList();
        }
    }

    /** Bytes that are not text, as after a crash, damage only their own line. */
    static BufferedReader lines(Path file) throws IOException {
        return new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8));
    }

    /** Null if the file has no whole record. */
    static @Nullable String firstRecord(Path file) throws IOException {
        try (BufferedReader lines = lines(file)) {
            return lines.lines()
                    .filter(line -> AuditLine.parse(line) != null)
                    .findFirst()
                    .orElse(null);
        }
    }

    static @Nullable LocalDate date(Path file) {
        String name = Objects.toString(file.getFileName(), "");
        if (!name.endsWith(SUFFIX)) {
            return null;
        }
        try {
            return LocalDate.parse(name.substring(0, name.length() - SUFFIX.length()));
        } catch (DateTimeParseException notOurs) {
            return null;
        }
    }

    /** What was added is on the disk when this returns. */
    void force() throws IOException {
        if (out != null) {
            out.force(false);
        }
    }

    void close() throws IOException {
        FileChannel open = out;
        out = null;
        if (open != null) {
            open.force(false);
            open.close();
        }
    }
}
