package io.gantry.worker.session;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.TaskIdentifier;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.BalancerReportSender;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.acs.MalformedMessageException;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.time.Timers;
import io.gantry.worker.journal.JournalException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ACS connection, over which the control plane sends tasks and other desired state. */
final class AcsChannel implements Link.Handler {
    private static final Logger log = LoggerFactory.getLogger(AcsChannel.class);
    static final String UPDATES_DISABLED = "Updates are disabled";

    private static final Duration DISK_RETRY = Duration.ofSeconds(5);
    private static final int MAX_UNSAVED = 1_000;

    private final SessionParts parts;
    private final Link link;
    private final LeaseHeartbeats leases;
    private Consumer<List<FileSystemKey>> deletions = _ -> {};
    private Consumer<List<String>> nodes = _ -> {};
    private Consumer<List<String>> images = _ -> {};
    private Consumer<List<ImagePull>> prefetches = _ -> {};
    private Consumer<List<DesiredFault>> faults = _ -> {};

    /** Changes of tasks that a full disk has not taken yet, in their order. */
    private final Queue<Runnable> unsaved = new ArrayDeque<>();

    private Timers.@Nullable Timer retry;
    private NetworkPatchReceiver networks;
    private AcsMessage.@Nullable GantryNetworkMessage lastNetworks;
    private BalancerReportSender balancers = new BalancerReportSender(this::send);
    private boolean connectedOnce;
    private boolean outdatedNodeReported;
    private volatile boolean open;
    private @Nullable String verificationId;

    AcsChannel(SessionParts parts, Backoff backoff) {
        this.parts = parts;
        link = new Link("acs", parts, backoff, this);
        leases = new LeaseHeartbeats(parts, this::send, link::leave);
        networks = newNetworkReceiver();
    }

    private NetworkPatchReceiver newNetworkReceiver() {
        return new NetworkPatchReceiver(this::updateNetworks, request -> {
            log.atWarn()
                    .addKeyValue("number", request.number())
                    .log("a patch of the networks does not fit, asking for the whole state");
            send(request);
        });
    }

    private void updateNetworks(AcsMessage.GantryNetworkMessage state) {
        lastNetworks = state;
        parts.tasks().updateNetworks(state);
    }

    void sendDeletionsTo(Consumer<List<FileSystemKey>> receiver) {
        deletions = receiver;
    }

    void sendNodesTo(Consumer<List<String>> receiver) {
        nodes = receiver;
    }

    void sendImagesTo(Consumer<List<String>> receiver) {
        images = receiver;
    }

    void sendPrefetchesTo(Consumer<List<ImagePull>> receiver) {
        prefetches = receiver;
    }

    void sendFaultsTo(Consumer<List<DesiredFault>> receiver) {
        faults = receiver;
    }

    Link link() {
        return link;
    }

    @Override
    public String endpointMember() {
        return "endpoint";
    }

    @Override
    public Map<String, String> parameters() {
        Map<String, String> parameters = new TreeMap<>();
        parameters.put("agentHash", "gantry");
        parameters.put("agentVersion", parts.settings().agentVersion());
        parameters.put("clusterArn", parts.settings().cluster());
        parameters.put("containerInstanceArn", instance());
        parameters.put("dockerVersion", "DockerVersion: " + parts.settings().engineVersion());
        // Nodes of release 0.4.0 send patches only to a worker that asks for them.
        parameters.put("networkPatches", "1");
        parameters.put("protocolVersion", "2");
        parameters.put("sendCredentials", Boolean.toString(!connectedOnce));
        parameters.put("seqNum", "1");
        return parameters;
    }

    private String instance() {
        return String.valueOf(parts.tasks().containerInstanceArn());
    }

    @Override
    public void opened() {
        connectedOnce = true;
        outdatedNodeReported = false;
        networks = newNetworkReceiver();
        balancers = new BalancerReportSender(this::send);
        open = true;
        log.atInfo().addKeyValue("address", String.valueOf(link.uri())).log("connected");
        var offer = lastNetworks == null ? null : networks.resume(lastNetworks);
        if (offer != null && !offer.buckets().isEmpty()) {
            send(offer);
        }
        send(new AcsMessage.GantryInventoryMessage(parts.tasks().known()));
    }

    @Override
    public void closed() {
        open = false;
        verificationId = null;
        leases.stop();
        unsaved.clear();
    }

    /** May be called from any thread. */
    boolean isOpen() {
        return open;
    }

