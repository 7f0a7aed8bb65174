package io.gantry.control.events;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/** Gathers events for a {@link Frame}. */
final class FrameMaker {
    private final long from;
    private final ByteArrayOutputStream plain = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(plain);
    private int events;
    private long to;
    private long millis;

    /** Of what comes after a command. */
    FrameMaker(long from) {
        this.from = from;
        this.to = from;
    }

    void add(Recorded event) {
        try {
            event.writeTo(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException("memory cannot fail", impossible);
        }
        events++;
    }

    /** All events up to that command have been added. */
    void cover(long sequence, long atMillis) {
        to = sequence;
        millis = atMillis;
    }

    long to() {
        return to;
    }

    boolean hasNews() {
        return to > from;
    }

    int events() {
        return events;
    }

    int bytes() {
        return plain.size();
    }

    Frame finish() {
        var deflater = new Deflater(Deflater.BEST_SPEED);
        var packed = new ByteArrayOutputStream(plain.size() / 4 + 64);
        try (var zip = new DeflaterOutputStream(packed, deflater, 8_192)) {
            plain.writeTo(zip);
        } catch (IOException impossible) {
            throw new UncheckedIOException("memory cannot fail", impossible);
        } finally {
            deflater.end();
        }
        return Frame.of(from, to, millis, events, packed.toByteArray());
    }
}
