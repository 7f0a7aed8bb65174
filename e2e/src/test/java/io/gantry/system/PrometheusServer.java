package io.gantry.system;

import io.gantry.common.net.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Debian's Prometheus with the shipped configuration, pointed at a test's installation. */
record PrometheusServer(Process process, URI url) implements AutoCloseable {
    static final Path SHIPPED = Path.of("../deploy/monitoring").toAbsolutePath().normalize();

    static String program(String name) {
        return TestTools.environment("prometheus")
                .resolve("usr/bin")
                .resolve(name)
                .toString();
    }

    static PrometheusServer start(Path directory, URI node) throws IOException {
        Files.copy(SHIPPED.resolve("rules.yml"), directory.resolve("rules.yml"));
        Path config = Files.writeString(
                directory.resolve("prometheus.yml"),
                Files.readString(SHIPPED.resolve("prometheus.yml")).replace("http://127.0.0.1:8700", node.toString()));
        String address = "127.0.0.1:" + TestPorts.reserve();
        return new PrometheusServer(
                new ProcessBuilder(
                                program("prometheus"),
                                "--config.file=" + config,
                                "--storage.tsdb.path=" + directory.resolve("data"),
                                "--web.listen-address=" + address)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start(),
                URI.create("http://" + address));
    }

    /** The first value of an instant query; NaN if there is none yet. */
    double query(String promQl) {
        var request = HttpRequest.newBuilder(
                        url.resolve("/api/v1/query?query=" + URLEncoder.encode(promQl, StandardCharsets.UTF_8)))
                .timeout(Duration.ofSeconds(10))
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> reply = http.send(request, HttpResponse.BodyHandlers.ofString());
            JsonNode value = JsonMapper.shared()
                    .readTree(reply.statusCode() == 200 ? reply.body() : "{}")
                    .at("/data/result/0/value/1");
            return value.isMissingNode() ? Double.NaN : Double.parseDouble(value.asString());
        } catch (IOException starting) {
            return Double.NaN;
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
