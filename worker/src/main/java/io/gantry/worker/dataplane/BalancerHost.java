package io.gantry.worker.dataplane;

import io.gantry.common.acs.AcsMessage.GantryBalancerMessage;
import io.gantry.common.acs.AcsMessage.GantryIdleTaskMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.TcsMessage.GantryTrafficMessage;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.time.LoopThread;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import io.gantry.worker.dataplane.DataPlaneFiles.Status;
import io.gantry.worker.fence.BootTime;
import io.gantry.worker.logs.SpoolShipper;
import io.gantry.worker.network.VpcNetworks;
import io.gantry.worker.network.WiredBalancerNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker's side of its data plane: wires the balancer nodes, writes the desired state, keeps the process running
 * and passes its status on. The process runs, and is polled, only while it has something to serve.
 */
public final class BalancerHost implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BalancerHost.class);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Replacement processes;
    private final StoredNetworks stored;
    private final VpcNetworks networks;
    private final Consumer<GantryBalancerMessage> reports;
    private final Consumer<GantryTrafficMessage> traffic;
    private final BooleanSupplier connected;
    private final SpoolShipper accessLogs;
    private final DrainingTasks draining;
    private final SuccessorDelay successorDelay = new SuccessorDelay(System.nanoTime());
    private final LoopThread loop = new LoopThread("balancers");
    private final AtomicReference<@Nullable GantryNetworkMessage> pending = new AtomicReference<>();

    private final Map<DataPlaneFiles, StateFile<Desired>> desiredFiles = new HashMap<>();
    private final Map<DataPlaneFiles, StateFile<Status>> statusFiles = new HashMap<>();
    private List<BalancerNode> balancerNodes = List.of();
    private Map<String, String> wiringErrors = Map.of();

    /** The status that was reported; null to report again. */
    private @Nullable Status reported;

    private boolean started;
    private boolean exited;
    private boolean polling;
    private boolean wasReplacing;
    private long nextStartNanos = System.nanoTime();
    private long nextTouchNanos = System.nanoTime();

    /** Adopts the data plane of an earlier worker with the same directory. */
    public BalancerHost(
            Path workerDirectory,
            VpcNetworks networks,
            Consumer<GantryBalancerMessage> reports,
            Consumer<GantryTrafficMessage> traffic,
            Consumer<GantryIdleTaskMessage> idleTasks,
            BooleanSupplier connected,
            SpoolShipper accessLogs) {
        this(
                new DataPlaneProcess(
                        workerDirectory,
                        networks.balancerAddresses().stream().anyMatch(address -> address.contains(":"))),
                networks,
                reports,
                traffic,
                idleTasks,
                connected,
                accessLogs);
    }

    BalancerHost(
            DataPlaneProcess process,
            VpcNetworks networks,
            Consumer<GantryBalancerMessage> reports,
            Consumer<GantryTrafficMessage> traffic,
            Consumer<GantryIdleTaskMessage> idleTasks,
            BooleanSupplier connected,
            SpoolShipper accessLogs) {
        this.accessLogs = accessLogs;
        processes = new Replacement(process);
        stored = new StoredNetworks(
                process.files().networks(), BootTime.ofMachine().boot());
        this.networks = networks;
        this.reports = reports;
        this.traffic = traffic;
        this.connected = connected;
        draining = new DrainingTasks(networks.serviceConnect().directory(), loop, idleTasks);
        loop.run(this::startPolling);
    }

    private DataPlaneFiles files() {
        return processes.current().files();
    }

    /**
     * Applies the state that an earlier worker received last; call it before the first update.
     *
     * @param taskIds of the running {@code awsvpc} tasks
     */
    public void restore(Set<String> taskIds) {
        GantryNetworkMessage message = stored.read(taskIds);
        if (message != null) {
            networks.serviceConnect().update(message.serviceConnect());
            networks.restore(message.vpcs(), message.dns());
            pending.set(message);
            loop.run(this::reconcile);
        }
    }

    /** Stores the desired state of VPCs and balancers, and applies it in the background. */
    public void update(GantryNetworkMessage message) {
        stored.write(message);
        // First, because a task starts as soon as its VPC is applied.
        networks.serviceConnect().update(message.serviceConnect());
        networks.update(message.vpcs(), message.dns());
        pending.set(message);
        loop.run(this::reconcile);
    }

    private void reconcile() {
        GantryNetworkMessage message = pending.getAndSet(null);
        if (message == null) {
            return;
        }
        var errors = new TreeMap<String, String>();
        boolean failed = false;
        try {
            apply(message, errors);
        } catch (IOException | RuntimeException failure) {
            failed = true;
            message.balancers().forEach(node -> errors.put(node.id(), failure.toString()));
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            return;
        }
        if (!errors.isEmpty() && !errors.equals(wiringErrors)) {
            log.atWarn().addKeyValue("errors", errors).log("data plane not applied, retrying");
        }
        if (failed || !errors.isEmpty()) {
            pending.compareAndSet(null, message);
            loop.after(RETRY, this::reconcile);
        }
        draining.update(message.serviceConnect());
        balancerNodes = message.balancers();
        wiringErrors = errors;
        // Each new session starts with a message, and knows no report yet.
        reported = null;
        startPolling();
    }

    private void apply(GantryNetworkMessage message, Map<String, String> errors)
            throws IOException, InterruptedException {
        networks.serviceConnect().removeStale();
        networks.listeners().wireBridgeTasks(message.serviceConnect(), errors);
        boolean running = Files.exists(files().desired());
        List<WiredBalancerNode> wired = running || !message.balancers().isEmpty()
                ? networks.listeners().wire(message.balancers(), errors)
                : List.of();
        var desired = new Desired(
                message.sequence(),
                KeyedList.of(wired, each -> each.node().id()),
                KeyedList.of(
                        networks.listeners().nameServers(message.dns(), errors),
                        each -> Objects.requireNonNullElse(each.namespace(), "host")),
                new ServedClients.Desired(networks.serviceConnect().directory().toString(), message.serviceConnect()),
                networks.balancerAddresses().isEmpty()
                        ? ServedAddresses.Desired.NOTHING
                        : new ServedAddresses.Desired(
                                networks.balancerAddresses(), networks.isEnforced(), message.challenges()),
                false);
        if (!desired.isEmpty() || !message.balancers().isEmpty()) {
            StateFile<Desired> file = desiredFiles.computeIfAbsent(files(), DataPlaneFiles::desiredFile);
            if (processes.isOver()) {
                file.write(desired);
            } else {
                file.writeWhole(desired);
            }
        } else if (running) {
            processes.current().stop();
            started = false;
            exited = false;
        }
    }

    private void startPolling() {
        if (!polling) {
            poll();
        }
    }

    private void poll() {
        polling = !balancerNodes.isEmpty() || Files.exists(files().desired());
        if (!polling) {
            return;
        }
        Duration delay = POLL;
        try {
            if (Files.exists(files().desired())) {
                supervise();
                DataPlaneFiles other = files().other();
                accessLogs.poll(List.of(files().accessLogs(), other.accessLogs()));
                if (connected.getAsBoolean()) {
                    files().traffic().drain(System.currentTimeMillis(), traffic);
                    other.traffic().drain(System.currentTimeMillis(), traffic);
                }
            }
            report();
        } catch (IOException | RuntimeException failure) {
            log.atWarn().addKeyValue("error", failure.toString()).log("data plane not supervised, retrying");
            delay = RETRY;
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            return;
        }
        loop.after(delay, this::poll);
    }

    private void supervise() throws IOException, InterruptedException {
        long now = System.nanoTime();
        if (now - nextTouchNanos >= 0 && connected.getAsBoolean()) {
            nextTouchNanos = now + RETRY.toNanos();
            Files.writeString(files().connected(), "connected\n");
        }
        processes.reconcile();
        DataPlaneProcess process = processes.current();
        boolean deferred = !successorDelay.isOver(connected.getAsBoolean(), processes.needsSuccessor(), now)
                && processes.previousServes();
        if (process.isRunning()) {
            started = true;
        } else if (!deferred && now - nextStartNanos >= 0) {
            nextStartNanos = now + RETRY.toNanos();
            exited = started;
            started = true;
            reported = null;
            log.atInfo().addKeyValue("restart", exited).log("starting the data plane");
            process.start();
        }
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged file gives the same object.
    private void report() throws IOException {
        if (balancerNodes.isEmpty()) {
            return;
        }
        Status status = statusFiles
                .computeIfAbsent(processes.reporting(), DataPlaneFiles::statusFile)
                .read();
        Status latest = Objects.requireNonNullElse(status, Status.NONE);
        boolean replacing = !processes.isOver();
        if (latest == reported && replacing == wasReplacing) {
            return;
        }
        wasReplacing = replacing;
        var all = new ArrayList<BalancerNodeReport>();
        for (BalancerNode node : balancerNodes) {
            String error = wiringErrors.get(node.id());
            if (error != null) {
                all.add(new BalancerNodeReport(node.id(), error, List.of()));
            } else if (status != null) {
                status.nodes().stream()
                        .filter(each -> each.id().equals(node.id()))
                        .map(each -> replacing ? withoutIdleTargets(each) : each)
                        .forEach(all::add);
            } else if (exited) {
                all.add(new BalancerNodeReport(
                        node.id(), "the data plane exited and is restarting; see " + files().log(), List.of()));
            }
        }
        reported = latest;
        reports.accept(new GantryBalancerMessage(all));
    }

    /** The other process of an upgrade may still use them. */
    private static BalancerNodeReport withoutIdleTargets(BalancerNodeReport report) {
        return new BalancerNodeReport(
                report.id(),
                report.error(),
                report.targets().stream().filter(target -> !target.saysIdle()).toList());
    }

    /** Leaves the process running. */
    @Override
    public void close() {
        loop.close();
    }
}
