package io.gantry.control;

import io.gantry.common.io.Closer;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.startup.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running control-plane node. {@link NodeWiring} and {@link ApiWiring} create its parts. */
public final class ControlPlane implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ControlPlane.class);

    private static final int METRICS_FLUSH_SECONDS = 2;

    private final Closer closer;
    private final RaftNode raft;
    private final HttpServer http;

    private ControlPlane(Closer closer, RaftNode raft, HttpServer http) {
        this.closer = closer;
        this.raft = raft;
        this.http = http;
    }

    /**
     * Starts a node. It serves at once, and answers that there is no quorum until it has found one.
     *
     * @throws IOException that says what to do, if a port is taken or a directory unusable
     */
    public static ControlPlane start(ControlPlaneConfig config) throws IOException {
        var closer = new Closer();
        FreePorts.check(config);
        try {
            return wire(config, closer);
        } catch (IOException | RuntimeException failed) {
            closer.close();
            throw failed;
        }
    }

    private static ControlPlane wire(ControlPlaneConfig config, Closer closer) throws IOException {
        var node = new NodeWiring(config, closer);
        HttpServer http = new ApiWiring(node).listen();
        // First of all: until the listener closes, requests are served as by any follower.
        closer.on(node.raft.handover()::leave);
        // Before that, while the other nodes can still copy blobs from this one.
        closer.on(() -> node.context.metrics().flush().get(METRICS_FLUSH_SECONDS, TimeUnit.SECONDS));
        // Only now, as requests do without it.
        node.live.join();
        log.atInfo()
                .addKeyValue("node", config.node())
                .addKeyValue("url", config.publicUrl())
                .log("control-plane node serves");
        return new ControlPlane(closer, node.raft, http);
    }

    /** Completes with the cause if this node can no longer follow the log; then close it. */
    public CompletableFuture<Throwable> failure() {
        return raft.failure();
    }

    /** Completes with a sentence once this node was removed from the control plane; then close it. */
    public CompletableFuture<String> removed() {
        return raft.removed();
    }

    /** The port on which the API is served. */
    public int port() {
        return http.port();
    }

    /** Stops serving, lets the agents go elsewhere and leaves the group cleanly. */
    @Override
    public void close() {
        long begun = System.nanoTime();
        closer.close();
        log.atInfo()
                .addKeyValue(
                        "millis", Duration.ofNanos(System.nanoTime() - begun).toMillis())
                .log("control-plane node stopped");
    }
}
