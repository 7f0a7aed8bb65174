package io.gantry.worker.endpoints;

import io.gantry.common.time.Timers;
import io.gantry.worker.endpoints.http.HttpFront;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the link-local address among the workers of a machine: one binds it and forwards unknown ids to the others.
 * When that worker exits, another takes over.
 */
final class SharedAddress implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedAddress.class);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
    private static final int READ_TIMEOUT_MILLIS = 3_000;

    /** Longer than any worker's identity. */
    private static final int MAX_IDENTITY_BYTES = 1_000;

    private static final int MAX_MISSES = 5;

    /** What all workers' identities begin with. */
    static final String IDENTITY = "gantry ";

    private final String address;
    private final URI identityUri;
    private final Machine machine;
    private final HttpFront front;
    private final String identity;
    private final Timers timers;
    private volatile @Nullable HttpServer server;
    private int misses;
    private String loggedReason = "";
    private volatile boolean available;
    private volatile boolean closed;

    /**
     * An address that is not claimed yet.
     *
     * @param port at which containers ask
     * @param identity what {@code front} tells of itself
     * @param timers for tasks that may block
     */
    SharedAddress(String address, int port, Machine machine, HttpFront front, String identity, Timers timers) {
        this.address = address;
        identityUri = URI.create("http://" + address + ':' + port + HttpFront.IDENTITY_PATH);
        this.machine = machine;
        this.front = front;
        this.identity = identity;
        this.timers = timers;
    }

    /** Whether containers are answered there, by us or by another worker that asks us. */
    boolean available() {
        return available;
    }

    /** Tries once, blocking, and goes on trying from time to time. */
    void begin() {
        step();
    }

    private void step() {
        if (closed) {
            return;
        }
        Machine.Preparation prepared = machine.prepare();
        if (prepared.obstacle() != null) {
            release();
            setAvailable(false, prepared.obstacle());
        } else {
            claim(prepared.port());
            checkHolder();
        }
        timers.after(RETRY, this::step);
    }

    private void claim(int port) {
        if (server != null) {
            return;
        }
        try {
            server = front.listen(address, port);
        } catch (IOException taken) {
            log.atDebug().setCause(taken).log("somebody else has the address");
        }
        if (closed) {
            release();
        }
    }

    /** Packets may be sent elsewhere although we listen, so only an answer counts. */
    private void checkHolder() {
        String answer;
        try {
            answer = probe();
        } catch (SocketTimeoutException slow) {
            // The kernel has accepted the connection, so the holder is only busy.
            if (available) {
                return;
            }
            answer = server == null ? null : identity;
        }
        if (answer == null) {
            misses++;
            if (!available || misses >= MAX_MISSES) {
                setAvailable(false, "nobody answers there");
            }
            return;
        }
        misses = 0;
        if (answer.equals(identity)) {
            setAvailable(true, "held by this worker");
        } else if (answer.startsWith(IDENTITY)) {
            setAvailable(true, "held by another worker, which asks this one");
        } else {
            release();
            setAvailable(false, "another program answers there, such as Amazon's agent");
        }
    }

    /**
     * What is answered there; null for nothing. Asked all the time, so without the client that else is used: it takes 5
     * MiB of memory.
     *
     * @throws SocketTimeoutException if the connection is accepted and the answer is late
     */
    private @Nullable String probe() throws SocketTimeoutException {
        HttpURLConnection connection = null;
        boolean connected = false;
        try {
            connection = (HttpURLConnection) identityUri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
            connection.setReadTimeout(READ_TIMEOUT_MILLIS);
            connection.connect();
            connected = true;
            boolean refused = connection.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
            try (InputStream answer = refused ? connection.getErrorStream() : connection.getInputStream()) {
                return answer == null ? "" : new String(answer.readNBytes(MAX_IDENTITY_BYTES), StandardCharsets.UTF_8);
            }
        } catch (IOException nobody) {
            if (connected && nobody instanceof SocketTimeoutException late) {
                throw late;
            }
            return null;
        } finally {
            if (connection != null) {
                connection.disconnect();
            }
        }
    }

    private void setAvailable(boolean now, String why) {
        available = now;
        if (!why.equals(loggedReason)) {
            loggedReason = why;
            (now ? log.atInfo() : log.atWarn())
                    .addKeyValue("address", address)
                    .addKeyValue("why", why)
                    .log(
                            now
                                    ? "task endpoints are served at their usual address"
                                    : "task endpoints are not served at their usual address");
        }
    }

    private void release() {
        HttpServer held = server;
        server = null;
        if (held != null) {
            held.close();
        }
    }

    @Override
    public void close() {
        closed = true;
        available = false;
        release();
    }
}
