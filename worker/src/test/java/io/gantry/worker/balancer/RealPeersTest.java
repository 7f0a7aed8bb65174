package io.gantry.worker.balancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.vertx.core.http.HttpServerResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real clients and servers on both sides of the balancer. */
@Tag("proxies")
final class RealPeersTest {
    @AutoClose
    private final BalancerFixture balancer = new BalancerFixture();

    @TempDir
    private Path directory;

    private final int port = TestPorts.reserve();

    /** Runs a script in the directory, with the ports of target and balancer as $1 and $2. */
    private String run(String script) throws Exception {
        Process process = new ProcessBuilder(
                        "timeout",
                        "600",
                        "bash",
                        "-ec",
                        "export no_proxy='*'; " + script,
                        "script",
                        Integer.toString(port),
                        Integer.toString(balancer.port))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        assertThat(process.waitFor()).as(output).isZero();
        return output.strip();
    }

    @Test
    void curlUploadsTwoGibibytesToNginx() throws Exception {
        Files.writeString(directory.resolve("nginx.conf"), """
        daemon off; master_process off; pid pid; error_log stderr; events {}
        http {
          access_log off; client_body_temp_path bodies; root .;
          server {
            listen 127.0.0.1:%d; dav_methods PUT;
            location /large { client_max_body_size 0; }
          }
        }
        """.formatted(port));
        try (var _ = PeerServer.start(
                directory.resolve("log"), port, "nginx", "-p", directory.toString(), "-c", "nginx.conf")) {
            balancer.serveUnchecked(Protocol.HTTP, port);
            assertThat(run("""
        seq 1000000 >sent; truncate -s 2G sent; printf end >>sent
        for path in small large; do curl -sS -o /dev/null -w '%{http_code} ' -T sent "127.0.0.1:$2/$path"; done
        cmp sent large; curl -sS -r -3 "127.0.0.1:$2/large"
        """)).isEqualTo("413 201 end");
        }
    }

    @Test
    void curlGetsEachEventBeforeTheNextIsSent() throws Exception {
        var stream = new AtomicReference<HttpServerResponse>();
        balancer.serve(balancer.target(request -> {
            if (request.path().equals("/events")) {
                stream.set(request.response()
                        .putHeader("content-type", "text/event-stream")
                        .setChunked(true));
                stream.get().write("data: 1\n\n");
            } else {
                stream.get().end("data: 2\n\n");
                request.response().end();
            }
        }));
        assertThat(
                        run(
                                "curl -sSN 127.0.0.1:$2/events | { read -r first; echo $first; curl -sS 127.0.0.1:$2/next; cat; }"))
                .isEqualTo("data: 1\n\ndata: 2");
    }

    @Test
    void aGrpcStreamOutlivesCancelledOnes() throws Exception {
        balancer.serveAsEndpoint("HTTP2", port);
        Files.copy(Path.of("src/test/clients/grpc_stream.py"), directory.resolve("stream.py"));
        assertThat(run("/usr/bin/python3 stream.py $1 $2")).contains("NOT_FOUND 12000");
    }

    @Test
    void postgresqlServesThroughANetworkBalancer() throws Exception {
        balancer.serveUnchecked(Protocol.TCP, port);
        assertThat(run("""
        cp -a "${GANTRY_TEST_TOOLS:-$HOME/.cache/gantry/test-tools}/postgresql/usr" .
        export PATH=$(echo "$PWD"/usr/lib/postgresql/*/bin):$PATH LD_LIBRARY_PATH=$(echo "$PWD"/usr/lib/*-linux-gnu)
        chmod 777 .
        server() { if [ "$(id -u)" = 0 ]; then setpriv --reuid=65534 "$@"; else "$@"; fi >>log; }
        server initdb -N -U app -A trust --no-locale data
        server pg_ctl -D data -l data/log -o "-h 127.0.0.1 -p $1 -k '' -c jit=off" start
        trap 'server pg_ctl -D data -m immediate stop' EXIT
        seq 200000 | psql -h 127.0.0.1 -p "$2" -U app -qAt postgres \\
          -c 'create table t (n bigint)' -c 'copy t from stdin' -c 'select sum(n) from t'
        """)).isEqualTo("20000100000");
    }
}
