package io.gantry.launcher.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ApiClientTest {
    @Test
    void aRetryHasTheInvocationIdOfItsFirstAttempt() throws IOException {
        var ids = new CopyOnWriteArrayList<String>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            ids.add(exchange.getRequestHeaders().getFirst("amz-sdk-invocation-id"));
            exchange.sendResponseHeaders(ids.size() == 1 ? 503 : 200, -1);
            exchange.close();
        });
        server.start();
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
            var api = new ApiClient(http, List.of(node), new Credentials("key", "secret"), "us-east-1");
            api.callLogs("CreateLogGroup", Map.of());
            api.callLogs("CreateLogGroup", Map.of());
        } finally {
            server.stop(0);
        }
        assertThat(ids).hasSize(3).doesNotContainNull();
        assertThat(ids.get(1)).isEqualTo(ids.get(0)).isNotEqualTo(ids.get(2));
    }
}
