package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkPatchMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.Resources;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** A worker of the Fargate pool that runs tasks at once, and keeps the networks that it is sent. */
final class FakeNetworkWorker {
    final WorkerId id;
    GantryNetworkMessage networks;
    WorkerSession session;
    int resetRequests;
    long receivedChars;
    boolean writable = true;

    /** Loses, repeats and reorders messages about networks unless it is null. */
    Random faults;

    /** Whether its socket takes nothing. */
    boolean stalled;

    long queuedBytes;

    /** Runs while the node sends it any message. */
    Runnable onSend = () -> {};

    private final TestNode node;
    private final Set<String> running = new HashSet<>();

    FakeNetworkWorker(TestNode node, int number) {
        this.node = node;
        id = new WorkerId(7, number);
        var attributes = new HashMap<>(Map.of(
                "gantry.fargate-pool",
                "containers",
                ServiceConnectNamespace.BRIDGE_CAPABILITY,
                "",
                VpcNetwork.MODE_ATTRIBUTE,
                "enforced",
                VpcNetwork.TUNNEL_ATTRIBUTE,
                "192.0.2." + number + ":4789",
                VpcNetwork.KEY_ATTRIBUTE,
                "key" + number,
                BalancerNode.RANGE_ATTRIBUTE,
                "127.77.0.0/24"));
        if (number == 1) {
            attributes.put(DnsConfig.LISTENER_ATTRIBUTE, "192.0.2.1:53");
        }
        node.submit(new InstanceCommand.RegisterWorker(
                id,
                false,
                "default",
                attributes,
                List.of(),
                new Resources(1 << 20, 1 << 20),
                List.of(),
                null,
                List.of()));
        beat();
    }

    private void beat() {
        if (session != null) {
            session.received(new AcsMessage.HeartbeatAckRequest("beat"));
        }
        node.time.after(Duration.ofSeconds(10), this::beat);
    }

    void connect(Sessions sessions) {
        var connected = (EcsReply.Connected)
                node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        var socket = new Socket();
        var offer = networks == null ? null : socket.receiver.resume(networks);
        session = sessions.open(id, connected.session(), socket);
        if (offer != null && !offer.buckets().isEmpty()) {
            session.received(AcsCodec.decode(AcsCodec.encode(offer)));
        }
        session.received(new GantryInventoryMessage(running.stream()
                .map(arn -> new GantryInventoryMessage.KnownTask(arn, AcsTask.RUNNING, null))
                .toList()));
    }

    private void run(AcsTask task) {
        boolean stop = task.desiredStatus().equals("STOPPED");
        if (stop) {
            running.remove(task.arn());
        }
        if (stop || running.add(task.arn())) {
            node.submit(new TaskCommand.ObserveTasks(List.of(new TaskCommand.Observation(
                    WorkerSession.taskId(task.arn()),
                    stop ? Status.STOPPED : Status.RUNNING,
                    null,
                    List.of(),
                    0,
                    0,
                    0))));
        }
    }

    private final class Socket implements Outbound {
        private final List<GantryNetworkPatchMessage> late = new ArrayList<>();
        private final NetworkPatchReceiver receiver = new NetworkPatchReceiver(state -> networks = state, request -> {
            resetRequests++;
            if (faults == null || faults.nextInt(3) > 0) {
                node.time.run(() -> session.received(request));
            }
        });

        @Override
        public void send(AcsMessage message) {
            onSend.run();
            String frame = AcsCodec.encode(message);
            queuedBytes += stalled ? LargeTransfers.MAX_QUEUED_BYTES / 2 : 0;
            switch (AcsCodec.decode(frame)) {
                case AcsMessage.PayloadMessage payload ->
                    node.time.run(() -> payload.tasks().forEach(FakeNetworkWorker.this::run));
                case GantryNetworkPatchMessage patch -> {
                    receivedChars += frame.length();
                    deliver(patch);
                }
                default -> {}
            }
        }

        private void deliver(GantryNetworkPatchMessage patch) {
            switch (faults == null ? -1 : faults.nextInt(12)) {
                case 0 -> {}
                case 1 -> late.add(patch);
                case 2 -> {
                    receiver.received(patch);
                    late.add(patch);
                }
                case 3, 4 -> {
                    receiver.received(patch);
                    late.reversed().forEach(receiver::received);
                    late.clear();
                }
                default -> receiver.received(patch);
            }
        }

        @Override
        public boolean writable() {
            return writable;
        }

        @Override
        public long queuedBytes() {
            return queuedBytes;
        }

        @Override
        public void close(String reason) {}
    }
}
