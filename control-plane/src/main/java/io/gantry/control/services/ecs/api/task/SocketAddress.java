package io.gantry.control.services.ecs.api.task;

import io.gantry.common.wire.Caller;
import io.gantry.control.services.ecs.api.common.Endpoints;
import java.net.URI;
import java.util.Locale;

/** Where the client of a request reaches the installation again: where it has just done so. */
final class SocketAddress {

    private SocketAddress() {}

    /** The beginning of a WebSocket's URL, up to the path. */
    static String of(Caller caller, Endpoints endpoints) {
        URI known = URI.create(endpoints.agents());
        String given = caller.header("host");
        String host = given == null ? known.getRawAuthority() : given;
        // Nodes speak plain HTTP; if a client does not, there is a proxy before them.
        String protocol = caller.header("x-forwarded-proto");
        boolean secure =
                protocol == null
                        ? host.equalsIgnoreCase(known.getRawAuthority())
                                && "https".equals(known.getScheme())
                        : protocol.toLowerCase(Locale.ROOT).startsWith("https");
        return (secure ? "wss://" : "ws://") + host;
    }
}
