package io.gantry.worker.network;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.time.LoopThread;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.worker.linux.Syscalls;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.runtime.TaskNetworks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the control plane's desired state of VPCs to this machine. One thread makes all changes; it skips states that
 * were superseded and retries what failed. The {@link HostMonitor} shares it.
 */
public final class VpcNetworks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(VpcNetworks.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A change waits behind others, and each tool that they run has a timeout of its own. */
    private static final Duration MAX_LOOP_WAIT = Duration.ofMinutes(10);

    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Duration RESOLVER_POLL = Duration.ofMillis(200);

    private final NetworkSettings settings;
    private final Path directory;
    private final IntSupplier endpointPort;
    private final Tunnel tunnel;
    private final ServiceConnectTasks serviceConnect;

    /** What keeps it from enforcing security groups; null if nothing does, or if it may do without them. */
    private final @Nullable String lacks;

    /** Null if awsvpc is emulated. */
    private final @Nullable DataPlane plane;

    /** Null if this worker cannot encrypt traffic. */
    private final @Nullable WireGuardIdentity identity;

    private final LoopThread loop = new LoopThread("network");
    private final AtomicReference<@Nullable Desired> pending = new AtomicReference<>();
    private final HostMonitor monitor = new HostMonitor(loop);
    private @Nullable Desired latest;
    private boolean retrying;
    private volatile Applied applied = new Applied(List.of(), Map.of(), new CountDownLatch(1));

    /** The outcome of one reconciliation, with errors by VPC id. */
    private record Applied(List<IndexedVpc> vpcs, Map<String, String> errors, CountDownLatch superseded) {}

    private record Desired(List<VpcNetwork> vpcs, DnsConfig dns, boolean restored) {}

    record Attachment(VpcNetwork vpc, Interface eni) {}

    /**
     * Changes nothing on the machine before the first {@link #update}.
     *
     * @param directory for the files of tasks
     * @param endpointPort the metadata endpoint's port on the loopback; 0 if there is none
     * @throws IllegalStateException if awsvpc is to be enforced and cannot be
     */
    public VpcNetworks(NetworkSettings settings, Path directory, IntSupplier endpointPort) {
        this.settings = settings;
        this.directory = directory.toAbsolutePath();
        serviceConnect = new ServiceConnectTasks(this.directory.resolve("service-connect"));
        this.endpointPort = endpointPort;
        tunnel = new Tunnel(settings.tunnelAddress(), settings.tunnelPort());
        String missing = settings.mode() == Mode.EMULATED ? null : HostNetwork.lacksForAwsvpc();
        boolean trial = !Syscalls.isRoot() && tunnel.isLoopback();
        lacks = trial ? null : missing;
        boolean enforced = isEnforced(settings.mode(), missing, lacks == null);
        identity = enforced ? identity(tunnel, this.directory.resolve("wireguard.key")) : null;
        plane = enforced ? dataPlane(settings, tunnel, identity) : null;
        String range = settings.balancerRange();
        if (plane != null && range != null && !BalancerFronts.isLoopback(range) && Shell.find("keepalived") == null) {
            throw new IllegalStateException("balancer-range " + range + " needs keepalived, which is not installed");
        }
    }

    private static boolean isEnforced(Mode mode, @Nullable String missing, boolean mayEmulate) {
        String unsupportedReason =
                mode == Mode.EMULATED ? "the setting awsvpc says so" : missing == null ? null : "it needs " + missing;
        if (unsupportedReason != null && mode == Mode.ENFORCED) {
            throw new IllegalStateException("network mode awsvpc cannot be enforced: " + unsupportedReason);
        }
        if (unsupportedReason != null) {
            log.atWarn()
                    .addKeyValue("why", unsupportedReason)
                    .log(
                            mayEmulate
                                    ? "awsvpc is emulated: " + HostNetwork.EMULATION_LIMITS
                                    : "this worker takes no awsvpc task and no load balancer");
        }
        return unsupportedReason == null;
    }

    public boolean isEnforced() {
        return plane != null;
    }

    private static @Nullable WireGuardIdentity identity(Tunnel tunnel, Path file) {
        if (tunnel.isLoopback()) {
            return null;
        }
        String unsupportedReason = tunnel.wireGuardPort() > 65_535
                ? "it needs the port after tunnel-port"
                : WireGuardIdentity.unsupportedReason();
        if (unsupportedReason != null) {
            log.atInfo().addKeyValue("why", unsupportedReason).log("this worker cannot encrypt traffic");
            return null;
        }
        try {
            return WireGuardIdentity.load(file);
        } catch (IOException failure) {
            throw new IllegalStateException("cannot keep the WireGuard key: " + failure, failure);
        }
    }

    private static DataPlane dataPlane(NetworkSettings settings, Tunnel tunnel, @Nullable WireGuardIdentity identity) {
        try {
            return new DataPlane(
                    Shell.HOST,
                    tunnel,
                    HostNetwork.mtu(tunnel.address(), settings.tunnelMtu()),
                    settings.loopbackBalancers(),
                    identity);
        } catch (IOException failure) {
            throw new IllegalStateException(failure.getMessage(), failure);
        }
    }

    public TaskAttachments tasks() {
        return new TaskAttachments(this, plane, tunnel, directory);
    }

    public ListenerWiring listeners() {
        return new ListenerWiring(this, plane, settings.dnsListener());
    }

    /** The addresses of this machine on which internet-facing balancers listen. */
    public List<String> balancerAddresses() {
        return settings.balancerAddresses().stream()
                .map(BalancerAddress::local)
                .distinct()
                .toList();
    }

    public ServiceConnectTasks serviceConnect() {
        return serviceConnect;
    }

    /** The attributes with which the worker registers. */
    public Map<String, String> attributes() {
        Map<String, String> attributes = new TreeMap<>();
        attributes.put(VpcNetwork.MODE_ATTRIBUTE, plane == null ? "emulated" : "enforced");
        if (plane != null) {
            attributes.put(VpcNetwork.TUNNEL_ATTRIBUTE, tunnel.toString());
        } else {
            attributes.put(VpcNetwork.ADDRESS_ATTRIBUTE, tunnel.address());
        }
        if (lacks != null) {
            attributes.put(VpcNetwork.LACKS_ATTRIBUTE, lacks);
        }
        if (identity != null) {
            attributes.put(VpcNetwork.KEY_ATTRIBUTE, identity.publicKey().hex());
            attributes.put(HostGuarantee.TRAFFIC_ENCRYPTION.capability(), "true");
        }
        String range = plane == null ? settings.loopbackBalancers() : settings.balancerRange();
        if (range != null) {
            attributes.put(BalancerNode.RANGE_ATTRIBUTE, range);
        }
        attributes.putAll(BalancerAddress.attributes(settings.balancerAddresses()));
        if (settings.publicRange() != null) {
            attributes.put(VpcNetwork.PUBLIC_RANGE_ATTRIBUTE, settings.publicRange());
        }
        if (settings.dnsListener() != null) {
            attributes.put(DnsConfig.LISTENER_ATTRIBUTE, settings.dnsListener().toString());
        }
        return attributes;
    }

    /** Replaces the desired state; returns at once. */
    public void update(List<VpcNetwork> vpcs, DnsConfig dns) {
        pending.set(new Desired(vpcs, dns, false));
        loop.run(this::reconcile);
    }

    /** As {@link #update}, for a state from the worker's disk, which may be outdated. */
    public void restore(List<VpcNetwork> vpcs, DnsConfig dns) {
        pending.set(new Desired(vpcs, dns, true));
        loop.run(this::reconcile);
    }

    private void reconcile() {
        Desired desired = pending.getAndSet(null);
        if (desired == null) {
            return;
        }
        List<IndexedVpc> vpcs = desired.vpcs().stream().map(this::index).toList();
        latest = desired;
        if (plane != null) {
            monitor.watch(plane, !vpcs.isEmpty(), this::reconcileAgain);
            plane.routePublicAddresses(!desired.restored());
            plane.resolveIn(
                    desired.dns().vpcs().stream().map(DnsConfig.VpcZones::vni).collect(Collectors.toSet()));
        }
        Map<String, String> errors = apply(vpcs);
        Applied previous = applied;
        applied = new Applied(vpcs, errors, new CountDownLatch(1));
        previous.superseded().countDown();
        if (!errors.isEmpty()) {
            boolean starting = errors.values().stream().allMatch(ResolverRoute.STARTING::equals);
            if (!starting && !errors.equals(previous.errors())) {
                log.atWarn().addKeyValue("errors", errors).log("VPC state not applied, retrying");
            }
            pending.compareAndSet(null, desired);
            if (!retrying) {
                retrying = true;
                loop.after(starting ? RESOLVER_POLL : RETRY, this::retry);
            }
        }
    }

    private IndexedVpc index(VpcNetwork vpc) {
        return applied.vpcs().stream()
                .filter(known -> known.vpc().id().equals(vpc.id()))
                .findFirst()
                .map(known -> known.with(vpc))
                .orElseGet(() -> IndexedVpc.of(vpc));
    }

    private void reconcileAgain() {
        pending.compareAndSet(null, latest);
        reconcile();
    }

    /** The problems of this worker's network that it cannot repair. */
    public List<Finding> findings() {
        var findings = new ArrayList<>(monitor.findings());
        applied.errors()
                .forEach((subject, error) -> findings.add(HostCheck.NETWORK.error(
                        "the network of %s is not applied: %s".formatted(subject, error),
                        "remove the cause on this machine; the worker keeps retrying")));
        return findings;
    }

    private void retry() {
        retrying = false;
        reconcile();
    }

    private Map<String, String> apply(List<IndexedVpc> vpcs) {
        try {
            return plane == null
                    ? Map.of()
                    : plane.reconcile(vpcs, new HostRules.Services(endpointPort.getAsInt(), monitor.resolver()));
        } catch (IOException | RuntimeException failure) {
            Map<String, String> errors = new TreeMap<>(Map.of("host", failure.toString()));
            vpcs.forEach(vpc -> errors.put(vpc.vpc().id(), String.valueOf(failure.getMessage())));
            return errors;
        }
    }

    /** Waits until the interface of the task is known, and its VPC is applied. */
    Attachment attachment(AcsTask task) throws InterruptedException {
        String id = task.arn().substring(task.arn().lastIndexOf('/') + 1);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        boolean late = false;
        while (true) {
            // The last check waits for the changes that are under way.
            Applied state = late ? onLoop(() -> applied) : applied;
            Attachment found = find(state.vpcs(), id);
            String error = found == null
                    ? "the control plane has not sent its network interface"
                    : state.errors().get(found.vpc().id());
            if (found != null && error == null) {
                return found;
            }
            if (late) {
                throw TaskNetworks.failure(String.valueOf(error));
            }
            late = !state.superseded().await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /** The interface of a task or balancer node in the state that was applied last. */
    @Nullable Attachment find(String owner) {
        return find(applied.vpcs(), owner);
    }

    private static @Nullable Attachment find(List<IndexedVpc> vpcs, String taskId) {
        for (IndexedVpc index : vpcs) {
            Interface eni = index.byOwner().find(taskId);
            if (eni != null) {
                return new Attachment(index.vpc(), eni);
            }
        }
        return null;
    }

    <T> T onLoop(Callable<T> change) throws InterruptedException {
        var result = new FutureTask<>(change);
        loop.run(result);
        try {
            return result.get(MAX_LOOP_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failure) {
            throw TaskNetworks.failure(String.valueOf(
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage()));
        } catch (TimeoutException late) {
            result.cancel(false);
            throw TaskNetworks.failure("timed out after " + MAX_LOOP_WAIT.toSeconds() + " s");
        }
    }

    /** Leaves the routers in place, so that the tasks keep their network. */
    @Override
    public void close() {
        loop.close();
    }
}