    void report(AcsMessage.GantryBalancerMessage status) {
        balancers.send(status, parts.clock().nanoTime());
    }

    void send(AcsMessage message) {
        link.send(AcsCodec.encode(message));
    }

    @Override
    public boolean received(String frame) {
        AcsMessage message;
        try {
            message = AcsCodec.decode(frame);
        } catch (MalformedMessageException malformed) {
            log.atWarn().addKeyValue("error", malformed.getMessage()).log("bad frame ignored");
            return false;
        }
        if (message == null) {
            return false;
        }
        switch (message) {
            case AcsMessage.HeartbeatMessage heartbeat -> {
                send(new AcsMessage.HeartbeatAckRequest(heartbeat.messageId()));
                nodes.accept(heartbeat.gantryNodes());
                if (heartbeat.gantryNodes().isEmpty()) {
                    reportOutdatedNode();
                }
            }
            case AcsMessage.PayloadMessage payload -> save(() -> payload(payload));
            case AcsMessage.TaskManifestMessage manifest -> manifest(manifest);
            case AcsMessage.TaskStopVerificationAck stop -> stopVerified(stop);
            case AcsMessage.IAMRoleCredentialsMessage credentials -> credentials(credentials);
            case AcsMessage.GantryStreamMessage order -> parts.tasks().openStream(order);
            case AcsMessage.GantryLeaseMessage lease -> leases.received(lease);
            case AcsMessage.GantryTaskLeasesMessage(var tasks) -> save(() -> updateLeases(tasks));
            case AcsMessage.GantryNetworkMessage _ -> reportOutdatedNode();
            case AcsMessage.GantryNetworkPatchMessage patch -> networks.received(patch);
            case AcsMessage.GantryVolumeMessage volumes -> parts.tasks().updateVolumes(volumes);
            case AcsMessage.GantryFileSystemDeletionMessage(var keys) -> deletions.accept(keys);
            case AcsMessage.GantryImagesMessage(var needed) -> images.accept(needed);
            case AcsMessage.GantryPrefetchMessage(var pulls) -> prefetches.accept(pulls);
            case AcsMessage.GantryFaultMessage(var desired) -> faults.accept(desired);
            case AcsMessage.StageUpdateMessage update -> nack(update.messageId(), UPDATES_DISABLED);
            case AcsMessage.PerformUpdateMessage update -> nack(update.messageId(), UPDATES_DISABLED);
            case AcsMessage.AttachTaskNetworkInterfacesMessage attach ->
                nack(attach.messageId(), "network interfaces are not supported");
            case AcsMessage.AttachInstanceNetworkInterfacesMessage attach ->
                nack(attach.messageId(), "network interfaces are not supported");
            case AcsMessage.ConfirmAttachmentMessage attach ->
                nack(attach.messageId(), "attachments are not supported");
            case AcsMessage.ErrorMessage(var kind, var text) ->
                log.atWarn()
                        .addKeyValue("kind", kind.wireType())
                        .addKeyValue("text", text)
                        .log("control plane sent an error");
            case AcsMessage.HeartbeatAckRequest _,
                    AcsMessage.TaskStopVerificationMessage _,
                    AcsMessage.AckRequest _,
                    AcsMessage.NackRequest _,
                    AcsMessage.IAMRoleCredentialsAckRequest _,
                    AcsMessage.GantryInventoryMessage _,
                    AcsMessage.GantryIdleTaskMessage _,
                    AcsMessage.GantryBalancerMessage _,
                    AcsMessage.GantryBalancerPatchMessage _,
                    AcsMessage.GantryNetworkResetRequest _,
                    AcsMessage.GantryNetworkResumeRequest _,
                    AcsMessage.GantryVolumeStatusMessage _,
                    AcsMessage.GantryFaultStatusMessage _,
                    AcsMessage.GantryPrefetchStatusMessage _,
                    AcsMessage.GantryFileSystemListMessage _,
                    AcsMessage.GantryTaskLeasesAck _,
                    AcsMessage.GantryHeartbeatMessage _ ->
                log.atWarn().addKeyValue("frame", frame).log("message in the wrong direction");
        }
        return true;
    }

    /**
     * Nodes before 0.4.0 send whole networks, and those before 0.3.0 list no nodes. The session stays, for its leases.
     */
    private void reportOutdatedNode() {
        if (!outdatedNodeReported) {
            outdatedNodeReported = true;
            log.error(
                    "the node's release is 0.3.0 or earlier, which is too old for this worker: its tasks keep running, but its networks get no changes; stop all nodes, upgrade them and start them again");
        }
    }

