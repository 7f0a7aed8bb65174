package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.forwardTo;
import static io.gantry.worker.balancer.BalancerFixture.group;
import static io.gantry.worker.balancer.BalancerFixture.next;
import static io.gantry.worker.balancer.BalancerFixture.targetAt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig.Certificate;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
final class TlsListenerTest {
    private static Certificate fallback;
    private static Certificate wildcard;

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private final NetClient sockets = balancer.peers.createNetClient();
    private final HttpClient http2 = balancer.peers.createHttpClient(new HttpClientOptions()
            .setSsl(true)
            .setTrustAll(true)
            .setVerifyHost(false)
            .setUseAlpn(true)
            .setProtocolVersion(HttpVersion.HTTP_2));

    @BeforeAll
    static void makeCertificates(@TempDir Path directory) throws Exception {
        fallback = TestCertificates.create(directory, "EC", "default.test");
        wildcard = TestCertificates.create(directory, "RSA", "*.shop.test");
    }

    private static PemKeyCertOptions targetKey() {
        return new PemKeyCertOptions()
                .setCertValue(Buffer.buffer(wildcard.chain()))
                .setKeyValue(Buffer.buffer(wildcard.privateKey()));
    }

    private SSLSocket handshake(String name, String version) throws Exception {
        var context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        var socket = (SSLSocket) context.getSocketFactory()
                .createSocket(balancer.connect(), name == null ? LOOPBACK : name, balancer.port, true);
        socket.setEnabledProtocols(new String[] {version});
        socket.startHandshake();
        return socket;
    }

