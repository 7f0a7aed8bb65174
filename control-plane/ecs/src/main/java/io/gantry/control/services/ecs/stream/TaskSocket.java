package io.gantry.control.services.ecs.stream;

import io.gantry.common.io.BulkInputStream;
import io.gantry.common.stream.Channel;
import io.gantry.common.stream.StreamControl;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a port of a task, over a stream of its worker. It has no back-pressure, so it suits only a protocol
 * whose client waits for each bounded reply.
 */
final class TaskSocket extends Socket {
    private static final long CHECK_MILLIS = 250;
    private static final Buffer END = Buffer.buffer();

    private final Peer worker;
    private final BooleanSupplier wanted;
    private final BlockingQueue<Buffer> received = new LinkedBlockingQueue<>();
    private final InputStream input = new Input();
    private volatile @Nullable String ended;

    private TaskSocket(Peer worker, BooleanSupplier wanted) {
        this.worker = worker;
        this.wanted = wanted;
    }

    static Socket over(Peer worker, BooleanSupplier wanted) {
        var socket = new TaskSocket(worker, wanted);
        worker.run(socket::listen);
        return socket;
    }

    private void listen() {
        WebSocket socket = worker.socket();
        String closed = "The connection to its worker has ended.";
        if (socket.isClosed()) {
            end(closed);
            return;
        }
        socket.binaryMessageHandler(message -> {
            if (message.length() > 1 && Channel.of(message.getByte(0)) == Channel.STDOUT) {
                received.add(message);
            }
        });
        socket.textMessageHandler(text ->
                end(StreamControl.decode(text) instanceof StreamControl.Failure(String message) ? message : closed));
        socket.exceptionHandler(_ -> end(closed));
        socket.endHandler(_ -> end(closed));
        socket.resume();
    }

    private synchronized void end(String cause) {
        if (ended == null) {
            ended = cause;
            received.add(END);
            worker.close(Splice.GOING_AWAY, "done");
        }
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public InputStream getInputStream() {
        return input;
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                for (int at = 0; at < length; at += Channel.LARGEST_PART_BYTES) {
                    Buffer message = Buffer.buffer(Channel.STDIN.message(
                            bytes, offset + at, Math.min(Channel.LARGEST_PART_BYTES, length - at)));
                    worker.write(socket -> socket.writeBinaryMessage(message), () -> {});
                }
            }
        };
    }

    @Override
    public void close() throws IOException {
        end("The connection was closed.");
        super.close();
    }

    private final class Input extends BulkInputStream {
        private Buffer current = END;
        private int position;

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (position == current.length()) {
                current = next();
                position = 1;
            }
            int count = Math.min(length, current.length() - position);
            current.getBytes(position, position + count, into, offset);
            position += count;
            return count;
        }

        private Buffer next() throws IOException {
            long left = getSoTimeout() == 0 ? Long.MAX_VALUE : getSoTimeout();
            for (; left > 0; left -= CHECK_MILLIS) {
                Buffer message = poll(Math.min(left, CHECK_MILLIS));
                if (message != null && message.length() > 0) {
                    return message;
                }
                if (message == null && !wanted.getAsBoolean()) {
                    end("Its task does not serve any more.");
                }
                if (ended != null && received.isEmpty()) {
                    throw new IOException(ended);
                }
            }
            throw new SocketTimeoutException("It did not answer in time.");
        }

        private @Nullable Buffer poll(long millis) throws IOException {
            try {
                return received.poll(millis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                throw new IOException("The node is stopping.", closing);
            }
        }
    }
}
