package io.gantry.worker.dataplane;

import io.gantry.common.disk.DirectoryLock;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import io.gantry.worker.dataplane.DataPlaneFiles.Status;
import io.gantry.worker.network.WiredBalancerNode;
import io.gantry.worker.serviceconnect.ListenerPorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The data-plane process. It serves the desired state until that file is deleted. */
public final class DataPlaneMain {
    private static final Logger log = LoggerFactory.getLogger(DataPlaneMain.class);
    private static final Duration POLL = Duration.ofMillis(100);

    /** After so long without the control plane, a balancer node yields a LAN address to a connected one. */
    private static final Duration MAX_DISCONNECTED = Duration.ofSeconds(15);

    /** A successor takes the ports of the name servers as soon as they are released. */
    private static final Duration BIND_POLL = Duration.ofMillis(2);

    private static final Duration MAX_BIND_POLLING = Duration.ofMinutes(1);

    private final DataPlaneFiles files;
    private final StateFile<Desired> desiredFile;
    private final StateFile<Status> statusFile;
    private final DataPlaneProcess other;
    private final Keepalived keepalived;
    private final Vertx host = Transports.inHost();
    private final Map<String, ServedBalancerNode> served = new TreeMap<>();
    private final ServedNames names = new ServedNames();
    private final ServedAddresses addresses = new ServedAddresses();
    private final ServedClients clients;
    private Role role = Role.ALONE;
    private Desired desired = Desired.NOTHING;
    private @Nullable Status written;
    private String lastFailure = "";
    private long interval = System.currentTimeMillis() / TrafficCounts.INTERVAL_MILLIS;

    private DataPlaneMain(DataPlaneFiles files) {
        this.files = files;
        desiredFile = files.desiredFile();
        statusFile = files.statusFile();
        keepalived = new Keepalived(files.directory());
        other = new DataPlaneProcess(files.other(), "");
        clients = new ServedClients(files.isAlternate() ? ListenerPorts.ALTERNATE_ADDRESS : ListenerPorts.ADDRESS);
    }

    /** Takes the directory of its files. */
    public static void main(String[] arguments) {
        var files = new DataPlaneFiles(Path.of(arguments[0]));
        try (var _ = DirectoryLock.take(files.directory(), "data plane")) {
            new DataPlaneMain(files).run();
        } catch (Throwable failure) {
            log.atError().setCause(failure).log("data plane failed");
            System.exit(1);
        }
        System.exit(0);
    }

    private void run() throws InterruptedException {
        log.atInfo().log("data plane started");
        if (role() == Role.SUCCESSOR) {
            Thread.ofPlatform().daemon().name("name-server-takeover").start(this::takeOverNameServers);
        }
        while (Files.exists(files.desired())) {
            try {
                spoolTraffic();
                reconcile();
                lastFailure = "";
            } catch (IOException | TimeoutException | RuntimeException failure) {
                if (!failure.toString().equals(lastFailure)) {
                    lastFailure = failure.toString();
                    log.atWarn().setCause(failure).log("desired state not applied, retrying");
                }
            }
            Thread.sleep(POLL);
        }
        names.close();
        addresses.close();
        clients.close();
        keepalived.close();
        served.values().forEach(ServedBalancerNode::close);
        log.atInfo().log("data plane stopped");
    }

    /** Has its own thread, because a reconcile can take seconds, and queries to an unbound port are lost. */
    private void takeOverNameServers() {
        long deadline = System.nanoTime() + MAX_BIND_POLLING.toNanos();
        while (System.nanoTime() - deadline < 0) {
            names.bindReleased();
            LockSupport.parkNanos(BIND_POLL.toNanos());
        }
    }

    private Role role() {
        if (desired.retired()) {
            return Role.RETIRED;
        }
        return other.isRunning() && files.isCurrent() ? Role.SUCCESSOR : Role.ALONE;
    }

    private void reconcile() throws IOException, InterruptedException {
        Desired read = desiredFile.read();
        if (read != null) {
            desired = read;
            List<String> ids = read.nodes().stream().map(DataPlaneMain::key).toList();
            served.forEach((id, node) -> {
                if (!ids.contains(id)) {
                    node.close();
                }
            });
            served.keySet().retainAll(ids);
        }
        role = role();
        names.reconcile(desired.nameServers());
        addresses.prepare(desired.shared(), desired.nodes());
        for (WiredBalancerNode wired : desired.nodes()) {
            served.computeIfAbsent(
                            key(wired),
                            _ -> new ServedBalancerNode(host, SharedListeners.ofMachine(), files.accessLogs(), wired))
                    .reconcile(wired, desired.sequence(), role, addresses.sharing(wired.node()));
        }
        addresses.reconcile(served.values(), role);
        if (role != Role.SUCCESSOR || !Keepalived.runsIn(other.files().directory())) {
            keepalived.reconcile(
                    served.values().stream()
                            .filter(ServedBalancerNode::accepts)
                            .map(ServedBalancerNode::wired)
                            .filter(wired -> wired.device() != null)
                            .toList(),
                    isWorkerConnected());
        }
        clients.reconcile(desired.serviceConnect(), role);
        // Last, because a successor's status can retire the old process.
        writeStatus(new Status(
                KeyedList.of(served.values().stream().map(this::report).toList(), BalancerNodeReport::id),
                clients.failingTasks()));
    }

    /** A balancer node that gains or loses the balancer's own address starts anew. */
    private static String key(WiredBalancerNode wired) {
        return wired.node().id() + (wired.node().address().isEmpty() ? " shared" : "");
    }

    private void writeStatus(Status status) throws IOException {
        if (!status.equals(written) || !Files.exists(files.status())) {
            statusFile.write(status);
        }
        written = status;
    }

    private void spoolTraffic() throws IOException, TimeoutException {
        long now = System.currentTimeMillis() / TrafficCounts.INTERVAL_MILLIS;
        if (now == interval) {
            return;
        }
        interval = now;
        var counts = new ArrayList<TrafficCounts>();
        for (Future<List<TrafficCounts>> taken : Stream.concat(
                        served.values().stream().map(ServedBalancerNode::takeTraffic), clients.takeTraffic())
                .toList()) {
            counts.addAll(taken.await(TrafficCounts.INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
        }
        if (!counts.isEmpty()) {
            long middle = now * TrafficCounts.INTERVAL_MILLIS - TrafficCounts.INTERVAL_MILLIS / 2;
            files.traffic().add(new TrafficSpool.Interval(middle, counts));
        }
    }

    private BalancerNodeReport report(ServedBalancerNode node) {
        BalancerNodeReport report = node.report();
        String error = report.error() == null && node.wired().device() != null ? keepalived.error() : report.error();
        return new BalancerNodeReport(
                report.id(), error == null ? addresses.error(node.wired().node()) : error, report.targets());
    }

    private boolean isWorkerConnected() {
        long age = System.currentTimeMillis() - files.connected().toFile().lastModified();
        return age < MAX_DISCONNECTED.toMillis();
    }
}
