package io.gantry.worker.balancer;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.List;

/** Passes on an {@code Upgrade}, and turns both connections into a tunnel if the target accepts. */
final class Upgrades {
    private Upgrades() {}

    /** The protocols to offer to the target. Requests in an HTTP tunnel would bypass the listener's rules. */
    static List<String> offered(HttpServerRequest request) {
        MultiMap headers = request.headers();
        if (request.version() != HttpVersion.HTTP_1_1
                || !headers.contains("upgrade")
                || !ForwardedHeaders.hasConnectionOption(headers, "upgrade")) {
            return List.of();
        }
        return ForwardedHeaders.listElements(headers, "upgrade").stream()
                .filter(protocol -> !protocol.matches("(?i)(h2|http/|tls/).*"))
                .toList();
    }

    static void name(MultiMap headers, List<String> protocols) {
        if (!protocols.isEmpty()) {
            headers.set("Connection", "Upgrade").set("Upgrade", String.join(", ", protocols));
        }
    }

    /** Ends the exchange with status 101. To Vert.x, it stays in progress on both connections. */
    static void tunnel(Exchange exchange, TargetGroup group, Upstream target, HttpClientResponse answer) {
        HttpFrontend frontend = exchange.frontend;
        HttpConnection front = exchange.client.connection;
        HttpConnection back = answer.request().connection();
        var tunnel = new Tunnel(
                frontend.balancer, group, () -> frontend.settings().idleMillis(), !front.isSsl() && !back.isSsl());
        tunnel.use(target);
        tunnel.attach(Sockets.channel(back), "codec");
        frontend.balancer.untrack(exchange.client);
        exchange.finish();
        var _ = Sockets.writeHead(front, 101, exchange.response.headers())
                .addListener(_ -> tunnel.attach(Sockets.channel(front), "httpEncoder", "httpDecoder"));
    }
}
