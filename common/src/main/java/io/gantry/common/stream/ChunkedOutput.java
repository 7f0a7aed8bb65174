package io.gantry.common.stream;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Collects what is written into the messages of a stream. */
public final class ChunkedOutput extends OutputStream {
    /** Sends one message, and blocks while the receiver is slower. */
    public interface Sender {
        void send(byte[] bytes, int offset, int length) throws IOException;
    }

    private final Sender sender;

    private ChunkedOutput(Sender sender) {
        this.sender = sender;
    }

    public static DataOutputStream to(Sender sender) {
        return new DataOutputStream(new BufferedOutputStream(new ChunkedOutput(sender), Channel.LARGEST_PART_BYTES));
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int at = 0; at < length; at += Channel.LARGEST_PART_BYTES) {
            sender.send(bytes, offset + at, Math.min(Channel.LARGEST_PART_BYTES, length - at));
        }
    }
}
