package io.gantry.control.kernel.tls;

/**
 * How a node treats connections to and from its peers. Nodes in adjacent modes work together, so a running installation
 * can pass through the modes in order.
 */
public enum TlsMode {
    /** Connects without TLS; the node may have no certificate. */
    OFF,
    /** Connects without TLS, and accepts both. */
    ACCEPT,
    /** Connects with TLS, and accepts both. */
    PREFER,
    /** Connects with TLS, accepts nothing else, and closes connections without it. */
    REQUIRE;

    /** The mode after this one; the last one stays. */
    public TlsMode next() {
        return switch (this) {
            case OFF -> ACCEPT;
            case ACCEPT -> PREFER;
            case PREFER, REQUIRE -> REQUIRE;
        };
    }

    public boolean connectsWithTls() {
        return this == PREFER || this == REQUIRE;
    }

    public boolean acceptsPlain() {
        return this != REQUIRE;
    }
}
