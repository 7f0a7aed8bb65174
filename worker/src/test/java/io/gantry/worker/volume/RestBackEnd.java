package io.gantry.worker.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gantry.common.volume.ResticRepository;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** restic's REST back end, in memory. */
final class RestBackEnd implements AutoCloseable {
    static final ResticRepository REPOSITORY = new ResticRepository("/repo/", "worker", "s3cr/t +@:x", "pass word");

    final Map<String, byte[]> files = new ConcurrentHashMap<>();
    volatile boolean full;

    /** Requests wait until it is complete. */
    volatile CompletableFuture<Void> available = CompletableFuture.completedFuture(null);

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    RestBackEnd() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                available.join();
                answer(exchange);
            }
        });
        server.start();
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    long bytes(String directory) {
        return files.entrySet().stream()
                .filter(file -> file.getKey().startsWith("/repo/" + directory))
                .mapToLong(file -> file.getValue().length)
                .sum();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] body = exchange.getRequestBody().readAllBytes();
        String login = "Basic " + Base64.getEncoder().encodeToString(("worker:" + REPOSITORY.secret()).getBytes(UTF_8));
        String method = exchange.getRequestMethod();
        byte[] file = files.get(path);
        if (!login.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            exchange.sendResponseHeaders(401, -1);
        } else if (method.equals("POST") && full) {
            exchange.sendResponseHeaders(507, -1);
        } else if (method.equals("POST") || method.equals("DELETE")) {
            files.compute(path, (_, _) -> method.equals("POST") && !path.endsWith("/") ? body : null);
            exchange.sendResponseHeaders(200, -1);
        } else if (path.endsWith("/")) {
            exchange.getResponseHeaders().set("Content-Type", "application/vnd.x.restic.rest.v2");
            send(exchange, 200, list(path).getBytes(UTF_8));
        } else if (file == null) {
            exchange.sendResponseHeaders(404, -1);
        } else if (method.equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(file.length));
            exchange.sendResponseHeaders(200, -1);
        } else {
            String range = exchange.getRequestHeaders().getFirst("Range");
            String[] ends = (range == null ? "0-" : range.substring("bytes=".length())).split("-", -1);
            int end = ends[1].isEmpty() ? file.length : Integer.parseInt(ends[1]) + 1;
            send(exchange, range == null ? 200 : 206, Arrays.copyOfRange(file, Integer.parseInt(ends[0]), end));
        }
    }

    private String list(String directory) {
        return files.entrySet().stream()
                .filter(file -> file.getKey().startsWith(directory))
                .map(file -> "{\"name\":\"%s\",\"size\":%d}"
                        .formatted(file.getKey().substring(directory.length()), file.getValue().length))
                .collect(Collectors.joining(",", "[", "]"));
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        available.complete(null);
        server.stop(0);
    }
}