    private String subject(String name, String version) throws Exception {
        try (SSLSocket socket = handshake(name, version)) {
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    @Test
    void certificatesAndPolicyChangeWithoutCuttingAConnection() throws Exception {
        TargetGroupConfig group = group("g", Map.of(), balancer.named("ok"));
        balancer.serve(Protocol.HTTPS, group, fallback);
        assertThat(subject("www.shop.test", "TLSv1.3")).isEqualTo("CN=default.test");
        SSLSocket early = handshake(null, "TLSv1.2");
        balancer.serve(Protocol.HTTPS, group, fallback, wildcard);
        assertThat(subject("WWW.shop.test", "TLSv1.3")).isEqualTo("CN=*.shop.test");
        assertThat(subject("www.shop.test", "TLSv1.2")).isEqualTo("CN=*.shop.test");
        assertThat(subject("a.b.shop.test", "TLSv1.3")).isEqualTo("CN=default.test");
        balancer.apply(
                balancer.listener(
                        Protocol.HTTPS, "ELBSecurityPolicy-TLS13-1-3-2021-06", List.of(forwardTo("g")), fallback),
                group);
        assertThatThrownBy(() -> handshake(null, "TLSv1.2")).isInstanceOf(SSLException.class);
        try (early) {
            early.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(early.getInputStream().readNBytes(12))
                    .asString(StandardCharsets.US_ASCII)
                    .isEqualTo("HTTP/1.1 200");
        }
    }

    @Test
    void aBadCertificateFailsTheListenerUntilItIsReplaced() throws Exception {
        TargetGroupConfig group = group("g", Map.of());
        balancer.serve(Protocol.HTTP, group);
        assertThatThrownBy(() -> balancer.serve(Protocol.HTTPS, group, new Certificate("bad", "text", "text")))
                .hasMessageContaining("port 80")
                .hasMessageContaining("[bad]");
        balancer.serve(Protocol.HTTPS, group, fallback);
        assertThat(subject(null, "TLSv1.3")).isEqualTo("CN=default.test");
    }

    private String overHttp2(HttpMethod method, String body) {
        return await(balancer.onLoop(() -> http2.request(method, balancer.port, LOOPBACK, "/")
                .compose(request -> {
                    if (body != null) {
                        request.setChunked(true).write(body);
                    }
                    request.end();
                    return request.response();
                })
                .compose(response -> response.body().map(text -> response.version() + " " + text))));
    }

    @Test
    void http2ClientsReachAnHttpsTarget() throws Exception {
        Target target = balancer.target(
                new HttpServerOptions().setSsl(true).setKeyCertOptions(targetKey()),
                request -> request.body()
                        .onSuccess(body -> request.response()
                                .end(request.getHeader("x-forwarded-proto")
                                        + " "
                                        + request.getHeader("transfer-encoding")
                                        + " "
                                        + body.length())));
        balancer.serve(
                Protocol.HTTPS,
                new TargetGroupConfig(
                        "g",
                        Protocol.HTTPS,
                        "HTTP1",
                        Map.of(),
                        new HealthCheck(Protocol.HTTPS, 0, "/", 300, 20, 2, 1, "200"),
                        List.of(target)),
                fallback);
        assertThat(balancer.awaitReports(all -> !all.isEmpty()).getFirst().healthy())
                .isTrue();
        assertThat(overHttp2(HttpMethod.GET, null)).isEqualTo("HTTP_2 https null 0");
        assertThat(overHttp2(HttpMethod.POST, "x".repeat(1_000_000))).isEqualTo("HTTP_2 https chunked 1000000");
    }

    @Test
    void http2CanBeTurnedOff() {
        balancer.attributes.put("routing.http2.enabled", "false");
        balancer.serve(Protocol.HTTPS, group("g", Map.of(), balancer.named("ok")), fallback);
        assertThat(overHttp2(HttpMethod.GET, null)).isEqualTo("HTTP_1_1 ok");
    }

    @Test
    void grpcStreamsBothWaysAndKeepsItsTrailers() throws Exception {
        Target target = balancer.target(new HttpServerOptions(), request -> {
            HttpServerResponse response = request.response().putHeader("content-type", "application/grpc");
            if (request.path().equals("/chat") && "trailers".equals(request.getHeader("te"))) {
                response.setChunked(true).write("first");
                request.handler(response::write)
                        .endHandler(_ -> response.putTrailer("grpc-status", "0").end());
            } else {
                response.putHeader("grpc-status", "12").end();
            }
        });
        balancer.serve(
                Protocol.HTTPS,
                new TargetGroupConfig(
                        "g",
                        Protocol.HTTP,
                        "GRPC",
                        Map.of(),
                        new HealthCheck(Protocol.HTTP, 0, "/AWS.ALB/healthcheck", 300, 20, 2, 1, "12"),
                        List.of(target)),
                fallback);
        assertThat(balancer.awaitReports(all -> !all.isEmpty()).getFirst().healthy())
                .isTrue();
        var events = new LinkedBlockingQueue<String>();
        HttpClientRequest call = await(http2.request(HttpMethod.POST, balancer.port, LOOPBACK, "/chat"));
        call.response()
                .onSuccess(response -> response.handler(data -> events.add(data.toString()))
                        .endHandler(_ -> events.add("status " + response.getTrailer("grpc-status"))));
        call.setChunked(true).writeHead();
        assertThat(next(events)).isEqualTo("first");
        call.write("second");
        assertThat(next(events)).isEqualTo("second");
        call.end();
        assertThat(next(events)).isEqualTo("status 0");
        assertThat(await(balancer.onLoop(() -> http2.request(HttpMethod.POST, balancer.port, LOOPBACK, "/none")
                                .compose(request -> request.send("x"))
                                .compose(BalancerFixture::read)))
                        .headers()
                        .get("grpc-status"))
                .isEqualTo("12");
    }

    @Test
    void aNetworkBalancerEndsTlsAndStartsItAgain() throws Exception {
        int port = TestPorts.reserve();
        await(balancer.peers
                .createNetServer(new NetServerOptions().setSsl(true).setKeyCertOptions(targetKey()))
                .exceptionHandler(_ -> {})
                .connectHandler(socket -> socket.handler(socket::write).write("220 "))
                .listen(port, LOOPBACK));
        balancer.serve(
                Protocol.TLS,
                new TargetGroupConfig(
                        "g",
                        Protocol.TLS,
                        null,
                        Map.of(),
                        new HealthCheck(Protocol.TCP, 0, "", 300, 20, 2, 2, ""),
                        List.of(targetAt(port))),
                fallback);
        var received = new LinkedBlockingQueue<Buffer>();
        var ssl = new ClientSSLOptions().setTrustAll(true).setHostnameVerificationAlgorithm("");
        await(balancer.onLoop(() -> sockets.connect(new ConnectOptions()
                        .setHost(LOOPBACK)
                        .setPort(balancer.port)
                        .setSsl(true)
                        .setSslOptions(ssl))
                .compose(socket -> socket.handler(received::add).write("ping"))));
        Buffer all = next(received);
        while (all.length() < 8) {
            all.appendBuffer(next(received));
        }
        assertThat(all.toString()).isEqualTo("220 ping");
    }
}
