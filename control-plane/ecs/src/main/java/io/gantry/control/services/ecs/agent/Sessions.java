package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.live.LiveStore;
import io.gantry.control.live.LiveStore.Heartbeat;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.ecs.agent.payload.PublicS3Endpoint;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DisconnectWorker;
import io.gantry.control.services.ecs.core.reconcile.PullWait;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/** All agents' sessions of this node. Everything but {@link #applied} runs on its {@link Timers}. */
public final class Sessions implements Replica.Listener {
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    /**
     * Sessions that one task of the loop serves. Heartbeats and lease renewals share the loop, and must not wait for a
     * burst of placements on thousands of workers.
     */
    static final int MAX_SESSIONS_PER_STEP = 100;

    private final SessionContext context;
    private final LiveStore live;
    private final NeededImages images = new NeededImages();
    private final Map<WorkerId, WorkerSession> sessions = new TreeMap<>();
    private final PrefetchUpdates prefetches;
    private final PrefetchReports prefetchReports;
    private final Queue<DirtyKeys> dirtyKeys = new ConcurrentLinkedQueue<>();
    private final SequencedSet<WorkerSession> due = new LinkedHashSet<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean allChanged = new AtomicBoolean();

    private volatile State lastApplied = State.EMPTY;
    private volatile int connections;

    public Sessions(Replica replica, CommandLog commands, LiveStore live, Clock clock, Timers timers, String node) {
        this(replica, commands, live, clock, timers, node, false, Keyring.inMemory());
    }

    /** With {@code strictRoles}, a task fails if one of its roles does not exist. */
    public Sessions(
            Replica replica,
            CommandLog commands,
            LiveStore live,
            Clock clock,
            Timers timers,
            String node,
            boolean strictRoles,
            Keyring keyring) {
        this.context =
                new SessionContext(replica, commands, clock, timers, node, strictRoles, new CertificateKeys(keyring));
        this.live = live;
        this.prefetchReports = new PrefetchReports(live, clock, node, Thread::startVirtualThread);
        this.prefetches = new PrefetchUpdates(context, sessions);
    }

    /** Starts listening to the state; call once. */
    public void start() {
        context.replica().addListener(this);
        prefetchReports.start();
        context.timers().after(HEARTBEAT_INTERVAL, this::publishHeartbeats);
        context.timers().after(WorkerSession.RESYNC_INTERVAL, this::resetNetworks);
    }

    /** Frees what no session needs any more, and lets each session's resync start from the state alone. */
    private void resetNetworks() {
        context.timers().after(WorkerSession.RESYNC_INTERVAL, this::resetNetworks);
        context.networks().reset();
    }

    /** Adds a service that assigns volumes or jobs to workers; call before agents connect. */
    public void assign(VolumeWork work) {
        context.volumeWork().add(work);
    }

    /** The warnings about file systems that this node's workers have and the state lacks. Thread-safe. */
    public Stream<Headroom> unknownFileSystems() {
        return context.unknownFileSystems().warnings(context.root().state());
    }

    /** Gives the tasks that start from now on an S3 endpoint whose presigned URLs work outside tasks. Thread-safe. */
    public void publish(PublicS3Endpoint endpoint) {
        context.publicEndpoint().set(endpoint);
    }

    /** Adds a service that needs images for which an account and region may have no task definition. */
    public void keepImages(Function<State, Stream<String>> source) {
        images.add(source);
    }

    /** Whether a service's deployment waits for pulls, by the reports of all nodes' workers. Thread-safe. */
    public PullWait pullWait(ClusterState state, Service service) {
        return PullWaits.of(state, service, context.clock().nowMillis(), prefetchReports);
    }

    /** Agents connected to this node. */
    public int connections() {
        return connections;
    }

    @Override
    public void applied(State state, Changes changes) {
        note(changes);
        prefetches.changed(state, changes);
        if (NetworkRenderer.changed(lastApplied, state)
                || FileSystemDeletionUpdates.changed(lastApplied, state)
                || FaultUpdates.changed(lastApplied, state)
                || VolumeUpdates.changed(context.volumeWork(), lastApplied, state)
                || !Objects.equals(lastApplied.realm(), state.realm())) {
            allChanged.set(true);
            schedule();
        }
        lastApplied = state;
    }

    private void note(Changes changes) {
        for (Changes.Hint hint : changes.hints()) {
            if (hint instanceof DirtyKeys keys) {
                note(keys);
            }
        }
        changes.elsewhere().values().forEach(this::note);
    }

    private void note(DirtyKeys change) {
        if (!change.workers().isEmpty()) {
            dirtyKeys.add(change);
            schedule();
        }
    }

