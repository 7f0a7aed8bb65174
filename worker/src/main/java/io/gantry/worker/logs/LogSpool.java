package io.gantry.worker.logs;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.PrivateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers the lines of one log stream and writes them to files for a {@link SpoolShipper} in another process. Lines are
 * dropped while the buffer is full, or both the directory and the stream's reserve.
 */
public final class LogSpool {
    static final int MAX_BUFFERED_BYTES = 4 << 20;
    static final long MAX_DIRECTORY_BYTES = 64 << 20;

    /** What a stream may keep although others have filled the directory. */
    private static final long RESERVED_STREAM_BYTES = 8 << 20;

    /** Each file counts as at least so much, which limits their number. */
    private static final long MIN_FILE_BYTES = 16 << 10;

    private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(2);

    /** From this backlog on, files are written less often, so that the directory lasts for hours. */
    private static final int BACKLOG_FILES = 64;

    private static final Duration BACKLOG_FLUSH_INTERVAL = Duration.ofSeconds(30);

    private static final Logger log = LoggerFactory.getLogger(LogSpool.class);

    /**
     * The content of a file: one PutLogEvents request for each group.
     *
     * @param offset how many events of the stream came before
     */
    record Batch(String region, List<String> groups, String stream, long offset, List<LogEvent> events) {}

    private record Taken(List<LogEvent> events, long dropped) {}

    private final Path directory;
    private final String region;
    private final String stream;
    private final List<String> groups;
    private List<LogEvent> buffer = new ArrayList<>();
    private int bufferedBytes;
    private long dropped;
    private long lastMillis;
    private long offset;
    private long flushedNanos = System.nanoTime();
    private long checkedNanos = flushedNanos;
    private boolean dropping;

    /** The stream's name is the prefix and a random suffix, as offsets start at 0. */
    public LogSpool(Path directory, String region, List<String> groups, String streamPrefix) {
        this.directory = directory;
        this.region = region;
        this.groups = groups;
        stream = streamPrefix
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    public List<String> groups() {
        return groups;
    }

    /** Any thread may call it; it does no input or output. */
    public synchronized void add(String line) {
        if (bufferedBytes + line.length() > MAX_BUFFERED_BYTES) {
            dropped++;
            return;
        }
        // A request's events must be in order, even if the clock is set back.
        lastMillis = Math.max(buffer.isEmpty() ? 0 : lastMillis, System.currentTimeMillis());
        buffer.add(new LogEvent(lastMillis, line));
        bufferedBytes += line.length();
    }

    private synchronized boolean hasFullBatch() {
        return bufferedBytes >= LogEvent.MAX_BATCH_BYTES;
    }

    private synchronized Taken take() {
        var taken = new Taken(buffer, dropped);
        buffer = new ArrayList<>();
        bufferedBytes = 0;
        dropped = 0;
        return taken;
    }

    /** Only one thread may flush. */
    public void flushIfDue(long nowNanos) {
        boolean due = hasFullBatch();
        if (!due && nowNanos - checkedNanos >= FLUSH_INTERVAL.toNanos()) {
            checkedNanos = nowNanos;
            due = nowNanos - flushedNanos >= BACKLOG_FLUSH_INTERVAL.toNanos() || !hasBacklog();
        }
        if (due) {
            flushedNanos = nowNanos;
            flush();
        }
    }

    private boolean hasBacklog() {
        String[] files = directory.toFile().list();
        return files != null && files.length >= BACKLOG_FILES;
    }

    /** Writes what is buffered, and warns when it begins to drop lines. */
    public void flush() {
        Taken taken = take();
        List<LogEvent> left = taken.events();
        if (left.isEmpty()) {
            return;
        }
        String cause = "the buffer or the directory is full";
        try {
            PrivateDirectory.ensure(directory);
            long room = room();
            while (!left.isEmpty() && room > 0) {
                List<LogEvent> events = LogEvent.firstRequest(left);
                room -= write(events);
                left = left.subList(events.size(), left.size());
            }
        } catch (IOException failure) {
            cause = failure.toString();
        }
        boolean lost = taken.dropped() > 0 || !left.isEmpty();
        if (lost && !dropping) {
            log.atWarn()
                    .addKeyValue("stream", stream)
                    .addKeyValue("cause", cause)
                    .log("dropping log lines");
        }
        dropping = lost;
    }

    /** How many more bytes this stream may write. */
    private long room() throws IOException {
        String prefix = filePrefix();
        long shared = MAX_DIRECTORY_BYTES;
        long reserved = RESERVED_STREAM_BYTES;
        for (Path file : files(directory)) {
            long bytes = Math.max(MIN_FILE_BYTES, file.toFile().length());
            shared -= bytes;
            reserved -= file.toFile().getName().startsWith(prefix) ? bytes : 0;
        }
        return Math.max(shared, reserved);
    }

    private String filePrefix() {
        return "%08x-".formatted(stream.hashCode());
    }

    private long write(List<LogEvent> events) throws IOException {
        byte[] content = AcsJson.mapper().writeValueAsBytes(new Batch(region, groups, stream, offset, events));
        Path partial = Files.write(directory.resolve("partial"), content);
        // Sorts the files of a stream by offset.
        String name = filePrefix() + "%019d.json".formatted(offset);
        Files.move(partial, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        offset += events.size();
        return content.length;
    }

    /** The complete files, those of each stream in order. */
    static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .toList();
        }
    }
}
