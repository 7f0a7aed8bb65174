package io.gantry.worker.balancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerOptions;
import java.io.EOFException;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams that share a connection do not harm each other. */
@Tag("not-quick")
final class Http2StreamsTest {
    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private final Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();

    private volatile boolean largeSent;

    private static Message get(String path) {
        return new Message("GET " + path, List.of("host: a"), "", List.of());
    }

    @BeforeEach
    void serve() {
        Target target =
                balancer.target(new HttpServerOptions().setHttp2RstFloodMaxRstFramePerWindow(100_000), request -> {
                    connections.add(request.connection());
                    if (request.path().equals("/large")) {
                        request.response().end("x".repeat(32 << 20)).onComplete(_ -> largeSent = true);
                    } else if (!request.path().equals("/silent")) {
                        request.response().putHeader("x", "x".repeat(12_000)).end("ok");
                    }
                });
        balancer.serveAsEndpoint("HTTP2", target.port());
    }

    private static Message cancelAndCall(Http2Peer client, int calls) throws Exception {
        for (int call = 0; call < calls; call++) {
            client.write(get("/silent"));
            client.cancel();
        }
        client.write(get("/"));
        return client.read();
    }

    @Test
    void aConnectionOutlivesCancelledCallsButNotAFlood() throws Exception {
        try (Socket socket = balancer.connect()) {
            var client = new Http2Peer(socket, true);
            client.write(get("/"));
            assertThat(client.read().field("x")).hasSize(12_000);
            client.cancel();
            for (int round = 0; round < 10; round++) {
                assertThat(cancelAndCall(client, 50).body()).isEqualTo("ok");
                client.cancel();
            }
            assertThat(connections).hasSize(1);
            assertThatThrownBy(() -> cancelAndCall(client, 20_000))
                    .isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    @Test
    void aClientThatDoesNotReadStallsNoOther() throws Exception {
        try (Socket stalled = balancer.connect()) {
            new Http2Peer(stalled, true).write(get("/large"));
            stalled.getInputStream().skipNBytes(60_000);
            for (int call = 0; call < 30; call++) {
                assertThat(balancer.raw("GET / HTTP/1.0\r\nHost: a\r\n\r\n")).endsWith("ok");
            }
        }
    }

    @Test
    void aLargeResponseReachesASlowClient() throws Exception {
        try (Socket client = balancer.connect()) {
            client.getOutputStream().write("GET /large HTTP/1.0\r\n\r\n".getBytes(ISO_8859_1));
            Message.readHead(client.getInputStream());
            Thread.sleep(1_000);
            assertThat(largeSent).isFalse();
            assertThat(client.getInputStream().readAllBytes().length).isEqualTo(32 << 20);
        }
    }
}