    @Override
    public void restored(State state) {
        context.timers().run(context.networks()::reset);
        context.timers().run(() -> List.copyOf(sessions.values()).forEach(WorkerSession::reconcileAll));
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            context.timers().run(this::reconcileDirty);
        }
    }

    private void reconcileDirty() {
        scheduled.set(false);
        if (allChanged.getAndSet(false)) {
            due.addAll(sessions.values());
        }
        for (DirtyKeys change = dirtyKeys.poll(); change != null; change = dirtyKeys.poll()) {
            markDue(change);
        }
        // One state for all, so that they share the work. It is read last, so it has the changes above.
        State root = context.root().state();
        try {
            for (int i = 0; i < MAX_SESSIONS_PER_STEP && !due.isEmpty(); i++) {
                due.removeFirst().reconcile(root);
            }
        } finally {
            if (!due.isEmpty()) {
                schedule();
            }
        }
    }

    private void markDue(DirtyKeys change) {
        for (WorkerId worker : change.workers()) {
            WorkerSession session = sessions.get(worker);
            if (session != null) {
                due.add(session);
            }
        }
        change.tasks().forEach((task, worker) -> {
            WorkerSession session = sessions.get(worker);
            if (session != null) {
                session.markDirty(task);
                due.add(session);
            }
        });
    }

    /**
     * Adds a session whose connect is in the log; of two of the same worker the older one ends, whichever comes first.
     */
    WorkerSession open(WorkerId worker, long session, Outbound agent) {
        return open(context, worker, session, "", agent);
    }

    /** The same for a worker of any region and account, with the key that it signed with. */
    WorkerSession open(AccountRegion namespace, WorkerId worker, long session, String accessKeyId, Outbound agent) {
        return open(context.in(namespace), worker, session, accessKeyId, agent);
    }

    private WorkerSession open(SessionContext own, WorkerId worker, long session, String accessKeyId, Outbound agent) {
        var opened = new WorkerSession(worker, session, accessKeyId, own, agent, prefetchReports, this::closed);
        context.timers().run(() -> begin(opened));
        return opened;
    }

    private void begin(WorkerSession opened) {
        WorkerSession other = sessions.get(opened.worker());
        if (other != null && other.number() > opened.number()) {
            opened.close("the agent has connected again");
            return;
        }
        sessions.put(opened.worker(), opened);
        if (other != null) {
            other.close("the agent has connected again");
        }
        connections = sessions.size();
        publishHeartbeats(List.of(opened));
        opened.open();
        prefetches.opened(opened);
    }

    /** A session whose connect is in the log, but whose agent has left before it began. */
    void abandoned(AccountRegion namespace, WorkerId worker, long session) {
        disconnect(context.in(namespace), worker, session, 0);
    }

    private void closed(WorkerSession session) {
        if (sessions.remove(session.worker(), session)) {
            prefetchReports.reported(session.worker(), List.of());
        }
        connections = sessions.size();
        live.remove(session.worker(), session.number());
        disconnect(session.context(), session.worker(), session.number(), session.silentMillis());
    }

    private static void disconnect(SessionContext own, WorkerId worker, long session, long silentMillis) {
        // If this is not committed, the leader's SessionMonitor ends the session, as its heartbeats stop.
        var _ = own.commands().submit(new DisconnectWorker(worker, session, silentMillis));
    }

    private void publishHeartbeats() {
        context.timers().after(HEARTBEAT_INTERVAL, this::publishHeartbeats);
        context.networks().forgetPatches();
        prefetchReports.repeat();
        if (!sessions.isEmpty()) {
            publishHeartbeats(sessions.values());
            images.update(
                    sessions.values(), context.root().state(), context.clock().nanoTime());
        }
    }

    private void publishHeartbeats(Collection<WorkerSession> alive) {
        long now = context.clock().nowMillis();
        var heartbeats = new HashMap<WorkerId, Heartbeat>();
        alive.forEach(
                session -> heartbeats.put(session.worker(), new Heartbeat(session.number(), context.node(), now)));
        live.heartbeats(heartbeats);
    }

    /** Sends a message to a worker if its session is here; completes with whether it is. */
    public CompletableFuture<Boolean> send(WorkerId worker, AcsMessage message) {
        var sent = new CompletableFuture<Boolean>();
        context.timers().run(() -> {
            WorkerSession session = sessions.get(worker);
            sent.complete(session != null && session.send(message));
        });
        return sent;
    }

    Timers timers() {
        return context.timers();
    }

    /** Ends all sessions, so that the agents go to other nodes. */
    public void closeAll(String reason) {
        context.timers().run(() -> List.copyOf(sessions.values()).forEach(session -> session.close(reason)));
    }
}
