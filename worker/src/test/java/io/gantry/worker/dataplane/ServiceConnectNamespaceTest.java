package io.gantry.worker.dataplane;

import static io.gantry.worker.dataplane.OneTaskProxy.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.network.OneTaskVpc;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests Service Connect in the network namespace of a task of the process runtime. */
@Tag("slow")
final class ServiceConnectNamespaceTest {
    private static final String ARN = "arn:aws:ecs:us-east-1:123456789012:task/demo/t1";

    /** Serves its caller's address on port 8080, and fetches each URL of its input through glibc. */
    private static final String TASK = """
            import http.client, http.server, socket, sys, threading, time
            class Handler(http.server.BaseHTTPRequestHandler):
                def log_message(self, *_): pass
                def do_GET(self):
                    self.send_response(200); self.end_headers(); self.wfile.write(self.client_address[0].encode())
            server = http.server.ThreadingHTTPServer(('', 8080), Handler)
            threading.Thread(target=server.serve_forever, daemon=True).start()
            for host in sys.stdin:
                for _ in range(600):
                    try:
                        if host.split(':')[0] not in open('/etc/hosts').read().split(): raise OSError('not yet')
                        call = http.client.HTTPConnection(host.strip(), timeout=20); call.request('GET', '/')
                        peer = call.sock.getpeername()[0]
                        print(peer, call.getresponse().read().decode(), flush=True); break
                    except OSError: time.sleep(0.05)
                else: print('failed', flush=True)
            """;

    @TempDir
    Path directory;

    /** Prints the address of a name. */
    public static final class Resolve {
        private Resolve() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println(InetAddress.getByName(arguments[0]).getHostAddress());
        }
    }

    private static Process start(List<String> prefix, String... command) throws IOException {
        return new ProcessBuilder(
                        Stream.concat(prefix.stream(), Stream.of(command)).toList())
                .redirectErrorStream(true)
                .start();
    }

    private static String call(Process task, String authority) throws IOException {
        task.outputWriter().append(authority).append('\n').flush();
        return task.inputReader().readLine();
    }

    @Test
    @Timeout(180)
    void aRunningProcessLearnsNewAliasesAndKeepsItsAddresses() throws Exception {
        try (var vpc = new OneTaskVpc(Mode.ENFORCED, directory);
                var proxy = new OneTaskProxy(vpc, ARN, directory)) {
            var back = endpoint("back", 8080, AppProtocol.HTTP, 8080);
            proxy.serve(back);
            vpc.describe(ARN);
            List<String> prefix = vpc.networks()
                    .tasks()
                    .createNamespace(
                            AcsTask.run(ARN, "web", "1").networkMode("awsvpc").build());
            Process task = start(prefix, "python3", "-S", "-c", TASK);
            try {
                assertThat(call(task, "back:8080")).isEqualTo("127.255.0.1 10.9.1.5");

                proxy.serve(endpoint("late", 80, AppProtocol.TCP, 9000), back);
                assertThat(call(task, "late:80")).isEqualTo("127.255.0.2 127.0.0.1");

                proxy.restart();
                assertThat(call(task, "back:8080")).isEqualTo("127.255.0.1 10.9.1.5");
                assertThat(call(task, "late:80")).isEqualTo("127.255.0.2 127.0.0.1");
                Process java = start(
                        prefix,
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Resolve.class.getName(),
                        "back");
                assertThat(java.inputReader().lines()).contains("127.255.0.1");
            } finally {
                task.destroyForcibly().waitFor();
            }
        }
    }
}
