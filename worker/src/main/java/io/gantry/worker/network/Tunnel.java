package io.gantry.worker.network;

import io.gantry.common.model.IpRange;

/** The VXLAN endpoint of a worker. */
record Tunnel(String address, int port) {
    Tunnel {
        IpRange.ipv4Address(address);
    }

    static Tunnel parse(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("'" + text + "' is not address:port");
        }
        return new Tunnel(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    int wireGuardPort() {
        return port + 1;
    }

    boolean isLoopback() {
        return address.startsWith("127.");
    }

    /** The MAC address of the worker's VXLAN devices. */
    String mac() {
        return NetworkNames.mac(toString());
    }

    @Override
    public String toString() {
        return address + ':' + port;
    }
}