    private void updateLeases(List<AcsMessage.TaskLease> tasks) {
        List<AcsMessage.TaskLease> confirmed = parts.tasks().updateLeases(tasks).stream()
                .filter(lease -> lease.request() != 0)
                .toList();
        if (!confirmed.isEmpty()) {
            send(new AcsMessage.GantryTaskLeasesAck(confirmed));
        }
    }

    private void save(Runnable change) {
        if (unsaved.size() == MAX_UNSAVED) {
            link.leave("too many changes of tasks could not be saved");
            return;
        }
        unsaved.add(change);
        saveAll();
    }

    /** Keeps the connection while the disk is full: each reconnect is a write to the Raft log. */
    private void saveAll() {
        if (retry != null) {
            retry.cancel();
        }
        try {
            while (!unsaved.isEmpty()) {
                unsaved.element().run();
                unsaved.poll();
            }
        } catch (JournalException failure) {
            log.atWarn().addKeyValue("error", failure.getMessage()).log("cannot save tasks, trying again");
            retry = parts.timers().after(DISK_RETRY, this::saveAll);
        }
    }

    private void payload(AcsMessage.PayloadMessage payload) {
        List<AcsTask> tasks = new ArrayList<>(payload.tasks());
        tasks.sort(Comparator.comparingInt(task -> task.desiredStatus().equals(AcsTask.STOPPED) ? 0 : 1));
        parts.tasks().assign(tasks);
        for (AcsTask task : tasks) {
            store(payload.messageId(), task, task.roleCredentials(), true);
            store(payload.messageId(), task, task.executionRoleCredentials(), false);
        }
        ack(payload.clusterArn(), payload.messageId());
    }

    private void store(
            String messageId, AcsTask task, AcsTask.@Nullable RoleCredentials credentials, boolean application) {
        if (credentials != null) {
            String type = application
                    ? AcsMessage.IAMRoleCredentialsMessage.TASK_APPLICATION
                    : AcsMessage.IAMRoleCredentialsMessage.TASK_EXECUTION;
            store(messageId, task.arn(), type, credentials);
        }
    }

    private void store(String messageId, String taskArn, String type, AcsTask.RoleCredentials credentials) {
        if (parts.tasks().storeCredentials(taskArn, type, credentials)) {
            send(new AcsMessage.IAMRoleCredentialsAckRequest(
                    messageId, credentials.expiration(), credentials.credentialsId()));
        }
    }

    private void credentials(AcsMessage.IAMRoleCredentialsMessage message) {
        store(message.messageId(), message.taskArn(), message.roleType(), message.roleCredentials());
    }

    /**
     * Amazon's agent keeps the number of the latest message on its disk and ignores older manifests. Here none can
     * come: a session's messages keep their order, and nothing is heard of an earlier session's socket.
     */
    private void manifest(AcsMessage.TaskManifestMessage manifest) {
        ack(manifest.clusterArn(), manifest.messageId());
        Set<String> wanted = new HashSet<>();
        for (TaskIdentifier task : manifest.tasks()) {
            if (task.desiredStatus().equals(AcsTask.RUNNING)) {
                wanted.add(task.taskArn());
            }
        }
        List<TaskIdentifier> candidates = parts.tasks().wantedRunning().stream()
                .filter(arn -> !wanted.contains(arn))
                .map(arn -> new TaskIdentifier(arn, manifest.clusterArn(), AcsTask.STOPPED))
                .toList();
        if (!candidates.isEmpty()) {
            verificationId = manifest.messageId();
            send(new AcsMessage.TaskStopVerificationMessage(manifest.messageId(), candidates));
        }
    }

    private void stopVerified(AcsMessage.TaskStopVerificationAck message) {
        if (!message.messageId().equals(verificationId)) {
            return;
        }
        verificationId = null;
        save(() -> stop(message.stopTasks()));
    }

    private void stop(List<TaskIdentifier> tasks) {
        Set<String> running = Set.copyOf(parts.tasks().wantedRunning());
        parts.tasks()
                .assign(tasks.stream()
                        .map(TaskIdentifier::taskArn)
                        .filter(running::contains)
                        .map(AcsTask::stop)
                        .toList());
    }

    private void ack(String cluster, String messageId) {
        send(new AcsMessage.AckRequest(cluster, instance(), messageId));
    }

    private void nack(String messageId, String reason) {
        send(new AcsMessage.NackRequest(parts.settings().cluster(), instance(), messageId, reason));
    }
}
