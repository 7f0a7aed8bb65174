package io.gantry.worker.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.VirtualTime;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.endpoints.document.HostFacts;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.session.AccessKey;
import io.gantry.worker.session.EcsCalls;
import io.gantry.worker.session.KeySigner;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two tasks at one address, as in a VPC or in the host's network. The clock stands still. */
final class TaskSharesTest {
    private final Vertx vertx = Vertx.vertx();
    private final List<Socket> sockets = new ArrayList<>();
    private final int port = TestPorts.reserve();
    private final String busy = metadataPath(CapturedTask.ARN, "web");
    private final String neighbour = metadataPath(CapturedTask.ARN + "2", "web");
    private EndpointServer server;

    private static String metadataPath(String task, String container) {
        return "/v4/" + new ContainerIds("s").of(new ContainerKey(task, container));
    }

    @BeforeEach
    void start() {
        LocalTask first = CapturedTask.state().tasks().get(CapturedTask.ARN);
        AcsTask spec = AcsTask.run(CapturedTask.ARN + "2", "webapp", "7")
                .containers(first.spec().containers())
                .build();
        var state = AgentState.of(List.of(
                first, new LocalTask(spec, false, null, first.containers(), first.times(), first.reports(), false)));
        var time = new VirtualTime();
        server = new EndpointServer(
                new EndpointSettings(port, 0, false, Path.of("/nonexistent")),
                new EndpointParts(
                        "demo",
                        "us-east-1",
                        "us-east-1a",
                        "s",
                        () -> state,
                        () -> null,
                        new CredentialStore(),
                        _ -> null,
                        _ -> null,
                        _ -> HostFacts.NONE,
                        new LogLosses(),
                        new EcsCalls(new FakeEcs(), time, List.of(URI.create("http://127.0.0.1:1"))),
                        new KeySigner(() -> new AccessKey("id", "x", null), "us-east-1"),
                        time));
        server.listen(vertx, List.of("127.0.0.1"));
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        server.close();
        vertx.close().await();
    }

    private Socket connect() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        sockets.add(socket);
        return socket;
    }

    /** The status of the response; 0 if the server has closed the connection. */
    private static int status(Socket socket, String path) throws IOException {
        var head = new StringBuilder();
        try {
            socket.getOutputStream()
                    .write(("HEAD " + path + " HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = socket.getInputStream().read();
                if (next < 0) {
                    return 0;
                }
                head.append((char) next);
            }
        } catch (SocketException reset) {
            return 0;
        }
        return Integer.parseInt(head.substring(9, 12));
    }

    @Test
    void allIdsOfATaskShareOneRateThatSparesItsNeighbour() throws IOException {
        Socket socket = connect();
        for (int i = 0; i < 60; i++) {
            assertThat(status(socket, busy)).isEqualTo(200);
            assertThat(status(socket, "/v4/unknown" + i)).isEqualTo(404);
        }
        String role = CapturedTask.ROLE.credentialsId();
        for (String path : List.of(
                busy,
                metadataPath(CapturedTask.ARN, "side"),
                "/v2/credentials/" + role,
                "/v1/credentials?id=" + role,
                "/v4/unknown")) {
            assertThat(status(socket, path)).as(path).isEqualTo(429);
        }
        assertThat(status(socket, neighbour)).isEqualTo(200);
        assertThat(status(socket, "/gantry/worker")).isEqualTo(200);
    }

    @Test
    void surplusConnectionsCloseOnlyThoseOfTheirOwner() throws IOException {
        Socket kept = connect();
        Socket silent = connect();
        Socket oldest = connect();
        assertThat(status(oldest, busy)).isEqualTo(200);
        for (int i = 0; i < 260; i++) {
            if (i % 10 == 0) {
                assertThat(status(kept, neighbour)).isEqualTo(200);
            }
            var _ = connect();
            assertThat(status(connect(), busy)).isIn(200, 429);
        }
        assertThat(status(oldest, busy)).isZero();
        assertThat(status(silent, busy)).isZero();
        assertThat(status(connect(), neighbour)).isEqualTo(200);
    }
}
