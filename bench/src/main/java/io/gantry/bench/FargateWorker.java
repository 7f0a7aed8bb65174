package io.gantry.bench;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.AckRequest;
import io.gantry.common.acs.AcsMessage.GantryBalancerMessage;
import io.gantry.common.acs.AcsMessage.HeartbeatAckRequest;
import io.gantry.common.acs.AcsMessage.HeartbeatMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.BalancerReportSender;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TargetReport;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocket;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One session of a simulated worker. It acknowledges tasks, and reports the targets of its balancer nodes as healthy.
 * It only searches the text of network messages, because decoding them for all workers would starve the node.
 */
final class FargateWorker {
    private static final String NETWORK = "{\"type\":\"GantryNetwork";

    private static final String PROBE = '"' + FargateServices.FIRST_SERVICE_PREFIX;

    /** A registration key, and the null with which a patch removes it. */
    private static final Pattern TARGET =
            Pattern.compile("(arn:aws:elasticloadbalancing:[^ \"]+ [\\d.]+ \\d+ \\d+)(\\\\\":null)?");

    /** As often as a real worker reads its data plane's status. */
    private static final long REPORT_MILLIS = 100;

    private final Vertx vertx;
    private final WebSocket socket;
    private final String nodeSuffix;
    private final Consumer<AcsTask> tasks;
    private final Consumer<String> networkFrames;
    private final AtomicLong networkBytes = new AtomicLong();
    private final Map<String, Long> learnedNanos = new ConcurrentHashMap<>();
    private final Set<String> balancerNodes = new HashSet<>();
    private final BalancerReportSender reports = new BalancerReportSender(this::send);
    private KeyedList<TargetReport> targets = KeyedList.empty();
    private KeyedList<TargetReport> reported = targets;
    private boolean reportDue;
    private volatile long lastNetworkNanos;

    /** Call it on the socket's thread. */
    FargateWorker(Vertx vertx, WebSocket socket, String id, Consumer<AcsTask> tasks, Consumer<String> networkFrames) {
        this.networkFrames = networkFrames;
        this.vertx = vertx;
        this.socket = socket;
        this.nodeSuffix = '-' + id;
        this.tasks = tasks;
        socket.textMessageHandler(this::receive);
    }

    WebSocket socket() {
        return socket;
    }

    long networkBytes() {
        return networkBytes.get();
    }

    long lastNetworkNanos() {
        return lastNetworkNanos;
    }

    /** When an address of the first service first arrived in a network message; null if it has not. */
    @Nullable Long learnedNanos(String address) {
        return learnedNanos.get(address);
    }

    private void receive(String frame) {
        if (frame.startsWith(NETWORK)) {
            receiveNetwork(frame);
            return;
        }
        switch (AcsCodec.decode(frame)) {
            case HeartbeatMessage beat -> send(new HeartbeatAckRequest(beat.messageId()));
            case PayloadMessage payload -> {
                send(new AckRequest(payload.clusterArn(), payload.containerInstanceArn(), payload.messageId()));
                payload.tasks().forEach(tasks);
            }
            case null, default -> {}
        }
    }

    private void receiveNetwork(String frame) {
        Long now = System.nanoTime();
        lastNetworkNanos = now;
        networkFrames.accept(frame);
        networkBytes.addAndGet(frame.length());
        for (int at = frame.indexOf(PROBE); at >= 0; at = frame.indexOf(PROBE, at + 1)) {
            String quoted = frame.substring(at + 1, frame.indexOf('"', at + 1));
            learnedNanos.putIfAbsent(quoted.replace("\\", ""), now);
        }
        for (int at = frame.indexOf(nodeSuffix); at >= 0; at = frame.indexOf(nodeSuffix, at + 1)) {
            balancerNodes.add(frame.substring(frame.lastIndexOf('"', at) + 1, at) + nodeSuffix);
        }
        if (!balancerNodes.isEmpty()) {
            updateTargets(frame);
        }
    }

    private void updateTargets(String frame) {

        TARGET.matcher(frame).results().forEach(match -> {
            if (match.group(2) == null) {
                targets = targets.with(match.group(1), new TargetReport(match.group(1), true, null, null));
            } else {
                targets = targets.without(match.group(1));
            }
        });
        if (!reportDue && !targets.equals(reported)) {
            reportDue = true;
            vertx.setTimer(REPORT_MILLIS, _ -> report());
        }
    }

    private void report() {
        reportDue = false;
        reported = targets;
        List<BalancerNodeReport> nodes = balancerNodes.stream()
                .map(node -> new BalancerNodeReport(node, null, targets))
                .toList();
        reports.send(new GantryBalancerMessage(nodes), System.nanoTime());
    }

    private void send(AcsMessage message) {
        var _ = socket.writeTextMessage(AcsCodec.encode(message));
    }
}
