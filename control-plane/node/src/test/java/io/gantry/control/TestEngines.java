package io.gantry.control;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.http.CaBundle;
import io.gantry.control.services.engines.client.EngineSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Engines on the loopback: PostgreSQL for queues, and for tables a server that accepts everything and stores nothing.
 */
public final class TestEngines {
    private static final String TABLE = "{\"TableName\":\"t\",\"TableStatus\":\"ACTIVE\"}";
    private static final EngineSettings.Endpoint TABLES =
            endpoint(serve(_ -> "{\"Table\":%s,\"TableDescription\":%s}".formatted(TABLE, TABLE))
                    .getAddress());

    private TestEngines() {}

    /** As with the settings sqs-database and sqs-storage. */
    public static EngineSettings with(TestPostgres database, int storageGib) {
        return new EngineSettings(Map.of(), 1024, null, TABLES, storageGib, database.url());
    }

    public static EngineSettings.Endpoint endpoint(InetSocketAddress address) {
        return new EngineSettings.Endpoint(
                URI.create("http://127.0.0.1:" + address.getPort() + '/'), "key", "secret", "us-east-1", CaBundle.NONE);
    }

    /** An answer with a type is an error. */
    public static HttpServer serve(UnaryOperator<String> answers) {
        try {
            var server =
                    HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                        try (exchange) {
                            String answer = answers.apply(
                                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                            exchange.getResponseHeaders().add("Connection", "close");
                            exchange.sendResponseHeaders(answer.contains("__type") ? 400 : 200, 0);
                            exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
                        }
                    });
            server.start();
            return server;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
