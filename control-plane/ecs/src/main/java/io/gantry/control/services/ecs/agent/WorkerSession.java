package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryHeartbeatMessage;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage;
import io.gantry.common.acs.AcsMessage.GantryLeaseMessage;
import io.gantry.common.acs.AcsMessage.TaskStopVerificationMessage;
import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.command.EndServiceConnectDrain;
import io.gantry.control.services.ecs.core.connect.IdleServer;
import io.gantry.control.services.ecs.core.reconcile.Suspicions;
import io.gantry.control.services.ecs.core.schedule.StandbyWorkers;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One agent's connection to this node. It remembers what it has sent, and sends the difference whenever the state may
 * have changed. Single-threaded: all calls come from its {@link Timers}.
 *
 * <p>No message is sent twice on one connection, which either delivers it or breaks. A new session starts empty, so it
 * resends whatever the agent has not reported back.
 */
public final class WorkerSession {
    private static final Logger log = LoggerFactory.getLogger(WorkerSession.class);

    /** Agents drop a connection after 60 s without a message. */
    static final Duration HEARTBEAT = Duration.ofSeconds(15);

    /** The silence after which an agent that sends no heartbeats of its own is disconnected. */
    static final Duration SILENCE = Duration.ofSeconds(50);

    /** How often silence is measured; a late measurement indicates a pause of this node. */
    static final Duration WATCH = Duration.ofSeconds(1);

    /** How often all tasks of the worker are reconciled without a change notification, as credentials become due. */
    static final Duration RESYNC_INTERVAL = Duration.ofMinutes(5);

    private final WorkerId worker;
    private final long session;
    private final String accessKeyId;
    private final SessionContext context;
    private final Outbound agent;
    private final PrefetchReports prefetches;
    private final Consumer<WorkerSession> onClosed;

    private final NetworkUpdates networks;
    private final FileSystemDeletionUpdates deletions = new FileSystemDeletionUpdates();
    private final TaskDelivery delivery;
    private final InventoryCheck inventory;
    private final InventoryImport imported;
    private final Messages messages;
    private final LeaseUpdates leases;
    private final BalancerNodeReports balancers;
    private final VolumeUpdates volumes;
    private final FaultUpdates faults;
    private AcsMessage.@Nullable GantryImagesMessage images;
    private long silentNanos;
    private long watchedNanos;
    private boolean closed;

    WorkerSession(
            WorkerId worker,
            long session,
            String accessKeyId,
            SessionContext context,
            Outbound agent,
            PrefetchReports prefetches,
            Consumer<WorkerSession> onClosed) {
        this.prefetches = prefetches;
        this.worker = worker;
        this.session = session;
        this.accessKeyId = accessKeyId;
        this.context = context;
        this.agent = agent;
        this.onClosed = onClosed;
        this.networks = new NetworkUpdates(context.networks(), agent);
        this.balancers = new BalancerNodeReports(worker, context);
        this.volumes = new VolumeUpdates(worker, context, this::reconcile);
        this.imported = new InventoryImport(this, context, volumes);
        this.faults = new FaultUpdates(worker, context);
        this.messages = new Messages(worker, session, context);
        this.delivery = new TaskDelivery(this, context, agent, messages);
        this.leases = new LeaseUpdates(this, context);
        this.inventory = new InventoryCheck(this, worker, context, delivery, imported);
    }

    WorkerId worker() {
        return worker;
    }

    SessionContext context() {
        return context;
    }

    /** Its number: the log's order of connects. */
    long number() {
        return session;
    }

    void open() {
        resetSilence();
        sendHeartbeat();
        reportRefusal();
        if (leased()) {
            agent.send(new GantryLeaseMessage(0));
        }
        watch();
        reconcile();
        sendManifest();
        context.timers().after(RESYNC_INTERVAL, this::resync);
    }

    /** Why the worker is too old to get new tasks; null if it is not. */
    @Nullable String refusal() {
        Worker row = row();
        return row == null ? null : OutdatedWorkers.refusal(row.agent());
    }

    private void reportRefusal() {
        String refusal = refusal();
        if (refusal != null) {
            log.atError()
                    .addKeyValue("worker", worker)
                    .addKeyValue("reason", refusal)
                    .log("worker refused");
            agent.send(new AcsMessage.ErrorMessage(AcsMessage.ErrorKind.INVALID_INSTANCE, refusal));
        }
    }

