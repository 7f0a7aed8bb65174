package io.gantry.common.traffic;

import io.gantry.common.traffic.BalancerConfig.Protocol;

/** A listener's port on the {@link BalancerAddress}es of workers. */
public record SharedPort(int number, Protocol protocol) {
    /** Whether a connection begins with a server name or a {@code Host}, so that balancers can share the port. */
    public boolean carriesNames() {
        return protocol == Protocol.HTTP || protocol == Protocol.HTTPS || protocol == Protocol.TLS;
    }

    public boolean usesTcp() {
        return protocol != Protocol.UDP;
    }

    public boolean usesUdp() {
        return protocol == Protocol.UDP || protocol == Protocol.TCP_UDP;
    }

    public boolean conflictsWith(SharedPort other) {
        return number == other.number
                && ((usesUdp() && other.usesUdp())
                        || (usesTcp() && other.usesTcp() && !(carriesNames() && other.carriesNames())));
    }
}
