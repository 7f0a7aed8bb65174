package io.gantry.control.events;

import io.gantry.common.check.Check;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * All events of a run of commands, or the news that they had none. It lies in a file as a whole or not at all, so what
 * is missing shows where one does not begin with the end of the one before.
 */
@SuppressWarnings("ArrayRecordComponent") // compared by nobody, and too large to copy
record Frame(Head head, byte[] packed) {

    /** Of an event stream before anything was written into it. */
    private static final int MAGIC = 0x47455631;

    /** More than any command can tell. */
    private static final int LARGEST = 256 << 20;

    /**
     * What can be known without unpacking.
     *
     * @param from number of the last command before the run
     * @param to number of the last command of the run
     * @param millis time of that command
     * @param length of the packed events in bytes
     */
    record Head(long from, long to, long millis, int events, int length, int checksum) {
        static final int BYTES = 40;

        /** Null if none begins here. */
        static @Nullable Head read(ByteBuffer in) {
            if (in.remaining() < BYTES || in.getInt() != MAGIC) {
                return null;
            }
            int checksum = in.getInt();
            var head = new Head(in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt(), checksum);
            boolean sound = head.length >= 0 && head.length <= LARGEST && head.from < head.to;
            return sound ? head : null;
        }

        private ByteBuffer checked() {
            return ByteBuffer.allocate(BYTES - 8)
                    .putLong(from)
                    .putLong(to)
                    .putLong(millis)
                    .putInt(events)
                    .putInt(length)
                    .flip();
        }
    }

    static Frame of(long from, long to, long millis, int events, byte[] packed) {
        var head = new Head(from, to, millis, events, packed.length, 0);
        int sum = checksum(head, packed);
        return new Frame(new Head(from, to, millis, events, packed.length, sum), packed);
    }

    private static int checksum(Head head, byte[] packed) {
        var sum = new CRC32C();
        sum.update(head.checked());
        sum.update(packed);
        return (int) sum.getValue();
    }

    /** Whether it is as it was written. */
    boolean isSound() {
        return packed.length == head.length() && checksum(head, packed) == head.checksum();
    }

    long from() {
        return head.from();
    }

    long to() {
        return head.to();
    }

    int bytes() {
        return Head.BYTES + packed.length;
    }

    ByteBuffer written() {
        return ByteBuffer.allocate(bytes())
                .putInt(MAGIC)
                .putInt(head.checksum())
                .put(head.checked())
                .put(packed)
                .flip();
    }

    /**
     * The next one of a stream; null at its end.
     *
     * @throws IOException also if there is something else
     */
    static @Nullable Frame read(InputStream in) throws IOException {
        byte[] first = in.readNBytes(Head.BYTES);
        if (first.length == 0) {
            return null;
        }
        Head head = Head.read(ByteBuffer.wrap(first));
        if (head != null) {
            var frame = new Frame(head, in.readNBytes(head.length()));
            if (frame.isSound()) {
                return frame;
            }
        }
        throw new IOException("damaged events");
    }

    List<Recorded> events() throws IOException {
        var events = new ArrayList<Recorded>(head.events());
        try (var in = new DataInputStream(new InflaterInputStream(new ByteArrayInputStream(packed)))) {
            for (int i = 0; i < head.events(); i++) {
                events.add(Recorded.readFrom(in));
            }
        }
        return events;
    }

    /** What it tells of the commands after {@code after} up to {@code until}; not nothing. */
    Frame within(long after, long until) throws IOException {
        if (from() >= after && to() <= until) {
            return this;
        }
        Check.that(to() > after && from() < until, head);
        var part = new FrameMaker(Math.max(from(), after));
        for (Recorded event : events()) {
            if (event.id().sequence() > after && event.id().sequence() <= until) {
                part.add(event);
            }
        }
        part.cover(Math.min(to(), until), head.millis());
        return part.finish();
    }
}