    private @Nullable Worker row() {
        return ClusterState.of(context.replica().state()).workers().get(worker);
    }

    private void sendHeartbeat() {
        if (closed) {
            return;
        }
        context.timers().after(HEARTBEAT, this::sendHeartbeat);
        agent.send(messages.heartbeat());
    }

    private void resetSilence() {
        silentNanos = 0;
        watchedNanos = context.clock().nanoTime();
    }

    private void watch() {
        if (closed) {
            return;
        }
        long now = context.clock().nanoTime();
        silentNanos += Math.min(now - watchedNanos, 2 * WATCH.toNanos());
        watchedNanos = now;
        Duration limit =
                leased() ? Duration.ofMillis(context.replica().state().policy().disconnectedAfterMillis()) : SILENCE;
        if (silentNanos > limit.toNanos() || isSuspected()) {
            close("the agent is silent");
            return;
        }
        context.timers().after(WATCH, this::watch);
        if (networks.lacksKeys() || volumes.lacksKeys()) {
            reconcile();
        }
    }

    /** Whether tasks gain from an early disconnect, after which the leader suspects the worker. */
    private boolean isSuspected() {
        State root = context.replica().state();
        return silentMillis() >= Suspicions.silenceMillis(ClusterState.of(root))
                && FargatePool.statesOf(root, worker).stream().anyMatch(state -> {
                    Worker row = state.workers().get(worker);
                    return row != null && !Suspicions.of(state, row).isEmpty();
                });
    }

    /** A lower bound of the time since the agent's last message. */
    long silentMillis() {
        return silentNanos / 1_000_000;
    }

    /** Whether the agent holds leases, and sends heartbeats to renew them. */
    private boolean leased() {
        Worker row = row();
        return row != null && row.leased();
    }

    /**
     * Renews the lease, but only once this node knows everything that was committed anywhere before the heartbeat came:
     * if the worker is connected even then, it cannot be declared lost before its lease is over. A node that is cut off
     * never gets that far.
     */
    private void renew(long number) {
        var _ = context.replica().catchUp().whenComplete((_, failure) -> {
            if (failure == null) {
                context.timers().run(() -> grant(number));
            }
        });
    }

    private void grant(long number) {
        Worker row = row();
        if (!closed && row != null && row.connected() && row.session() == session) {
            agent.send(new GantryLeaseMessage(number));
            leases.send();
        }
    }

    private void resync() {
        if (!closed) {
            context.timers().after(RESYNC_INTERVAL, this::resync);
            reconcileAll();
        }
    }

    /** Marks a task as dirty for the next reconciliation. */
    void markDirty(TaskId task) {
        delivery.markDirty(task);
        leases.markDirty(task);
    }

    /** Marks all tasks as dirty, and reconciles. */
    void reconcileAll() {
        delivery.markAllDirty();
        leases.markAllDirty();
        networks.confirmDigest();
        reconcile();
    }

    /** Sends the agent the pending changes to its networks, volumes and dirty tasks. */
    void reconcile() {
        reconcile(context.root().state());
    }

    /** The same for a root state that has all changes of which the session was told. */
    void reconcile(State root) {
        reconcile(root, false);
    }

    /** The same when it is the session's turn among the {@link LargeTransfers}. */
    void reconcileLarge(State root) {
        reconcile(root, true);
    }

    long queuedBytes() {
        return agent.queuedBytes();
    }

    private void reconcile(State root, boolean allowLarge) {
        if (closed) {
            return;
        }
        ClusterState state = ClusterState.of(context.select(root));
        Worker row = state.workers().get(worker);
        if (row == null || row.session() > session || row.status() == Worker.Status.INACTIVE) {
            close("the session is superseded");
            return;
        }
        if (RootKeys.hasExpired(state.state(), accessKeyId, context.clock().nowMillis())) {
            close("the root key that opened the session has been rotated");
            return;
        }
        boolean applied = row.session() == session;
        if (applied && !row.connected()) {
            // The leader took its node for dead. Only a new session makes the worker usable again.
            close("the cluster has ended the session");
            return;
        }
        if (!applied || !agent.writable() || context.transfers().contains(this)) {
            return;
        }
        WorkerStates states = WorkerStates.of(state.state(), worker);
        if (InventoryImport.isPending(state.state(), row)) {
            sendVolumes(row);
            imported.advance(row, states);
            return;
        }
        inventory.answerDeferredQuestion();
        if (OutdatedWorkers.includes(row)) {
            // Its tasks can still be stopped, and their credentials are renewed.
            delivery.deliver(state, states);
            return;
        }
        AcsMessage ordered = faults.next(root, row);
        if (ordered != null) {
            agent.send(ordered);
        }
        // Before the payloads, so that a task's rules are in place when it starts.
        if (!networks.send(root, states, row, allowLarge)) {
            if (!networks.awaitsOffer()) {
                context.transfers().add(this);
            }
            return;
        }

        sendVolumes(row);
        deletions.next(root, state, row).forEach(agent::send);
        delivery.deliver(state, states);
    }

