package io.gantry.worker.balancer;

import io.gantry.worker.balancer.core.Preamble;
import io.gantry.worker.balancer.core.SharedRoutes;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import io.vertx.core.Vertx;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections on the addresses of the machine, reads which server each is for, and hands it to that balancer.
 * It answers ACME's HTTP challenges itself. A connection costs nothing more once it is handed over.
 */
public final class SharedPortServer {
    public static final int CHALLENGE_PORT = 80;

    private static final String CHALLENGE_PATH = "/.well-known/acme-challenge/";
    private static final Duration MAX_PREAMBLE_TIME = Duration.ofSeconds(30);

    /**
     * Connections that have not named their server. A further one closes the oldest, so that idle ones shut nobody out.
     */
    private static final int MAX_PENDING = 1_024;

    /** How long a TCP listener on port 80 waits for a request that may be a challenge, while there is one. */
    private static final Duration MAX_CHALLENGE_TIME = Duration.ofMillis(500);

    private static final int BACKLOG = 4_096;
    private static final Duration ERROR_PAUSE = Duration.ofMillis(100);

    /** A fatal TLS alert, unrecognized_name. */
    private static final byte[] UNKNOWN_NAME = {21, 3, 3, 0, 2, 2, 112};

    /** A socket for a listener's port; it may be bound to another port. */
    public record Endpoint(String address, int port, int listenerPort) {}

    /** The listener of a balancer node. */
    public record Listener(String nodeId, int port) {}

    /**
     * Where connections go.
     *
     * @param keys the {@link BalancerServer.BoundPort#port} of each listener on the side {@code SHARED}
     * @param challenges the responses by token
     */
    public record Routing(SharedRoutes routes, Map<Listener, Integer> keys, Map<String, String> challenges) {}

    private final Map<Integer, HandoverChannel> channels = new ConcurrentHashMap<>();
    private final Map<Endpoint, ServerSocketChannel> sockets = new HashMap<>();
    private final SequencedSet<SocketChannel> pending = new LinkedHashSet<>();
    private final Function<ChannelFactory<ServerChannel>, Vertx> createVertx;
    private @Nullable Vertx vertx;
    private volatile Routing routing = new Routing(new SharedRoutes(Map.of()), Map.of(), Map.of());

    /** Takes a function that creates a Vert.x whose servers have the given channels; it is called at the first use. */
    public SharedPortServer(Function<ChannelFactory<ServerChannel>, Vertx> createVertx) {
        this.createVertx = createVertx;
    }

    /** Its servers get their connections from here. */
    synchronized Vertx vertx() {
        if (vertx == null) {
            vertx = createVertx.apply(() -> new HandoverChannel(channels));
        }
        return vertx;
    }

    SharedRoutes routes() {
        return routing.routes();
    }

    public void route(Routing changed) {
        routing = changed;
    }

    /**
     * Listens on exactly these endpoints; open connections stay. Called on one thread.
     *
     * @return why some could not be bound
     */
    public Map<Endpoint, IOException> listen(Set<Endpoint> endpoints) {
        sockets.forEach((endpoint, socket) -> {
            if (!endpoints.contains(endpoint)) {
                close(socket);
            }
        });
        sockets.keySet().retainAll(endpoints);
        var failures = new HashMap<Endpoint, IOException>();
        for (Endpoint endpoint : endpoints) {
            try {
                if (!sockets.containsKey(endpoint)) {
                    sockets.put(endpoint, bind(endpoint));
                }
            } catch (IOException failure) {
                failures.put(endpoint, failure);
            }
        }
        return failures;
    }

    private ServerSocketChannel bind(Endpoint endpoint) throws IOException {
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            // The process that replaces this one binds the same port.
            socket.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            socket.bind(new InetSocketAddress(InetAddress.ofLiteral(endpoint.address()), endpoint.port()), BACKLOG);
        } catch (IOException | IllegalArgumentException failure) {
            socket.close();
            throw failure instanceof IOException io ? io : new IOException("this machine has no IPv6", failure);
        }
        Thread.startVirtualThread(() -> acceptAll(socket, endpoint.listenerPort()));
        return socket;
    }

    private void acceptAll(ServerSocketChannel socket, int port) {
        while (socket.isOpen()) {
            try {
                SocketChannel client = socket.accept();
                Thread.startVirtualThread(() -> dispatch(client, port));
            } catch (IOException failure) {
                Sockets.logFailure(failure);
                LockSupport.parkNanos(ERROR_PAUSE.toNanos());
            }
        }
    }

    private void dispatch(SocketChannel client, int port) {
        try {
            boolean plain = routing.routes().isPlain(port);
            var input = new RecordingInput(client.socket(), plain ? MAX_CHALLENGE_TIME : MAX_PREAMBLE_TIME);
            Preamble preamble = plain ? null : read(client, input);
            Preamble request =
                    plain && port == CHALLENGE_PORT && !routing.challenges().isEmpty()
                            ? readIfAny(client, input)
                            : preamble;
            Routing current = routing;
            String challenge = request != null
                            && port == CHALLENGE_PORT
                            && request.target().startsWith(CHALLENGE_PATH)
                    ? current.challenges().get(request.target().substring(CHALLENGE_PATH.length()))
                    : null;
            String id = current.routes()
                    .select(
                            port,
                            preamble == null ? "" : preamble.name(),
                            client.socket().getLocalAddress() instanceof Inet6Address);
            Integer key = id == null ? null : current.keys().get(new Listener(id, port));
            HandoverChannel channel = key == null ? null : channels.get(key);
            if (challenge != null) {
                respond(client, response("200 OK", challenge));
            } else if (channel != null) {
                channel.accept(client, input.recorded());
            } else if (preamble == null) {
                close(client);
            } else if (preamble.tls()) {
                respond(client, UNKNOWN_NAME);
            } else {
                respond(
                        client,
                        id == null
                                ? response("421 Misdirected Request", "No load balancer has this name.\n")
                                : response("503 Service Unavailable", ""));
            }
        } catch (IOException | RuntimeException failure) {
            Sockets.logFailure(failure);
            close(client);
        }
    }

    private Preamble read(SocketChannel client, RecordingInput input) throws IOException {
        try (var _ = track(client)) {
            return Preamble.read(input);
        }
    }

    private @Nullable Preamble readIfAny(SocketChannel client, RecordingInput input) {
        try {
            return read(client, input);
        } catch (IOException otherProtocol) {
            return null;
        }
    }

    /** Counts a connection as pending until the result is closed. */
    private Closeable track(SocketChannel client) {
        SocketChannel oldest;
        synchronized (pending) {
            pending.add(client);
            oldest = pending.size() > MAX_PENDING ? pending.removeFirst() : null;
        }
        if (oldest != null) {
            close(oldest);
        }
        return () -> {
            synchronized (pending) {
                pending.remove(client);
            }
        };
    }

    private static byte[] response(String status, String body) {
        return "HTTP/1.1 %s\r\nContent-Type: text/plain\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
                .formatted(status, body.length(), body)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Reads the rest of the request, because closing with unread input would be a reset. */
    private void respond(SocketChannel client, byte[] response) throws IOException {
        try (client;
                var _ = track(client)) {
            client.write(ByteBuffer.wrap(response));
            client.shutdownOutput();
            new RecordingInput(client.socket(), Duration.ofSeconds(2)).transferTo(OutputStream.nullOutputStream());
        }
    }

    static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException failure) {
            Sockets.logFailure(failure);
        }
    }
}
