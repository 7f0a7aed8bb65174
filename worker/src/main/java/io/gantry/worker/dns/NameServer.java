package io.gantry.worker.dns;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channel;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves zones over UDP and TCP, with a virtual thread for each datagram and connection. */
public final class NameServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NameServer.class);
    private static final int MAX_QUERY_BYTES = 4_096;
    private static final int MAX_PENDING_DATAGRAMS = 1_024;
    private static final int MAX_CONNECTIONS = 256;
    private static final Duration ERROR_PAUSE = Duration.ofSeconds(1);

    /** For receiving one query and sending its response. */
    private static final long EXCHANGE_TIMEOUT_SECONDS = 10;

    private interface Step {
        void run() throws IOException;
    }

    private final DatagramChannel udp;
    private final ServerSocketChannel tcp;
    private final Semaphore datagrams = new Semaphore(MAX_PENDING_DATAGRAMS);
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
    private final ByteBuffer received = ByteBuffer.allocate(MAX_QUERY_BYTES);
    private volatile Zones zones = Zones.authoritative(List.of());

    /** Binds the sockets in the calling thread's network namespace, and starts no thread. */
    public NameServer(InetSocketAddress address) throws IOException {
        tcp = ServerSocketChannel.open();
        udp = DatagramChannel.open();
        try {
            tcp.bind(address, MAX_CONNECTIONS);
            udp.bind(address);
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    public void start() {
        repeat(udp, this::receive);
        repeat(tcp, this::accept);
    }

    public Zones zones() {
        return zones;
    }

    /** Replaces the zones for the following queries. */
    public void serve(Zones changed) {
        zones = changed;
    }

    private static void repeat(Channel channel, Step step) {
        Thread.startVirtualThread(() -> {
            while (channel.isOpen()) {
                try {
                    step.run();
                } catch (IOException failure) {
                    if (channel.isOpen()) {
                        log.atWarn().addKeyValue("error", failure.toString()).log("DNS socket failed, retrying");
                        LockSupport.parkNanos(ERROR_PAUSE.toNanos());
                    }
                }
            }
        });
    }

    private void receive() throws IOException {
        SocketAddress client = udp.receive(received.clear());
        byte[] query = Arrays.copyOf(received.array(), received.position());
        startWithin(datagrams, () -> {
            byte[] response = Responses.to(query, false, zones, ThreadLocalRandom.current());
            if (response.length > 0) {
                udp.send(ByteBuffer.wrap(response), client);
            }
        });
    }

    private void accept() throws IOException {
        Socket client = tcp.accept().socket();
        if (!startWithin(connections, () -> serveConnection(client))) {
            client.close();
        }
    }

    private void serveConnection(Socket client) throws IOException {
        try (client) {
            var input = new DataInputStream(client.getInputStream());
            while (tcp.isOpen()) {
                var done = new CompletableFuture<Boolean>();
                var _ = done.orTimeout(EXCHANGE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(_ -> close(client));
                try {
                    exchange(input, client.getOutputStream());
                } finally {
                    done.complete(true);
                }
            }
        }
    }

    private void exchange(DataInputStream input, OutputStream output) throws IOException {
        int length = input.readUnsignedShort();
        byte[] response = length > MAX_QUERY_BYTES
                ? new byte[0]
                : Responses.to(input.readNBytes(length), true, zones, ThreadLocalRandom.current());
        if (response.length == 0) {
            throw new IOException("not a query");
        }
        output.write(ByteBuffer.allocate(2 + response.length)
                .putShort((short) response.length)
                .put(response)
                .array());
    }

    /** Returns false, without running the step, if the limit is reached. */
    private static boolean startWithin(Semaphore limit, Step step) {
        if (!limit.tryAcquire()) {
            return false;
        }
        Thread.startVirtualThread(() -> {
            try {
                step.run();
            } catch (IOException ended) {
                log.atDebug().addKeyValue("reason", ended.toString()).log("DNS exchange ended");
            } finally {
                limit.release();
            }
        });
        return true;
    }

    private static boolean close(Closeable socket) {
        try {
            socket.close();
            return true;
        } catch (IOException failure) {
            return false;
        }
    }

    @Override
    public void close() {
        zones.checks().reconcile(List.of());
        close(udp);
        close(tcp);
    }
}
