package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.worker.logs.LogsClient;
import io.gantry.worker.logs.SpoolShipper;
import io.gantry.worker.network.DataPlane;
import io.gantry.worker.network.NetworkSettings;
import io.gantry.worker.network.Shell;
import io.gantry.worker.network.VpcNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Replaces real data-plane processes under load; needs root. */
@Timeout(240)
final class ReplacementTest {
    private static final String ARN = "arn:aws:ecs:us-east-1:123456789012:task/demo/t1";
    private static final String TASK_ADDRESS = "10.9.1.5";
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final List<VpcNetwork.Rule> ALL = List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null));

    /**
     * Serves port 8080 if its first argument says so. Calls each further one in a loop without retries, on a kept
     * connection if it ends in "+". Prints what failed once its input ends.
     */
    private static final String LOAD = """
            import http.client, http.server, sys, threading, time
            class Handler(http.server.BaseHTTPRequestHandler):
                protocol_version = 'HTTP/1.1'
                def log_message(self, *_): pass
                def do_GET(self):
                    time.sleep(0.01)
                    self.send_response(200); self.send_header('Content-Length', '0'); self.end_headers()
            if sys.argv[1] == 'serve':
                http.server.ThreadingHTTPServer.request_queue_size = 128
                server = http.server.ThreadingHTTPServer(('', 8080), Handler)
                threading.Thread(target=server.serve_forever, daemon=True).start()
            failures, ready, done = [], threading.Semaphore(0), threading.Event()
            def load(target):
                call, answered = http.client.HTTPConnection(target.rstrip('+'), timeout=30), 0
                while not done.wait(0.01):
                    try:
                        call.request('GET', '/'); response = call.getresponse(); response.read()
                        if response.status != 200: raise OSError(response.status)
                        answered += 1
                        if answered == 1: ready.release()
                        if not target.endswith('+'): call.close()
                    except Exception as failure:
                        call.close()
                        if answered: failures.append(f'{target} at {time.strftime("%X")}: {failure!r}')
            threads = [threading.Thread(target=load, args=[each], daemon=True) for each in sys.argv[2:]]
            for each in threads: each.start()
            print('ready' if all(ready.acquire(timeout=90) for _ in threads) else 'no answer', flush=True)
            sys.stdin.read(); done.set()
            for each in threads: each.join()
            print(failures[:20], flush=True)
            """;

    private final int port = TestPorts.reserve();
    private final String range = "127.80.%d.0/24".formatted(port % 256);
    private final String address = range.replace("0/24", "1");
    private final List<Process> loads = new ArrayList<>();
    private NetworkSettings.Mode mode = NetworkSettings.Mode.ENFORCED;
    private VpcNetworks networks;
    private BalancerHost host;
    private volatile boolean connected;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private void startWorker(String classPath) {
        if (host != null) {
            host.close();
            networks.close();
        }
        networks = new VpcNetworks(
                new NetworkSettings(mode, "127.0.0.1", port, 9051, null, range, List.of(), null),
                directory.resolve("network"),
                () -> 0);
        host = new BalancerHost(
                new DataPlaneProcess(directory, classPath),
                networks,
                _ -> {},
                _ -> {},
                _ -> {},
                () -> connected,
                new SpoolShipper(new LogsClient(null, List.of()), () -> null));
        host.restore(Set.of());
    }

    private GantryNetworkMessage state() {
        var group = new TargetGroupConfig(
                "g",
                Protocol.HTTP,
                "HTTP1",
                Map.of(),
                new TargetGroupConfig.HealthCheck(Protocol.HTTP, 0, "/", 30, 20, 2, 2, "200"),
                List.of(new TargetGroupConfig.Target("t", TASK_ADDRESS, 8080, true, false, true)));
        var forward = new ListenerRule.Forward(List.of(new ListenerRule.Weighted("g", 1)), 0);
        var listener = new BalancerConfig.Listener(
                "l",
                Protocol.HTTP,
                80,
                null,
                List.of(),
                List.of(),
                Map.of(),
                List.of(new ListenerRule("default", List.of(), forward, null, null)));
        var config = new BalancerConfig(
                "arn", BalancerConfig.Type.APPLICATION, "vpc-1", Map.of(), List.of(listener), List.of(group));
        var vpc = new VpcNetwork(
                "vpc-1",
                7,
                List.of("10.9.0.0/16"),
                List.of(eni("t1", TASK_ADDRESS), eni("node", "10.9.1.6")),
                List.of(new VpcNetwork.Group("sg-1", ALL, ALL)),
                List.of(new VpcNetwork.Balancer(address, List.of("node"), false)));
        var zone = new Zone("app.test.", List.of(RecordSet.simple("web.app.test", "A", 0, List.of(TASK_ADDRESS))));
        var client = new ServiceConnectNamespace.Client(
                "t1", TASK_ADDRESS, List.of(new ServiceConnectNamespace.Ingress(9000, 8080)));
        return new GantryNetworkMessage(
                List.of(vpc),
                List.of(new BalancerNode("node", address, ALL, List.of("node"), config)),
                new DnsConfig(
                        List.of(zone), List.of(new DnsConfig.VpcZones(7, List.of(0), List.of())), List.of(), List.of()),
                List.of(new ServiceConnectNamespace(
                        List.of(OneTaskProxy.endpoint("back", 80, AppProtocol.HTTP, 8080)), List.of(client))),
                1);
    }

    private VpcNetwork.Interface eni(String owner, String privateIp) {
        return new VpcNetwork.Interface(
                "eni-" + owner, owner, "127.0.0.1:" + port, privateIp, "10.9.1.0/24", null, true, List.of("sg-1"));
    }

    private Process load(List<String> prefix, String... arguments) throws IOException {
        Process load = new ProcessBuilder(Stream.of(prefix, List.of("python3", "-S", "-c", LOAD), List.of(arguments))
                        .flatMap(List::stream)
                        .toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        loads.add(load);
        assertThat(load.inputReader().readLine()).isEqualTo("ready");
        return load;
    }

    private static String failures(Process load) throws IOException {
        load.getOutputStream().close();
        return load.inputReader().readLine();
    }

    private ProcessHandle process(String lock) throws IOException {
        return ProcessHandle.of(
                        Long.parseLong(Files.readString(directory.resolve(lock)).strip()))
                .orElseThrow();
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        Await.seconds(240).everyMillis(50).until("the condition", condition);
    }

    private List<Integer> hostPorts() throws IOException {
        return new Shell(null)
                .run("", "ss", "-Hltn", "src", address)
                .lines()
                .map(line -> Integer.valueOf(line.split(" +", -1)[3].substring(address.length() + 1)))
                .distinct()
                .toList();
    }

    @Test
    @Tag("slow")
    void noRequestFailsWhileTwoBuildsTakeOverInTurn() throws Exception {
        takeOverTwiceFrom(CLASS_PATH + ":first");
    }

    @Test
    @Tag("upgrades")
    void noRequestFailsWhileTwoBuildsTakeOverFromRelease040() throws Exception {
        String tools = System.getenv()
                .getOrDefault("GANTRY_TEST_TOOLS", System.getProperty("user.home") + "/.cache/gantry/test-tools");
        Path jar = Path.of(tools, "release-0.4.0/distribution/lib/gantry-worker.jar");
        assertThat(jar).as("built by ./gantry test --suite upgrades").isRegularFile();
        takeOverTwiceFrom(jar.toString());
    }

    private void takeOverTwiceFrom(String classPath) throws Exception {
        startWorker(classPath);
        host.update(state());
        List<String> task = networks.tasks()
                .createNamespace(
                        AcsTask.run(ARN, "web", "1").networkMode("awsvpc").build());
        Process inside =
                load(task, "serve", address, address + "+", "back", TASK_ADDRESS + ":9000", "web.app.test:8080");
        Process outside = load(List.of(), "call", address, address + "+");
        Process tunnel = load(task, "call", TASK_ADDRESS + ":9000+");
        ProcessHandle first = process("data-plane/lock");

        startWorker(CLASS_PATH + ":second");
        awaitTrue(() -> Files.exists(directory.resolve("data-plane/alternate/desired.json")));
        Thread.sleep(2_000);
        assertThat(directory.resolve("data-plane/alternate/output"))
                .as("a successor before the worker is connected")
                .doesNotExist();
        connected = true;
        awaitTrue(() -> Files.exists(directory.resolve("data-plane/alternate/status.json")));
        connected = false;
        startWorker(CLASS_PATH + ":second");
        Thread.sleep(12_000);
        assertThat(first.isAlive())
                .as("the old process, while it has a connection")
                .isTrue();
        assertThat(hostPorts()).hasSize(2).allSatisfy(each -> assertThat(each).isBetween(61_000, 65_499));
        assertThat(failures(tunnel)).isEqualTo("[]");
        awaitTrue(() -> !first.isAlive());

        ProcessHandle second = process("data-plane/alternate/lock");
        Process pooled = load(task, "call", "back+");
        connected = true;
        startWorker(CLASS_PATH);
        awaitTrue(() -> !second.isAlive());
        // Until the redirects have expired.
        Thread.sleep(8_000);

        assertThat(Stream.of(failures(pooled), failures(outside), failures(inside)))
                .containsOnly("[]");
    }

    @Test
    @Tag("slow")
    void withEmulatedAwsvpcTheOldProcessStopsListening() throws Exception {
        mode = NetworkSettings.Mode.EMULATED;
        var rule = new ListenerRule(
                "default", List.of(), null, null, new ListenerRule.FixedResponse(200, "text/plain", "ok"));
        var listener = new BalancerConfig.Listener(
                "l", Protocol.HTTP, port, null, List.of(), List.of(), Map.of(), List.of(rule));
        var config = new BalancerConfig(
                "arn", BalancerConfig.Type.APPLICATION, "vpc-1", Map.of(), List.of(listener), List.of());
        startWorker(CLASS_PATH + ":first");
        host.update(new GantryNetworkMessage(
                state().vpcs(),
                List.of(new BalancerNode("node", address, ALL, List.of("node"), config)),
                DnsConfig.NONE,
                List.of(),
                1));
        Process kept = load(List.of(), "call", address + ':' + port + '+');
        ProcessHandle first = process("data-plane/lock");

        connected = true;
        startWorker(CLASS_PATH);
        awaitTrue(() -> !first.isAlive());

        assertThat(failures(kept)).isEqualTo("[]");
    }

    @AfterEach
    void removeEverything() throws Exception {
        loads.forEach(Process::destroyForcibly);
        if (host != null) {
            host.close();
            networks.close();
        }
        new DataPlaneProcess(directory).stop();
        DataPlane.remove(port);
    }
}
