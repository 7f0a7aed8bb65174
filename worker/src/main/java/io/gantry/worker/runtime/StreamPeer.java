package io.gantry.worker.runtime;

import java.io.IOException;
import java.io.InputStream;

/** The remote end of a stream, which reads its output and sends its input. */
public interface StreamPeer {

    /** Where a part of the output belongs. */
    enum Output {
        STDOUT,
        STDERR
    }

    /**
     * Passes output on; blocks while the other end is slower.
     *
     * @throws IOException if the other end has left
     */
    void write(Output output, byte[] bytes, int length) throws IOException;

    /** The peer's input. Ends when the peer closes it or disconnects. */
    InputStream input();

    /** Calls {@code resized} now and whenever the terminal has another size. */
    void onResize(ResizeListener resized);

    /** Calls {@code left} once when the other end leaves; at once if it has. */
    void onLeft(Runnable left);

    boolean hasLeft();

    /** Receives a terminal's size. */
    interface ResizeListener {
        void accept(int columns, int rows);
    }
}
