package io.gantry.launcher.local;

import com.sun.management.OperatingSystemMXBean;
import io.gantry.common.config.Settings;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import io.gantry.worker.network.NetworkSettings;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What belongs together on this machine. Its shape is written down when it first comes up, and holds until its data is
 * wiped.
 *
 * @param port the first of all ports
 * @param nodes how many nodes founded the control plane
 * @param names of the nodes that it has now
 * @param region that it is founded with, and that its workers are in
 * @param jumboFrames false if an earlier release founded it, because all workers need the same MTU
 */
public record Installation(
        Layout layout,
        int port,
        int nodes,
        int workers,
        ContainerEngineKind engine,
        List<String> names,
        String region,
        boolean jumboFrames) {
    /** The cluster of this machine's workers. */
    public static final String CLUSTER = "default";

    public static final int DEFAULT_PORT = 8700;

    /** Lets a stack of a dozen small Fargate tasks deploy on a machine with two cores. */
    private static final int MIN_WORKER_CPU = 4_096;

    private static final int STEP = 10;
    private static final int TUNNEL_PORT_OFFSET = 3;
    private static final int METRICS_PORT_OFFSET = 4;
    private static final int ZONES = 3;
    private static final Pattern NODE = Pattern.compile("n([1-9][0-9]?)");

    public Installation {
        names = List.copyOf(names);
    }

    /** As it is when it is founded. */
    public Installation(Layout layout, int port, int nodes, int workers, ContainerEngineKind engine) {
        this(layout, port, nodes, workers, engine, founders(nodes), chosenRegion(), true);
    }

    private static String chosenRegion() {
        Settings environment = Settings.of(null, System.getenv());
        return environment.build(() -> environment.region("REGION", "us-east-1"));
    }

    private static List<String> founders(int nodes) {
        return IntStream.rangeClosed(1, nodes).mapToObj(number -> "n" + number).toList();
    }

    /** What runs the containers. */
    public enum ContainerEngineKind {
        DOCKER,
        PROCESS
    }

    public static boolean exists(Layout layout) {
        return Files.exists(layout.description());
    }

    public static Installation open(Layout layout) {
        if (!exists(layout)) {
            throw new Failure("Nothing is installed in %s yet; \"gantry up\" or \"gantry quickstart\" does that."
                    .formatted(layout.home()));
        }
        Settings written = Settings.of(layout.description(), Map.of());
        return written.build(() -> new Installation(
                layout,
                written.integer("PORT", DEFAULT_PORT, 1, 65_000),
                written.integer("NODES", 3, 1, 9),
                written.integer("WORKERS", 2, 0, 50),
                written.choice("ENGINE", ContainerEngineKind.class, ContainerEngineKind.DOCKER),
                names(written),
                written.region("REGION", chosenRegion()),
                written.flag("JUMBO_FRAMES", false)));
    }

    private static List<String> names(Settings written) {
        List<String> names = written.list("MEMBERS", name -> name);
        return names.isEmpty() ? founders(written.integer("NODES", 3, 1, 9)) : names;
    }

    /** With a node more. */
    Installation with(String name) {
        var more = new ArrayList<>(names);
        more.add(name);
        more.sort(Comparator.comparingInt(each -> node(each).port()));
        return new Installation(layout, port, nodes, workers, engine, more, region, jumboFrames);
    }

    /** With a single node, as a recovered control plane has it. */
    public Installation only(String name) {
        return new Installation(layout, port, nodes, workers, engine, List.of(name), region, jumboFrames);
    }

    /** With a node less. */
    Installation without(String name) {
        var less = new ArrayList<>(names);
        less.remove(name);
        return new Installation(layout, port, nodes, workers, engine, less, region, jumboFrames);
    }

    /** A node of the control plane, present or not: each has ports of its own. */
    static LocalProcess node(int port, int nodes, int workers, String name) {
        Matcher matcher = NODE.matcher(name);
        if (!matcher.matches()) {
            throw new Failure("Nodes of this machine are called n1, n2 ... n99, not %s.".formatted(name));
        }
        int number = Integer.parseInt(matcher.group(1));
        int place = number <= nodes ? number - 1 : workers + number - 1;
        return new LocalProcess(name, Kind.CONTROL_PLANE, port + place * STEP);
    }

    LocalProcess node(String name) {
        return node(port, nodes, workers, name);
    }

    public void save() {
        layout.create();
        Layout.write(
                layout.description(),
                """
                # Made by "gantry up"; "gantry down --wipe" removes it.
                port: %d
                nodes: %d
                workers: %d
                engine: %s
                members: %s
                region: %s
                """.formatted(port, nodes, workers, engineName(), String.join(",", names), region)
                        + (jumboFrames ? "jumbo-frames: true\n" : ""));
        members().forEach(this::saveConfig);
    }

    /** Brings a member's settings up to date, and keeps what users have edited. */
    void saveConfig(LocalProcess member) {
        ProcessConfigFile.update(layout.config(member), config(member));
    }

    public String engineName() {
        return engine == ContainerEngineKind.DOCKER ? "docker" : "process";
    }

    public List<LocalProcess> controlPlane() {
        return names.stream().map(this::node).toList();
    }

    public List<LocalProcess> workerMembers() {
        var members = new ArrayList<LocalProcess>();
        for (int i = 0; i < workers; i++) {
            members.add(new LocalProcess("w" + (i + 1), Kind.WORKER, port + (nodes + i) * STEP));
        }
        return members;
    }

    public List<LocalProcess> members() {
        var members = new ArrayList<>(controlPlane());
        members.addAll(workerMembers());
        return members;
    }

    public LocalProcess member(String name) {
        return members().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Failure("There is no %s, only %s.".formatted(name, known())));
    }

    private String known() {
        return members().stream().map(LocalProcess::name).collect(Collectors.joining(", "));
    }

    private String config(LocalProcess member) {
        return member.isNode() ? nodeConfig(member) : workerConfig(member);
    }

    private String nodeConfig(LocalProcess node) {
        if (!names.equals(founders(nodes))) {
            // A node that has lost its data must not found another control plane.
            return joinerConfig(node);
        }
        String peers = controlPlane().stream()
                .map(peer -> "  - %s=%s:%d".formatted(peer.name(), LocalProcess.HOST, peer.port()))
                .collect(Collectors.joining("\n"));
        return """
                node-id: %s
                data-dir: %s
                peers:
                %s
                region: %s
                clock-offset-file: %s
                """.formatted(
                        node.name(),
                        quoted(layout.data(node).toString()),
                        peers,
                        region,
                        quoted(layout.clockOffset(node).toString()));
    }

    private String joinerConfig(LocalProcess node) {
        String others = controlPlane().stream()
                .filter(other -> !other.name().equals(node.name()))
                .map(other -> "  - %s:%d\n".formatted(LocalProcess.HOST, other.port()))
                .collect(Collectors.joining());
        return """
        node-id: %s
        data-dir: %s
        address: %s:%d
        %s""".formatted(
                        node.name(),
                        quoted(layout.data(node).toString()),
                        LocalProcess.HOST,
                        node.port(),
                        others.isEmpty() ? "" : "join:\n" + others);
    }

    /** Writes the settings of a node that is to be added to the others. */
    void saveJoiner(LocalProcess node) {
        ProcessConfigFile.update(layout.config(node), joinerConfig(node));
    }

    private String workerConfig(LocalProcess worker) {
        var machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        String endpoints =
                controlPlane().stream().map(node -> "  - " + node.url()).collect(Collectors.joining("\n"));
        return """
                data-dir: %s
                endpoints:
                %s
                cluster: default
                region: %s
                zone: %s
                credentials-file: %s
                efs-dir: %s
                engine: %s
                # An image that was built on this machine needs no registry.
                image-pull-behavior: prefer-local
                # The workers share this machine. On a small one they offer more CPU than it has.
                cpu: %d
                memory: %d
                metadata-port: %d
                metrics-address: 127.0.0.1:%d
                %sattributes: %s=%s
                clock-offset-file: %s
                """.formatted(
                        quoted(layout.data(worker).toString()),
                        endpoints,
                        region,
                        zone(worker),
                        quoted(credentialsOf(worker).toString()),
                        quoted(layout.efs().toString()),
                        engineName(),
                        Math.max(MIN_WORKER_CPU, machine.getAvailableProcessors() * 1_024 / workers),
                        (machine.getTotalMemorySize() >> 20) / workers,
                        worker.port(),
                        worker.port() + METRICS_PORT_OFFSET,
                        networkSettings(worker),
                        ShortText.WORKER_NAME,
                        worker.name(),
                        quoted(layout.clockOffset(worker).toString()));
    }

    /** A worker uses the root key until "gantry up" has created its own. */
    private Path credentialsOf(LocalProcess worker) {
        Path own = layout.workerCredentials(worker);
        return Files.exists(own) ? own : layout.credentials(controlPlane().getFirst());
    }

    private String networkSettings(LocalProcess worker) {
        return """
  awsvpc: auto
  tunnel-address: %s
  tunnel-port: %d
  public-range: %s
  balancer-range: %s
  """.formatted(LocalProcess.HOST, tunnelPort(worker), publicRange(worker), balancerRange())
                + (jumboFrames ? "tunnel-mtu: " + NetworkSettings.MAX_TUNNEL_MTU + '\n' : "");
    }

    static int tunnelPort(LocalProcess worker) {
        return worker.port() + TUNNEL_PORT_OFFSET;
    }

    /** Installations on other ports get ranges derived from their ports, so that none overlap. */
    private String publicRange(LocalProcess worker) {
        return port == DEFAULT_PORT
                ? "127.77.%d.0/24".formatted(workerMembers().indexOf(worker) + 1)
                : rangeOf(worker.port());
    }

    /** The first port is a node's, so no worker has this range for its tasks. */
    private String balancerRange() {
        return port == DEFAULT_PORT ? "127.77.0.0/24" : rangeOf(port);
    }

    private static String rangeOf(int port) {
        int block = port / STEP;
        return "127.%d.%d.0/24".formatted(100 + block / 256, block % 256);
    }

    /** The workers stand for machines in different zones. */
    private String zone(LocalProcess worker) {
        return region + (char) ('a' + workerMembers().indexOf(worker) % ZONES);
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
