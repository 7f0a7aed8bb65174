package io.gantry.control.kernel.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** A handshake of a node with itself, in memory. */
public final class LocalHandshake {
    private static final int BUFFER_BYTES = 1 << 17;
    private static final int MAX_ROUNDS = 100;

    private LocalHandshake() {}

    /**
     * Validates the node's certificate and loads the code of TLS. On a busy machine, a process's
     * first handshake outlasts Raft's timeouts.
     */
    public static void run(NodeTls tls) throws SSLException {
        SSLEngine client = tls.peerEngine(true);
        SSLEngine server = tls.peerEngine(false);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        server.beginHandshake();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            boolean clientDone = step(client, toClient, toServer);
            if (step(server, toServer, toClient) && clientDone) {
                return;
            }
        }
        throw new SSLException("the node's TLS handshake with itself did not finish");
    }

    /** Returns whether the engine has finished. */
    private static boolean step(SSLEngine engine, ByteBuffer in, ByteBuffer out)
            throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                engine.unwrap(
                        in.flip(),
                        ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
                in.compact();
            }
        }
        return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
    }
}
