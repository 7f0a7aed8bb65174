package io.gantry.worker.runtime;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A {@link StreamPeer} whose input, reading pace and disconnection the test controls. */
public final class FakeStreamPeer implements StreamPeer {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    private final ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    private final PipedInputStream input;
    private final PipedOutputStream keys;
    private final List<Runnable> onLeft = new ArrayList<>();
    private @Nullable ResizeListener resized;
    private boolean reading = true;
    private boolean waited;
    private boolean left;

    public FakeStreamPeer() {
        try {
            input = new PipedInputStream(1 << 20);
            keys = new PipedOutputStream(input);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public synchronized void write(Output output, byte[] bytes, int length) throws IOException {
        try {
            while (!reading && !left) {
                waited = true;
                notifyAll();
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
        if (left) {
            throw new IOException("left");
        }
        (output == Output.STDERR ? stderr : stdout).write(bytes, 0, length);
        notifyAll();
    }

    @Override
    public InputStream input() {
        return input;
    }

    @Override
    public synchronized void onResize(ResizeListener listener) {
        resized = listener;
        notifyAll();
    }

    @Override
    public synchronized void onLeft(Runnable task) {
        if (left) {
            Thread.startVirtualThread(task);
        } else {
            onLeft.add(task);
        }
    }

    @Override
    public synchronized boolean hasLeft() {
        return left;
    }

    public void type(String text) throws IOException {
        keys.write(text.getBytes(StandardCharsets.UTF_8));
        keys.flush();
    }

    public void closeInput() throws IOException {
        keys.close();
    }

    public synchronized void stopReading() {
        reading = false;
    }

    public synchronized void resumeReading() {
        reading = true;
        notifyAll();
    }

    public void leave() throws IOException {
        synchronized (this) {
            left = true;
            notifyAll();
            onLeft.forEach(Thread::startVirtualThread);
        }
        keys.close();
    }

    public void resize(int columns, int rows) throws InterruptedException {
        ResizeListener listener;
        synchronized (this) {
            while (resized == null) {
                wait();
            }
            listener = resized;
        }
        listener.accept(columns, rows);
    }

    public synchronized String stdout() {
        return stdout.toString(StandardCharsets.UTF_8);
    }

    public synchronized String stderr() {
        return stderr.toString(StandardCharsets.UTF_8);
    }

    /** Waits until the output so far satisfies the condition. */
    public synchronized void awaitStdout(Predicate<String> wanted) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT_NANOS;
        while (!wanted.test(stdout())) {
            long rest = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (rest <= 0) {
                throw new AssertionError("still only: " + stdout() + stderr());
            }
            wait(rest);
        }
    }

    /** Waits until a writer is blocked because this peer does not read. */
    public synchronized void awaitWaiting() throws InterruptedException {
        while (!waited) {
            wait(TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NANOS));
        }
    }
}