    private void sendVolumes(Worker row) {
        AcsMessage storage = OutdatedWorkers.includes(row) ? null : volumes.next(row);
        if (storage != null) {
            agent.send(storage);
        }
    }

    WorkerStates states() {
        return WorkerStates.of(context.replica().state(), worker);
    }

    boolean isClosed() {
        return closed;
    }

    private void sendManifest() {
        ClusterState state = ClusterState.of(context.replica().state());
        if (!closed && state.workers().get(worker) != null) {
            agent.send(messages.manifest(states()));
        }
    }

    /** Sends a message that the session does not track; false if the session is closed. */
    boolean send(AcsMessage message) {
        if (!closed) {
            agent.send(message);
        }
        return !closed;
    }

    boolean canPrefetch() {
        Worker row = row();
        return row != null && StandbyWorkers.canPrefetch(row);
    }

    boolean isWritable() {
        return agent.writable();
    }

    /** Sends the list unless the agent has it. */
    void sendImages(AcsMessage.GantryImagesMessage needed) {
        if (!Objects.equals(needed, images) && agent.writable() && send(needed)) {
            images = needed;
        }
    }

    void received(AcsMessage message) {
        if (closed) {
            return;
        }
        resetSilence();
        switch (message) {
            case TaskStopVerificationMessage question -> inventory.verifyStops(question);
            case GantryInventoryMessage report -> {
                inventory.reconcile(report);
                networksOffered(List.of());
            }
            case AcsMessage.GantryNetworkResumeRequest(var buckets) -> networksOffered(buckets);
            case AcsMessage.GantryBalancerMessage status -> balancers.received(status);
            case AcsMessage.GantryBalancerPatchMessage patch -> balancers.received(patch);
            case AcsMessage.GantryNetworkResetRequest(long rejected) -> {
                networks.reset(rejected);
                reconcile();
            }
            case AcsMessage.GantryIdleTaskMessage(var task) -> endDrain(TaskId.find(task));
            case AcsMessage.GantryVolumeStatusMessage report -> volumes.received(report);
            case AcsMessage.GantryFileSystemListMessage(var directories) ->
                context.unknownFileSystems()
                        .reported(context.root().state(), context.replica().state(), directories);
            case AcsMessage.GantryFaultStatusMessage report -> faults.received(report);
            case AcsMessage.GantryPrefetchStatusMessage(var pulls) -> prefetches.reported(worker, pulls);
            case GantryHeartbeatMessage(long number) -> renew(number);
            case AcsMessage.GantryTaskLeasesAck(var held) -> leases.confirmed(held);
            default -> {
                // Answers to heartbeats, payloads and credentials count as a sign of life. A
                // payload with a bad task is never acknowledged; that task is reported as stopped
                // instead.
            }
        }
    }

    /** The worker repeats its report until the drain has ended. */
    private void endDrain(@Nullable TaskId id) {
        WorkerStates states = states();
        Task task = id == null ? null : states.find(id);
        if (task != null && task.worker().equals(worker) && IdleServer.mayStop(states.stateOf(task.id()), task)) {
            var _ = states.log(context.commands(), states.stateOf(task.id()))
                    .submit(new EndServiceConnectDrain(task.id()));
        }
    }

    private void networksOffered(List<Long> buckets) {
        if (networks.awaitsOffer()) {
            networks.offered(buckets);
            reconcile();
        }
    }

    public static @Nullable TaskId taskId(String arn) {
        Arn parsed = Arn.parse(arn);
        if (parsed == null) {
            return null;
        }
        String id = parsed.resource().substring(parsed.resource().lastIndexOf('/') + 1);
        return TaskId.find(id);
    }

    /** Closes the connection and reports the disconnect to the log. */
    void close(String reason) {
        if (!closed) {
            closed = true;
            balancers.close();
            agent.close(reason);
            onClosed.accept(this);
        }
    }
}
