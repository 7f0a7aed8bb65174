package io.gantry.control.aws.webhook;

import java.net.InetAddress;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the URLs that name the loopback without the help of DNS. Only an operator may store one, so a node calls
 * the loopback under such a URL, and under no other.
 */
public final class LoopbackUrls {
    /** The operator call whose permission it takes to store one. */
    public static final String CALL = "call-loopback";

    private LoopbackUrls() {}

    /** The loopback address that a URL names; null if it names none. */
    public static @Nullable InetAddress addressOf(URI url) {
        String host = url.getHost();
        if (host == null) {
            return null;
        }
        if (host.equalsIgnoreCase("localhost")) {
            return InetAddress.getLoopbackAddress();
        }
        try {
            InetAddress address = InetAddress.ofLiteral(host);
            return address.isLoopbackAddress() ? address : null;
        } catch (IllegalArgumentException aName) {
            return null;
        }
    }
}
