package io.gantry.worker.network;

import io.gantry.common.model.IpRange;

/**
 * The veth pair between the host and one router. Device names are unique on a machine, so creating the device reserves
 * the slot and its two addresses against other workers.
 */
record Uplink(int slot) {
    static final int SLOTS = 8_192;
    static final String DEVICE_PREFIX = "gvpc";
    private static final IpRange RANGE = IpRange.ipv4("169.254.64.0/18");

    static Uplink ofHostAddress(String address) {
        return new Uplink((int) (IpRange.ipv4(address).first() - RANGE.first()) / 2);
    }

    /** The host's end. */
    String device() {
        return DEVICE_PREFIX + slot;
    }

    String hostAddress() {
        return RANGE.host(2 * slot);
    }

    String routerAddress() {
        return RANGE.host(2 * slot + 1);
    }
}
