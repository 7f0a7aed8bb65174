package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Three hosts and a client machine on one LAN, all network namespaces without a link to this machine. Host 1 has two
 * workers, and host 3 two more on its loopback. The tunnel ports only name things: no socket is opened here.
 */
final class Testbed implements AutoCloseable {
    static final String W1 = "192.0.2.1:61003";
    static final String W1B = "192.0.2.1:61013";
    static final String W2 = "192.0.2.2:61023";
    static final String W3 = "192.0.2.3:61033";
    static final String LOOPBACK1 = "127.0.0.1:61043";
    static final String LOOPBACK2 = "127.0.0.1:61053";
    static final int ENDPOINT_PORT = 5432;

    /** Answers each message with its name and the caller's address, on TCP and UDP. */
    private static final String SERVER = """
            import socket, sys, threading
            def start(f, *a): threading.Thread(target=f, args=a, daemon=True).start()
            def talk(c, peer):
                while c.recv(99): c.send(f'{sys.argv[1]} {peer}'.encode())
            def tcp(s):
                while True:
                    c, peer = s.accept(); start(talk, c, peer[0])
            def udp(s):
                while True:
                    _, peer = s.recvfrom(99); s.sendto(f'{sys.argv[1]} {peer[0]}'.encode(), peer)
            for port in 53, 80, 5432:
                start(tcp, socket.create_server((sys.argv[2], port)))
                s = socket.socket(type=socket.SOCK_DGRAM); s.bind((sys.argv[2], port)); start(udp, s)
            print('ready', flush=True); sys.stdin.read()
            """;

    /** Calls once for each line of input, over one socket; UDP always uses one source port. */
    private static final String CLIENT = """
            import socket, sys
            kind, host, port = sys.argv[1].split(':')
            s = socket.socket(type=socket.SOCK_DGRAM if kind == 'udp' else socket.SOCK_STREAM)
            if kind == 'udp': s.bind(('', 4000))
            s.settimeout(float(sys.argv[2]))
            try:
                s.connect((host, int(port)))
                for line in sys.stdin: s.send(b'?'); print(s.recv(99).decode(), flush=True)
            except OSError: print('none')
            """;

    private final String prefix = "gantry-test-" + ProcessHandle.current().pid() + "-";
    private final List<String> namespaces = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, DataPlane> workers = new TreeMap<>();
    private final Map<String, String> tasks = new TreeMap<>();

    void start() throws IOException {
        namespace("lan").batch("ip", List.of("link add br0 up type bridge"));
        for (int number : List.of(1, 2, 3, 100)) {
            Shell host = namespace("h" + number);
            shell("lan")
                    .batch(
                            "ip",
                            List.of("link add p%d up master br0 type veth peer name eth0 netns %sh%d"
                                    .formatted(number, prefix, number)));
            host.batch(
                    "ip", List.of("addr add 192.0.2." + number + "/24 dev eth0", "link set eth0 up", "link set lo up"));
            // As on a host with Docker.
            host.run("", "iptables", "-P", "FORWARD", "DROP");
        }
        restartWorkers();
    }

    private Shell namespace(String name) throws IOException {
        Shell.HOST.run("", "ip", "netns", "add", prefix + name);
        namespaces.add(prefix + name);
        return shell(name);
    }

    /** A host such as h1, or a task. */
    Shell shell(String name) {
        return Shell.in(tasks.getOrDefault(name, prefix + name));
    }

    void restartWorkers() {
        for (String worker : List.of(W1, W1B, W2, W3, LOOPBACK1, LOOPBACK2)) {
            Tunnel tunnel = Tunnel.parse(worker);
            String host = tunnel.isLoopback() ? "h3" : "h" + tunnel.address().substring(8);
            workers.put(worker, new DataPlane(shell(host), tunnel, 1450, "127.77.0.0/24", null));
        }
    }

    DataPlane worker(String tunnel) {
        return workers.get(tunnel);
    }

    /** Runs a shell script on a host or in a task. */
    String sh(String in, String script) throws IOException {
        return shell(in).run("", "sh", "-ec", script);
    }

    /** Sends each worker the VPCs in which it has tasks and their peers, and starts a server in each new task. */
    void apply(VpcNetwork... vpcs) throws IOException {
        for (var worker : workers.entrySet()) {
            List<IndexedVpc> all = Stream.of(vpcs).map(IndexedVpc::of).toList();
            List<IndexedVpc> own = all.stream()
                    .filter(vpc -> Stream.concat(Stream.of(vpc), PeeringLinks.peersOf(vpc.vpc(), all).stream())
                            .flatMap(each -> each.vpc().interfaces().stream())
                            .anyMatch(eni -> eni.tunnel().equals(worker.getKey())))
                    .toList();
            assertThat(worker.getValue().reconcile(own, new HostRules.Services(ENDPOINT_PORT, "192.0.2.100")))
                    .isEmpty();
        }
        for (VpcNetwork vpc : vpcs) {
            for (Interface eni : vpc.interfaces()) {
                if (!tasks.containsKey(eni.task())) {
                    var namespace = workers.get(eni.tunnel()).createNamespace(vpc, eni, "02:00:00:00:00:07");
                    tasks.put(eni.task(), namespace.getFileName().toString());
                    serve(eni.task(), "0.0.0.0");
                }
            }
        }
    }

    void serve(String name, String address) throws IOException {
        assertThat(python(name, SERVER, name, address).inputReader().readLine()).isEqualTo("ready");
    }

    /** A socket of {@code from} to a target such as {@code tcp:10.0.1.5:80}. */
    Process connect(String from, String target, double timeoutSeconds) throws IOException {
        return python(from, CLIENT, target, Double.toString(timeoutSeconds));
    }

    static String ask(Process client) throws IOException {
        try {
            client.outputWriter().write('\n');
            client.outputWriter().flush();
        } catch (IOException exited) {
            // It has printed why.
        }
        return client.inputReader().readLine();
    }

    /** The server's name and the address that it saw. */
    String call(String from, String target) throws IOException, InterruptedException {
        return call(from, target, 10);
    }

    boolean isDenied(String from, String target) throws IOException, InterruptedException {
        return call(from, target, 0.3).equals("none");
    }

    private String call(String from, String target, double timeoutSeconds) throws IOException, InterruptedException {
        Process client = connect(from, target, timeoutSeconds);
        String answer = ask(client);
        client.destroyForcibly().waitFor();
        return answer;
    }

    Process python(String in, String... scriptAndArguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("nsenter", "--net=" + shell(in).namespace(), "python3", "-S", "-c"));
        command.addAll(List.of(scriptAndArguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        processes.add(process);
        return process;
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroyForcibly);
        try {
            apply();
        } finally {
            Shell.HOST.delete(
                    namespaces.stream().map(name -> "netns del " + name).toList());
        }
    }
}
