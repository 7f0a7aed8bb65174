package io.gantry.common.doctor;

import static java.util.Objects.requireNonNull;

/**
 * Traffic that tests one path. The sender knows the result of a TCP probe, and the receiver that of any other.
 *
 * @param from the sender's address; for {@link Kind#CREDENTIALS}, a network mode
 * @param port 0 for VRRP
 */
public record Probe(Kind kind, String from, String to, int port) {
    /** Not VRRP's standard group, where other routers of the LAN may use the same ids. */
    public static final String VRRP_GROUP = "224.0.0.178";

    public Probe {
        requireNonNull(kind, "kind");
        requireNonNull(from, "from");
        requireNonNull(to, "to");
    }

    /** What listens at the destination. */
    public enum Kind {
        API,
        RAFT,
        HAZELCAST,
        LISTENER,
        CREDENTIALS,
        VXLAN,
        WIREGUARD,
        VRRP;

        public boolean usesTcp() {
            return this != VXLAN && this != WIREGUARD && this != VRRP;
        }
    }
}
