package io.gantry.control.admin;

import io.gantry.control.kernel.raft.Membership;
import io.gantry.control.kernel.raft.RaftConfig;
import java.util.List;

/**
 * A node of the control plane: API, Raft and live store listen on three ports in a row.
 *
 * @param basePort the API's
 */
public record Peer(String id, String host, int basePort) {
    public static final int DEFAULT_BASE_PORT = 8700;

    public static Peer of(RaftConfig.Peer peer) {
        return new Peer(peer.id(), peer.host(), peer.port() - 1);
    }

    public static List<Peer> allOf(Membership membership) {
        return membership.peers().stream().map(Peer::of).toList();
    }

    /** Reads {@code id=host} or {@code id=host:basePort}. */
    public static Peer parse(String text) {
        int equals = text.indexOf('=');
        if (equals <= 0 || equals == text.length() - 1) {
            throw new IllegalArgumentException("expected id=host or id=host:port, not '" + text + "'");
        }
        String address = text.substring(equals + 1).strip();
        if (!address.matches("[^\\s=;/]+")) {
            throw new IllegalArgumentException("expected host or host:port without http://, and commas between nodes");
        }
        int colon = address.lastIndexOf(':');
        return new Peer(
                text.substring(0, equals).strip(),
                colon < 0 ? address : address.substring(0, colon),
                colon < 0 ? DEFAULT_BASE_PORT : port(address.substring(colon + 1)));
    }

    /** The host and port of the API. */
    public String address() {
        return host + ':' + basePort;
    }

    public String url() {
        return "http://" + address();
    }

    public RaftConfig.Peer raft() {
        return new RaftConfig.Peer(id, host, raftPort());
    }

    private static int port(String text) {
        try {
            int port = Integer.parseInt(text);
            if (port > 0 && port + 2 <= 65_535) {
                return port;
            }
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException("'" + text + "' is not a port", notANumber);
        }
        throw new IllegalArgumentException("port " + text + " is out of range");
    }

    /** Where the replicated log listens. */
    public int raftPort() {
        return basePort + 1;
    }

    public int livePort() {
        return basePort + 2;
    }
}
