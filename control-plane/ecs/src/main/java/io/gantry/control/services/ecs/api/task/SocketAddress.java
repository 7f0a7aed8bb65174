package io.gantry.control.services.ecs.api.task;

import io.gantry.common.wire.Caller;
import io.gantry.control.services.ecs.api.common.Endpoints;
import java.net.URI;

/** Derives a WebSocket URL from the host and scheme that the client used for its request. */
public final class SocketAddress {

    private SocketAddress() {}

    /** The beginning of a WebSocket's URL, up to the path. */
    public static String of(Caller caller, Endpoints endpoints) {
        URI known = URI.create(endpoints.agents());
        String given = caller.header("host");
        String host = given == null ? known.getRawAuthority() : given;
        // A proxy may have ended the client's TLS without saying so.
        boolean secure = caller.usesHttps()
                || (caller.header("x-forwarded-proto") == null
                        && host.equalsIgnoreCase(known.getRawAuthority())
                        && "https".equals(known.getScheme()));
        return (secure ? "wss://" : "ws://") + host;
    }
}
