package io.gantry.control.events;

import io.gantry.common.time.Clock;
import io.gantry.control.events.Frame.Head;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Events on the disk, in files of some megabytes that are removed when they are too old or too many. One thread adds;
 * anybody may read meanwhile, without holding up anyone. The machine decides when bytes reach the disk: what a power
 * failure takes is fetched from other nodes.
 */
final class EventStore implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EventStore.class);
    private static final long SEGMENT_BYTES = 8 << 20;

    /** So many files at least are there when the oldest has to go. */
    private static final int PARTS = 8;

    private final Path directory;
    private final Limits limits;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition grown = lock.newCondition();
    private volatile List<Segment> segments;
    private volatile long through;
    private volatile boolean closed;
    private @Nullable FileChannel out;

    /** What is kept. */
    record Limits(Duration retention, long bytes) {}

    private EventStore(Path directory, Limits limits, Clock clock) throws IOException {
        this.directory = directory;
        this.limits = limits;
        this.clock = clock;
        this.segments = List.copyOf(found());
    }

    /**
     * Goes on with what is in a directory. What a crash has left half written is cut off.
     *
     * @throws IOException if the directory cannot be read or written
     */
    static EventStore open(Path directory, Limits limits, Clock clock) throws IOException {
        Files.createDirectories(directory);
        return new EventStore(directory, limits, clock);
    }

    private List<Segment> found() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            files = all.filter(each -> name(each).endsWith(Segment.SUFFIX))
                    .sorted()
                    .toList();
        }
        var found = new ArrayList<Segment>();
        for (Path file : files.reversed()) {
            // All but the latest files were forced to the disk when they were complete.
            Segment segment = through == 0 ? mended(file) : whole(file);
            if (segment == null) {
                Files.delete(file);
            } else {
                found.add(segment);
            }
        }
        return found.reversed();
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static @Nullable Segment whole(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            Head head = Segment.head(channel, 0);
            return head == null ? null : new Segment(file, head.from(), head.millis(), channel.size());
        }
    }

    /** Without what follows its last sound frame; null if nothing is left. */
    private @Nullable Segment mended(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long at = 0;
            Head first = null;
            Head head = Segment.head(channel, 0);
            while (head != null && Segment.frame(channel, at, head) != null) {
                first = first == null ? head : first;
                through = head.to();
                at += Head.BYTES + head.length();
                head = Segment.head(channel, at);
            }
            channel.truncate(at);
            return first == null ? null : new Segment(file, first.from(), first.millis(), at);
        }
    }

    /** Number of the last command whose events are here. */
    long through() {
        return through;
    }

    List<Segment> segments() {
        return segments;
    }

    /** Adds a frame, which must be later than all others. */
    void append(Frame frame) throws IOException {
        List<Segment> kept = new ArrayList<>(segments);
        FileChannel channel = out;
        if (channel == null || isFull(kept.getLast())) {
            channel = begin(frame, kept);
        }
        Segment last = kept.removeLast();
        try {
            write(channel, frame.written());
        } catch (IOException failed) {
            // The next frame begins another file; nobody reads what was written of this one.
            out = null;
            channel.close();
            throw failed;
        }
        kept.add(last.longer(frame.bytes()));
        publish(kept, frame.to());
    }

    private boolean isFull(Segment segment) {
        return segment.length() >= Math.min(SEGMENT_BYTES, limits.bytes() / PARTS)
                || segment.firstMillis() + limits.retention().toMillis() / PARTS < clock.nowMillis();
    }

    private FileChannel begin(Frame frame, List<Segment> kept) throws IOException {
        FileChannel complete = out;
        if (complete != null) {
            out = null;
            complete.force(true);
            complete.close();
        }
        removeOld(kept, frame.head().millis());
        Path file = Segment.file(directory, frame.from());
        var channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        kept.removeIf(each -> each.file().equals(file));
        kept.add(new Segment(file, frame.from(), frame.head().millis(), 0));
        out = channel;
        return channel;
    }

    private static void write(FileChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** The log's time counts too, because a node that starts has not compared its clock with the others. */
    private void removeOld(List<Segment> kept, long logMillis) throws IOException {
        long oldest =
                Math.min(clock.nowMillis(), logMillis) - limits.retention().toMillis();
        long bytes = kept.stream().mapToLong(Segment::length).sum();
        long most = limits.bytes() - limits.bytes() / PARTS;
        // A file is as old as the beginning of the next one.
        while (kept.size() > 1 && (bytes > most || kept.get(1).firstMillis() < oldest)) {
            Segment first = kept.removeFirst();
            bytes -= first.length();
            Files.deleteIfExists(first.file());
            log.atDebug().addKeyValue("file", first.file()).log("old events removed");
        }
    }

    private void publish(List<Segment> next, long covered) {
        lock.lock();
        try {
            segments = List.copyOf(next);
            through = covered;
            grown.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until events of commands after {@code sequence} may be there, or the time is over.
     *
     * @return whether it is worth looking
     */
    boolean await(long sequence, Duration limit) throws InterruptedException {
        long left = limit.toNanos();
        lock.lockInterruptibly();
        try {
            while (through <= sequence && !closed && left > 0) {
                left = grown.awaitNanos(left);
            }
            return through > sequence;
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Nothing is added any more, and nobody waits. */
    void seal() {
        lock.lock();
        try {
            closed = true;
            grown.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() throws IOException {
        seal();
        FileChannel channel = out;
        if (channel != null) {
            channel.force(true);
            channel.close();
        }
    }
}
