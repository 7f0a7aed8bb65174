package io.gantry.worker.dataplane;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.SharedPort;
import io.gantry.worker.dataplane.DataPlaneFiles.Desired;
import io.gantry.worker.dataplane.DataPlaneFiles.Status;
import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.WiredClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a data-plane process of another build. The successor runs beside it and takes the new connections; the old
 * process is stopped when it has none left. The progress is in the files, so a restarted worker continues.
 */
final class Replacement {
    private static final Logger log = LoggerFactory.getLogger(Replacement.class);
    private static final Duration MAX_DRAIN = Duration.ofHours(1);
    private static final Duration DRAIN_POLL = Duration.ofSeconds(5);

    private DataPlaneProcess current;
    private DataPlaneProcess previous;
    private String versions = "";
    private long retiredAtNanos = System.nanoTime();
    private long checkAtNanos = retiredAtNanos;
    private boolean buildChecked;
    private boolean retired;
    private boolean needsSuccessor;

    Replacement(DataPlaneProcess main) {
        boolean isMain = main.files().isCurrent();
        current = isMain ? main : main.other();
        previous = isMain ? main.other() : main;
    }

    /** The process that gets the desired state. */
    DataPlaneProcess current() {
        return current;
    }

    /** The old process's status counts until it is retired and its successor has one. */
    DataPlaneFiles reporting() {
        return Files.exists(previous.files().desired())
                        && !(retired && Files.exists(current.files().status()))
                ? previous.files()
                : current.files();
    }

    /** Whether an old process still takes the new connections; valid after {@link #reconcile}. */
    boolean previousServes() {
        return !retired && Files.exists(previous.files().desired());
    }

    /** Whether no process of another build is left, so that nothing needs each state as a whole. */
    boolean isOver() {
        return buildChecked && !Files.exists(previous.files().desired());
    }

    /** Whether a task may be waiting for the successor; valid after {@link #reconcile}. */
    boolean needsSuccessor() {
        return needsSuccessor;
    }

    /** Takes the next step, if there is one. The caller starts {@link #current}. */
    void reconcile() throws IOException, InterruptedException {
        if (Files.exists(previous.files().desired())) {
            retire();
        } else if (!buildChecked && !previous.isRunning()) {
            if (current.runsOtherBuild()) {
                begin();
            }
            buildChecked = true;
        }
    }

    private void begin() throws IOException {
        log.atInfo().log("replacing the data plane of another build");
        DataPlaneProcess successor = previous;
        successor.files().prepareToReplace(current.files());
        previous = current;
        current = successor;
        retired = false;
    }

    private void retire() throws IOException, InterruptedException {
        Long pid = previous.pid();
        if (pid == null) {
            Files.deleteIfExists(previous.files().desired());
            Files.deleteIfExists(previous.files().desiredLog());
            return;
        }
        long now = System.nanoTime();
        // Starting a process deletes the status, so that of a running one is its own.
        boolean serving = current.isRunning() && Files.exists(current.files().status());
        String seen = serving
                + DataPlaneFiles.version(current.files().desired())
                + (retired ? "" : DataPlaneFiles.version(current.files().status()));
        if (seen.equals(versions) && now - checkAtNanos < 0) {
            return;
        }
        Desired old = previous.files().desiredFile().read();
        Desired latest = current.files().desiredFile().read();
        if (old == null || latest == null) {
            return;
        }
        versions = seen;
        checkAtNanos = now + DRAIN_POLL.toNanos();
        retired = old.retired();
        needsSuccessor = Retirement.needsSuccessor(old, latest);
        if (retired) {
            Duration since = Duration.ofNanos(now - retiredAtNanos);
            write(old, Retirement.retired(old, latest, since.compareTo(DRAIN_POLL) >= 0));
            if (serving && isDrained(pid, old, since)) {
                previous.stopAlone();
                log.atInfo().log("the old data plane has stopped");
            }
        } else if (serving && successorIsReady()) {
            retiredAtNanos = now;
            current.files().markCurrent();
            try (var _ = Keepalived.abandon(previous.files().directory())) {
                write(old, Retirement.retired(old, latest, false));
            }
            retired = true;
        } else {
            write(old, Retirement.whileStarting(old, latest));
            if (current.runsOtherBuild()) {
                log.atInfo().log("restarting a successor of another build that is not ready");
                current.stopAlone();
                DataPlaneFiles.write(current.files().desired(), latest);
            }
        }
    }

    private boolean successorIsReady() throws IOException {
        List<String> missing = statusOf(current).regressionsFrom(statusOf(previous));
        if (!missing.isEmpty()) {
            log.atWarn()
                    .addKeyValue("unserved", missing)
                    .addKeyValue("log", current.files().log())
                    .log("the new data plane is not ready, keeping the old one");
        }
        return missing.isEmpty();
    }

    private static Status statusOf(DataPlaneProcess process) throws IOException {
        return Objects.requireNonNullElse(DataPlaneFiles.read(process.files().status(), Status.class), Status.NONE);
    }

    private void write(Desired old, Desired next) throws IOException {
        if (!next.equals(old)) {
            previous.files().desiredFile().writeWhole(next);
        }
    }

    private boolean isDrained(long pid, Desired old, Duration since) throws IOException {
        // A balancer node that has stopped listening closes its connections by itself.
        boolean emulated = old.nodes().stream().anyMatch(wired -> wired.namespace() == null);
        if (since.compareTo(emulated ? ServedBalancerNode.GRACE.plus(DRAIN_POLL) : DRAIN_POLL) < 0) {
            return false;
        }
        if (Instant.now().isAfter(current.files().currentSince().plus(MAX_DRAIN))) {
            log.atWarn().log("the old data plane still has connections, closing them");
            return true;
        }
        Set<Integer> shared = old.nodes().stream()
                .flatMap(wired -> Stream.ofNullable(wired.node().shared()))
                .flatMap(each -> each.ports().stream())
                .map(SharedPort::number)
                .collect(Collectors.toSet());
        return !servesUdp(old)
                && !OpenConnections.exist(
                        pid,
                        namespaces(old),
                        port -> shared.contains(port)
                                || (!shared.isEmpty() && port >= BalancerFronts.FIRST_LOCAL_PORT));
    }

    /** Connection tracking keeps UDP flows on the old process, and their end cannot be seen. */
    private static boolean servesUdp(Desired desired) {
        return desired.nodes().stream()
                .flatMap(wired -> wired.node().config().listeners().stream())
                .anyMatch(each -> each.protocol() == Protocol.UDP || each.protocol() == Protocol.TCP_UDP);
    }

    private static List<Path> namespaces(Desired desired) {
        Path clients = Path.of(desired.serviceConnect().directory());
        Stream<Path> ofBalancerNodes = desired.nodes().stream()
                .flatMap(wired -> Stream.ofNullable(wired.namespace()))
                .map(Path::of);
        Stream<Path> ofClients = desired.serviceConnect().namespaces().stream()
                .flatMap(namespace -> namespace.clients().stream())
                .map(client -> WiredClient.of(clients, client.task()).namespace());
        return Stream.concat(ofBalancerNodes, ofClients).toList();
    }
}
