package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.net.TestPorts;
import io.gantry.control.kernel.tls.NodeTls;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.NetUtils.StaticResolution;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PeerClient client = new PeerClient(NodeTls.off(), "");
    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    private final CompletableFuture<InputStream> response = client.send(
            HttpRequest.newBuilder(client.uri("127.0.0.1:" + server.getLocalPort(), "/"))
                    .build(),
            BodyHandlers.ofInputStream());
    private final Socket peer = server.accept();

    PeerClientTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        client.close();
        peer.close();
        server.close();
    }

    private void write(String text) throws IOException {
        peer.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aMemberIsCalledAtTheAddressThatRaftResolves() throws Exception {
        var member = new Peer("n2", "member.test", 8700);
        try (var client = new PeerClient(NodeTls.off(), "")) {
            StaticResolution.put(member.host(), "127.0.0.2");
            assertThat(client.memberUri(member, "/a")).hasToString("http://127.0.0.2:8700/a");
        }
    }

    @Test
    void aBodyKeepsStreamingAfterTheWaitHasEnded() throws IOException {
        write("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n");
        try (InputStream body = PeerClient.await(response, TIMEOUT)) {
            write("late");
            assertThat(body).hasContent("late");
        }
    }

    @Test
    void aFailedStatusRequestNamesItsCauseAndNeverTheToken() {
        String silent = "127.0.0.1:" + server.getLocalPort();
        try (var probe = client.newClient(Duration.ofSeconds(1))) {
            assertThatThrownBy(() -> probe.fetchStatus(silent)).hasMessage("timed out after 1 s");
        }
        try (var probe = client.newClient(TIMEOUT)) {
            assertThatThrownBy(() -> probe.fetchStatus("127.0.0.1:" + TestPorts.reserve()))
                    .hasMessageContaining("connection refused");
        }
        try (var probe = new PeerClient(NodeTls.off(), "s3\ncret")) {
            assertThatThrownBy(() -> probe.fetchStatus(silent)).hasMessage("invalid address or status-token");
        }
    }

    @Test
    void anErrorStatusFailsTheCall() throws IOException {
        write("HTTP/1.1 403 Forbidden\r\nContent-Length: 2\r\n\r\n{}");
        assertThatThrownBy(() -> PeerClient.await(response, TIMEOUT))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("answered 403");
    }
}
