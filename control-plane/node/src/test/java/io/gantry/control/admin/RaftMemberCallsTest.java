package io.gantry.control.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.net.TestPorts;
import io.gantry.control.kernel.raft.Nodes;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.peer.DataHandoff;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("not-quick")
class RaftMemberCallsTest {
    @TempDir
    Path directory;

    @Test
    void addsANodeThatAlwaysAnswersSlowly() throws IOException {
        assertThat(addNode(200, 2_500).path("begun").asBoolean()).isTrue();
    }

    @Test
    void rejectionNamesTheCause() {
        assertThatThrownBy(() -> addNode(401, 0))
                .hasMessageContainingAll("Cannot get the status of 127.0.0.1:", "HTTP 401", "status-token");
    }

    private JsonNode addNode(int httpStatus, long delayMillis) throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), TestPorts.reserve(3)), 0);
        try (var nodes = Nodes.started(directory, 1, Limits.USUAL);
                var client = new PeerClient(NodeTls.off(), "")) {
            var membership = nodes.node(nodes.leader()).membership();
            byte[] status = "{\"node\": \"new\", \"role\": \"JOINING\", \"group\": \"%s\"}"
                    .formatted(membership.groupId())
                    .getBytes(UTF_8);
            server.createContext("/status", exchange -> {
                try (exchange) {
                    Thread.sleep(delayMillis);
                    exchange.sendResponseHeaders(httpStatus, status.length);
                    exchange.getResponseBody().write(status);
                } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                }
            });
            server.start();
            var request = JsonMapper.shared()
                    .createObjectNode()
                    .put("id", "new")
                    .put("address", "127.0.0.1:" + server.getAddress().getPort());
            return new RaftMemberCalls(membership, client, new DataHandoff(null, null))
                    .byName()
                    .get("members-add")
                    .answer(request);
        } finally {
            server.stop(0);
        }
    }
}
