package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static io.gantry.worker.balancer.BalancerFixture.await;
import static io.gantry.worker.balancer.BalancerFixture.next;
import static io.gantry.worker.balancer.BalancerFixture.targetAt;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class HttpFramingTest {
    private static final String POST = "POST /first HTTP/1.1\r\nHost: a\r\n";
    private static final String SECOND = "GET /second HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    private static final int MIB = 1 << 20;

    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    private final List<String> completed = new CopyOnWriteArrayList<>();

    private void serveEcho() {
        balancer.serve(balancer.target(request -> request.body().onSuccess(body -> {
            completed.add(request.path());
            request.response().setChunked(true).end("[" + body + "]");
        })));
    }

    @Test
    void ambiguousRequestsAreRejectedWithAllThatFollows() throws IOException {
        serveEcho();
        for (String head : List.of(
                POST + "Content-Length: 0\r\nContent-Length: 5\r\n",
                POST + "Content-Length: 5\r\nContent-Length: 5\r\n",
                POST + "Content-Length: 5, 0\r\n",
                POST + "Content-Length: +5\r\n",
                POST + "Content-Length: -5\r\n",
                POST + "Content-Length: 99999999999999999999\r\n",
                POST + "Content-Length : 5\r\n",
                POST + "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n",
                POST + "Transfer-Encoding: chunked\r\nContent-Length: 5\r\n",
                POST + "Transfer-Encoding: xchunked\r\n",
                POST + "Transfer-Encoding: chunked\r\nTransfer-Encoding: identity\r\n",
                POST + "Transfer-Encoding : chunked\r\n",
                POST + "Host: b\r\n",
                POST + "X: a\0b\r\n",
                POST + "X: a\rContent-Length: 5\r\n",
                "POST /first HTTP/1.0\r\nConnection: keep-alive\r\nTransfer-Encoding: chunked\r\n",
                "POST /first HTTP/1.1\r\n",
                "POST /first HTTP/1.1\r\nHost: a b\r\n",
                "POST /first HTTP/1.1\r\nHost: é%:x\r\n",
                "POST first HTTP/1.1\r\nHost: a\r\n",
                "CONNECT a:80 HTTP/1.1\r\nHost: a\r\n",
                "no request\r\n")) {
            assertThat(balancer.raw(head + "\r\n0\r\n\r\n" + SECOND))
                    .as(head)
                    .matches("(?s)HTTP/1.[01] 400 .*")
                    .containsOnlyOnce("HTTP/1.");
        }
        assertThat(completed).isEmpty();
    }

    @Test
    void anUnknownTransferCodingIsNotImplemented() throws IOException {
        serveEcho();
        assertThat(balancer.raw(POST + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n" + SECOND))
                .startsWith("HTTP/1.1 501")
                .containsOnlyOnce("HTTP/1.");
        assertThat(completed).isEmpty();
    }

    @Test
    void twoLengthsInHttp10EndTheConnection() throws IOException {
        serveEcho();
        assertThat(balancer.raw(
                        "POST /first HTTP/1.0\r\nConnection: keep-alive\r\nContent-Length: 0\r\nContent-Length: 52\r\n\r\n"
                                + SECOND))
                .containsOnlyOnce("HTTP/1.");
        assertThat(completed).doesNotContain("/second");
    }

    @Test
    void aMalformedChunkCompletesNoRequest() throws IOException {
        serveEcho();
        for (String body : List.of(
                "zz\r\n", "1\r\nabc\r\n0\r\n\r\n", "1\r\na\r\nffffffffffffffff1\r\n", "1;x\nb\r\na\r\n0\r\n\r\n")) {
            assertThat(balancer.raw(POST + "Transfer-Encoding: chunked\r\n\r\n" + body + SECOND))
                    .as(body)
                    .doesNotContain(" 200 ");
        }
        assertThat(balancer.get("/last").status()).isEqualTo(200);
        assertThat(completed).containsExactly("/last");
    }

    @Test
    void oversizedHeadsAreRejected() throws IOException {
        serveEcho();
        assertThat(balancer.raw("GET /" + "a".repeat(17_000) + " HTTP/1.1\r\nHost: a\r\n\r\n"))
                .contains(" 414 ");
        assertThat(balancer.raw(POST + "X: " + "a".repeat(66_000) + "\r\n\r\n")).contains(" 400 ");
        assertThat(completed).isEmpty();
    }

    @Test
    void wellFormedRequestsPassInOrder() throws IOException {
        serveEcho();
        assertThat(balancer.raw(POST
                        + "Transfer-Encoding: Chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n"
                        + POST
                        + "Connection: content-length\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\ndef"
                        + "HEAD /head HTTP/1.1\r\nHost: a\r\n\r\n"
                        + "GET http://a/absolute HTTP/1.1\r\nHost: a\r\n\r\n"
                        + SECOND))
                .containsSubsequence("[abc]", "100 Continue", "[def]", "200 OK", "200 OK", "[]", "[]");
        assertThat(completed).containsExactly("/first", "/first", "/head", "/absolute", "/second");
        assertThat(balancer.raw("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"))
                .endsWith("\r\n\r\n[]");
    }

    @Test
    void aRefusedUpgradeOpensNoTunnel() throws IOException {
        serveEcho();
        String upgrade = POST.replace("POST", "GET") + "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n";
        assertThat(balancer.raw(upgrade + SECOND.replace("GET", "TRACE"))).containsSubsequence(" 200 ", " 405 ");
        assertThat(completed).containsExactly("/first");
    }

    @Test
    void slowClientsAreClosed() throws IOException {
        balancer.attributes.put("idle_timeout.timeout_seconds", "1");
        serveEcho();
        try (Socket silent = balancer.connect();
                Socket halfHead = balancer.connect()) {
            halfHead.getOutputStream().write(POST.getBytes(ISO_8859_1));
            assertThat(balancer.raw(POST + "Content-Length: 9\r\n\r\nab")).startsWith("HTTP/1.1 408");
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertThat(halfHead.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(completed).isEmpty();
    }

    @Test
    void largeBodiesArriveWholeInBothDirections() {
        balancer.serve(balancer.target(request -> request.body().onSuccess(request.response()::end)));
        String body = "0123456789abcde\n".repeat(MIB / 2);
        assertThat(await(balancer.send(HttpMethod.POST, "/", body)).body().equals(body))
                .isTrue();
    }

    @Test
    void aClientThatDoesNotReadHoldsBackItsTarget() throws Exception {
        balancer.attributes.put("idle_timeout.timeout_seconds", "1");
        var writtenAtClose = new LinkedBlockingQueue<Long>();
        balancer.serve(balancer.target(request -> {
            HttpServerResponse response = request.response().setChunked(true);
            response.closeHandler(_ -> writtenAtClose.add(response.bytesWritten()));
            writeUpTo(response, 200 * MIB);
        }));
        try (Socket socket = balancer.connect()) {
            socket.getOutputStream().write(SECOND.getBytes(ISO_8859_1));
            assertThat(next(writtenAtClose)).isLessThan(100L * MIB);
        }
    }

    private static void writeUpTo(HttpServerResponse response, int bytes) {
        if (response.bytesWritten() < bytes) {
            response.write(Buffer.buffer(new byte[MIB])).onSuccess(_ -> writeUpTo(response, bytes));
        }
    }

    @Test
    void aTargetThatDoesNotReadHoldsBackItsClient() throws Exception {
        balancer.attributes.put("idle_timeout.timeout_seconds", "1");
        var held = new LinkedBlockingQueue<HttpServerRequest>();
        balancer.serve(balancer.target(request -> held.add(request.pause())));
        try (Socket socket = balancer.connect()) {
            long written = 0;
            socket.getOutputStream().write((POST + "Content-Length: " + 2000 * MIB + "\r\n\r\n").getBytes(ISO_8859_1));
            // The balancer discards the body after its 504, so count only until that has arrived.
            while (written < 200 * MIB && socket.getInputStream().available() == 0) {
                socket.getOutputStream().write(new byte[MIB]);
                written += MIB;
            }
            assertThat(new String(socket.getInputStream().readNBytes(12), ISO_8859_1))
                    .isEqualTo("HTTP/1.1 504");
            assertThat(written).isLessThan(100L * MIB);
        }
    }

    @Test
    void aMalformedResponseIsABadGateway() {
        for (String response : List.of(
                "nonsense\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab",
                "HTTP/1.1 200 OK\r\nX: " + "a".repeat(40_000) + "\r\n\r\n",
                "HTTP/1.1 101 Switching Protocols\r\n\r\n")) {
            serveText(response);
            assertThat(balancer.get("/").status()).isEqualTo(502);
        }
    }

    @Test
    void responsesOfSimpleServersPass() {
        for (String response : List.of(
                "HTTP/1.0 200 OK\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Type: text/plain\n\nok",
                "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nok",
                "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok")) {
            serveText(response);
            assertThat(balancer.get("/").body()).as(response).isEqualTo("ok");
            assertThat(balancer.get("/").body()).as(response).isEqualTo("ok");
        }
        serveText("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok");
        assertThatThrownBy(() -> balancer.get("/")).isInstanceOf(HttpClosedException.class);
    }

    private void serveText(String response) {
        int port = TestPorts.reserve();
        await(balancer.peers
                .createNetServer()
                .connectHandler(
                        socket -> socket.exceptionHandler(_ -> {}).handler(_ -> socket.end(Buffer.buffer(response))))
                .listen(port, LOOPBACK));
        balancer.serve(targetAt(port));
    }
}
