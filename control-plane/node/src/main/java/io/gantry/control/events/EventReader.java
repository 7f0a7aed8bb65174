package io.gantry.control.events;

import io.gantry.control.events.Frame.Head;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads frames in order, one at a time, from wherever it was begun. What was removed meanwhile, or is damaged, is left
 * out; a frame tells where it goes on from.
 */
final class EventReader implements AutoCloseable {
    private final EventStore store;
    private @Nullable Segment current;
    private @Nullable FileChannel channel;
    private long at;

    private EventReader(EventStore store, @Nullable Segment first) {
        this.store = store;
        this.current = first;
    }

    /** From the frame on that tells of the command after {@code sequence}, or an earlier one. */
    static EventReader after(EventStore store, long sequence) {
        return new EventReader(store, latest(store, segment -> segment.first() <= sequence));
    }

    /** From a frame on that is not later than {@code millis}. */
    static EventReader since(EventStore store, long millis) {
        return new EventReader(store, latest(store, segment -> segment.firstMillis() <= millis));
    }

    /** The last one that is early enough, else the first; null as long as there is none. */
    private static @Nullable Segment latest(EventStore store, Predicate<Segment> early) {
        List<Segment> all = store.segments();
        Segment found = all.isEmpty() ? null : all.getFirst();
        for (Segment segment : all) {
            if (early.test(segment)) {
                found = segment;
            }
        }
        return found;
    }

    /**
     * The next frame that is wanted; null if there is none yet.
     *
     * @param wanted others are passed without being read
     */
    @Nullable Frame next(Predicate<Head> wanted) throws IOException {
        while (true) {
            // One look for both: a file that has a successor does not grow any more.
            List<Segment> all = store.segments();
            Segment segment = present(all);
            if (segment == null) {
                return null;
            }
            FileChannel open = opened(segment);
            Head head = open == null || at >= segment.length() ? null : Segment.head(open, at);
            if (open == null || head == null) {
                if (!advance(all, segment)) {
                    return null;
                }
                continue;
            }
            long begin = at;
            at += Head.BYTES + head.length();
            Frame frame = wanted.test(head) ? Segment.frame(open, begin, head) : null;
            if (frame != null) {
                return frame;
            }
        }
    }

    /** The file that is being read, as long as it is by now. */
    private @Nullable Segment present(List<Segment> all) {
        Segment known = current;
        if (known == null) {
            current = all.isEmpty() ? null : all.getFirst();
        } else {
            for (Segment each : all) {
                if (each.first() == known.first()) {
                    current = each;
                }
            }
        }
        return current;
    }

    /** Null if it was removed. */
    private @Nullable FileChannel opened(Segment segment) throws IOException {
        if (channel == null) {
            try {
                channel = FileChannel.open(segment.file(), StandardOpenOption.READ);
            } catch (NoSuchFileException removed) {
                return null;
            }
        }
        return channel;
    }

    private boolean advance(List<Segment> all, Segment done) throws IOException {
        for (Segment each : all) {
            if (each.first() > done.first()) {
                close();
                current = each;
                at = 0;
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }
}
