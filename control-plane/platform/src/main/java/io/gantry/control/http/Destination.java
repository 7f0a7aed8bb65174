package io.gantry.control.http;

/** What an address and port belong to. */
public enum Destination {
    /** The API, Raft or the live store of a node. */
    NODE_PORT,
    /** The loopback, a machine of the installation, or a container on this machine. */
    MACHINE,
    /** Anything else, which includes the web ports of load balancers. */
    OTHER
}
