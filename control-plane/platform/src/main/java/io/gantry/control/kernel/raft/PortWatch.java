package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.raft.transport.PeerAddresses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds an idle connection to a node's Raft port, to notice at once when its process ends. The node sends nothing, and
 * closes such a connection after a few seconds.
 */
final class PortWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PortWatch.class);

    private final String address;
    private final Duration tick;
    private @Nullable Socket socket;

    PortWatch(String address, Duration tick) {
        this.address = address;
        this.tick = tick;
    }

    /** True as soon as the port refuses a connection; otherwise false, after about one tick. */
    boolean awaitClosed() {
        // The second attempt follows a connection that has ended.
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                var _ = connected().getInputStream().read();
            } catch (ConnectException refused) {
                return true;
            } catch (SocketTimeoutException idle) {
                return false;
            } catch (IOException broken) {
                log.atDebug().setCause(broken).log("the connection to the leader has ended");
            }
            close();
        }
        // A proxy may accept connections and close them at once.
        LockSupport.parkNanos(tick.toNanos());
        return false;
    }

    private Socket connected() throws IOException {
        if (socket == null) {
            var resolved = PeerAddresses.SYSTEM.resolve(address, tick);
            var fresh = new Socket();
            fresh.setSoTimeout((int) tick.toMillis());
            // A socket that fails to connect closes itself.
            fresh.connect(resolved, 2 * (int) tick.toMillis());
            socket = fresh;
        }
        return socket;
    }

    @Override
    public void close() {
        try (Socket _ = socket) {
            socket = null;
        } catch (IOException failed) {
            log.atDebug().setCause(failed).log("the connection to the leader did not close");
        }
    }
}
