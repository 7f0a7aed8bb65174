package io.gantry.worker.network;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.WholeFile;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.HostPortAccess;
import io.gantry.common.model.HostPortAccess.Mode;
import io.gantry.common.model.IpRange;
import io.gantry.common.time.LoopThread;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.core.PortBinding;
import io.gantry.worker.core.RuntimeFacts;
import io.gantry.worker.runtime.HostPortGuard;
import io.gantry.worker.runtime.TaskNetworks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Keeps the nftables table that restricts the host ports of a worker's tasks. The table outlives the worker, and a file
 * has the callers, so that a restarted worker can repair it without a node.
 */
public final class HostPortFilter implements HostPortGuard, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HostPortFilter.class);

    private static final Duration POLL = Duration.ofMillis(500);
    private static final int POLLS_PER_REPAIR = 6;

    /**
     * The worker's containers.
     *
     * @param isolated whether those in network mode bridge have a network of their own
     * @param processes tells whether a process belongs to one of some running containers
     */
    public record Containers(
            Supplier<AgentState> state, boolean isolated, Function<Set<ContainerKey>, LongPredicate> processes) {}

    private final HostPortSettings settings;
    private final String table;
    private final Containers containers;
    private final Path file;
    private final Supplier<List<URI>> nodes;
    private final LoopThread loop = new LoopThread("host-ports");
    private final HostSockets sockets = new HostSockets();

    /** The ports that were restricted before their containers started. */
    private final Map<ContainerKey, Set<HostPort>> reserved = new HashMap<>();

    /** With the addresses of the nodes; null until a node has sent it to this worker or an earlier one. */
    private @Nullable HostPortAccess access;

    private List<?> appliedInputs = List.of();
    private String appliedScript = "";
    private volatile @Nullable HostPortAccess received;
    private volatile @Nullable String error;

    /** Touched only on the loop. */
    private List<?> resolved = List.of();

    /** Changes nothing on the machine before {@link #start}. */
    public HostPortFilter(
            HostPortSettings settings, String agentId, Path file, Supplier<List<URI>> nodes, Containers containers) {
        this.containers = containers;
        this.settings = settings;
        this.file = file;
        this.nodes = nodes;
        table = HostPortRules.table(agentId);
        try {
            access = AcsJson.mapper().readValue(Files.readAllBytes(file), HostPortAccess.class);
        } catch (NoSuchFileException firstStart) {
            access = null;
        } catch (IOException | JacksonException unreadable) {
            log.atWarn().addKeyValue("path", file).log("the callers of host ports cannot be read; ignored");
        }
    }

    /** Removes the table of a stopped worker whose tasks are gone. */
    public static void remove(String agentId) throws IOException {
        if (Shell.find("nft") != null) {
            Shell.HOST.succeeds(HostPortRules.removal(HostPortRules.table(agentId)), "nft", "-f", "-");
        }
    }

    public HostPortSettings settings() {
        return settings;
    }

    /** Call it once the state has the adopted containers. */
    public void start() {
        if (settings.mode() == Mode.FILTERED) {

            loop.run(() -> poll(0));
        }
    }

    /** Takes the callers that a node has sent; returns at once. */
    public void update(@Nullable HostPortAccess latest) {
        if (latest != null) {
            received = latest;
        }
    }

    @Override
    public @Nullable String bindAddress() {
        return settings.mode() == Mode.LOOPBACK ? "127.0.0.1" : null;
    }

    @Override
    public void restrict(ContainerKey container, Collection<HostPort> ports) throws IOException {
        if (!ports.isEmpty() && settings.mode() == Mode.UNAVAILABLE) {
            throw TaskNetworks.failure(
                    "this worker lacks %s, so it cannot restrict host ports".formatted(settings.lacks()));
        }
        if (!ports.isEmpty() && settings.mode() == Mode.FILTERED) {
            // A task that names the port of another server, such as SSH, must not close it.
            var free = new HashSet<>(ports);
            free.removeAll(Set.copyOf(HostSockets.servers().values()));
            synchronized (this) {
                reserved.put(container, free);
                reconcile();
            }
        }
    }

    public List<Finding> findings() {
        String latest = error;
        return latest == null
                ? List.of()
                : List.of(HostCheck.NETWORK.error(
                        "host ports are not restricted: " + latest,
                        "remove the cause on this machine; the worker keeps retrying"));
    }

    private void poll(int count) {
        try {
            takeReceived();
            synchronized (this) {
                if (count == 0 && HostFilter.lacksRules(Shell.HOST, "inet", table, appliedScript)) {
                    log.atWarn().addKeyValue("table", table).log("restoring nftables rules");
                    appliedInputs = List.of();
                }
                reconcile();
            }
            error = null;
        } catch (IOException failure) {
            if (error == null && !Thread.currentThread().isInterrupted()) {
                log.atWarn().addKeyValue("error", failure.getMessage()).log("host ports not restricted, retrying");
            }
            error = String.valueOf(failure.getMessage());
        } finally {
            loop.after(POLL, () -> poll((count + 1) % POLLS_PER_REPAIR));
        }
    }

    private void takeReceived() {
        HostPortAccess latest = received;
        List<URI> current = nodes.get();
        if (latest == null || resolved.equals(List.of(latest, current))) {
            return;
        }
        resolved = List.of(latest, current);
        var next = new HostPortAccess(
                Stream.concat(latest.machines().stream(), current.stream().flatMap(HostPortFilter::addresses))
                        .distinct()
                        .toList(),
                latest.ingress());
        synchronized (this) {
            access = next;
        }
        try {
            WholeFile.write(file, AcsJson.mapper().writeValueAsBytes(next));
        } catch (IOException failure) {
            log.atWarn().addKeyValue("error", failure.toString()).log("the callers of host ports are not stored");
        }
    }

    private static Stream<String> addresses(URI node) {
        try {
            return Stream.of(InetAddress.getAllByName(node.getHost())).map(IpRange::format);
        } catch (UnknownHostException unknown) {
            return Stream.empty();
        }
    }

    private void reconcile() throws IOException {
        HostPortAccess callers = access != null ? access : received;
        if (callers == null) {
            // Without the other workers' addresses, the rules would cut running tasks off from their balancers.
            return;
        }
        Set<HostPort> ports = ports();

        List<?> inputs = ports.isEmpty() ? List.of(ports) : List.of(ports, callers);
        if (!inputs.equals(appliedInputs)) {
            String script = HostPortRules.render(table, ports, callers, settings.ranges());
            Shell.HOST.run(script, "nft", "-f", "-");
            appliedInputs = inputs;
            appliedScript = script;
        }
    }

    private Set<HostPort> ports() throws IOException {
        var alive = new HashSet<ContainerKey>();
        var sharing = new HashSet<ContainerKey>();
        var published = new HashSet<HostPort>();
        var declared = new HashSet<HostPort>();
        for (LocalTask task : containers.state().get().open().values().toList()) {
            boolean shares = !containers.isolated() || "host".equals(task.spec().networkMode());
            for (LocalContainer container :
                    TaskNetworks.isAwsvpc(task.spec()) ? List.<LocalContainer>of() : task.containers()) {
                if (container.phase() != LocalContainer.Phase.STOPPED) {
                    ContainerKey key = task.key(container);
                    alive.add(key);
                    RuntimeFacts facts = container.facts();
                    Set<HostPort> ports = shares ? declared : published;
                    ports.addAll(PortBinding.hostPorts(facts == null ? List.of() : facts.bindings()));
                    if (shares && facts != null && container.phase() != LocalContainer.Phase.STARTING) {
                        sharing.add(key);
                    }
                }
            }
        }
        reserved.keySet().retainAll(alive);
        HostSockets.Ports listening = sockets.find(sharing, containers.processes());
        declared.removeAll(listening.ofOthers());
        return Stream.of(
                        published,
                        declared,
                        listening.ofTasks(),
                        reserved.values().stream().flatMap(Set::stream).toList())
                .flatMap(Collection::stream)
                .collect(Collectors.toSet());
    }

    /** Leaves the rules in place, as the tasks run on. */
    @Override
    public void close() {
        loop.close();
    }
}
