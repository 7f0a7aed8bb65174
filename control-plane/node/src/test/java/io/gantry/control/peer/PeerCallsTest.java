package io.gantry.control.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.time.Clock;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Identity;
import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.operator.OperatorRefused;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class PeerCallsTest {
    private static final Identity ROOT = new Identity("AKIAROOT", "us-east-1", "ecs");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final LocalLog log = new LocalLog(new VirtualTime());

    @AutoClose
    private final PeerClient client = new PeerClient(NodeTls.off(), "");

    PeerCallsTest() {
        var key = new InstallationIdentity.AccessKey(ROOT.accessKey(), "secret");
        log.submit(new Command.FoundRealm(new InstallationIdentity("us-east-1", "123456789012", key)))
                .join();
    }

    @Test
    void onlyTheRecipientAnswers() throws IOException {
        JsonNode request = requestTo("n2");

        assertThat(answerOf("n2", request)).isEqualTo("blob");
        assertThatThrownBy(() -> answerOf("n3", request))
                .isInstanceOf(OperatorRefused.class)
                .hasMessage("The call is not addressed to n3.");
        assertThatThrownBy(() -> node("n3").restrictDownload(_ -> _ -> {}).open(request, ROOT))
                .hasMessage("The call is not addressed to n3.");
    }

    @Test
    void aCallWithoutARecipientIsRefused() {
        assertThatThrownBy(() -> answerOf("n3", JsonMapper.shared().readTree("{\"id\": \"blob\"}")))
                .hasMessage("The call is not addressed to n3.");
    }

    private PeerCalls node(String id) {
        return new PeerCalls(log, List::of, id, client, Clock.system());
    }

    private String answerOf(String node, JsonNode request) {
        return node(node)
                .restrictCall(call -> call.path("id"))
                .answer(request, ROOT)
                .asString();
    }

    /** The body as it is sent, from a server that echoes it. */
    private JsonNode requestTo(String recipient) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getRequestBody().transferTo(exchange.getResponseBody());
            }
        });
        server.start();
        try {
            var peer = new Peer(recipient, "127.0.0.1", server.getAddress().getPort());
            var echo = node("n1").post(peer, "blob", Map.of("id", "blob"), TIMEOUT, BodyHandlers.ofString());
            return JsonMapper.shared().readTree(PeerClient.await(echo, TIMEOUT));
        } finally {
            server.stop(0);
        }
    }
}
