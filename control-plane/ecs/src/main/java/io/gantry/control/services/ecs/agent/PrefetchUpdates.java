package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryPrefetchMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.auth.ExecutionRights;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.reconcile.Prefetches;
import io.gantry.control.services.ecs.core.reconcile.Prefetches.Prefetch;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.PrefetchId;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells this node's workers which images to pull ahead of their tasks. It plans all services in slow rounds, so a task
 * that starts or stops costs nothing here. Only a deployment that begins or ceases to wait for pulls is planned at
 * once. Everything but {@link #changed} runs on the sessions' timers.
 */
final class PrefetchUpdates {
    private static final Duration ROUND_PAUSE = Duration.ofSeconds(5);
    private static final Duration STEP_PAUSE = Duration.ofMillis(100);

    /** Planning a service visits each worker of its cluster. */
    private static final int SERVICES_PER_STEP = 20;

    private record Key(AccountRegion region, ServiceKey service) {}

    /** A pull, and the role whose keys it gets when it is sent, if any. */
    private record Order(ImagePull pull, @Nullable AssumedRole role) {}

    /** The orders of one service, and the number of its deployment that waits for pulls, or 0. */
    private record Plan(Map<WorkerId, List<Order>> orders, long waiting) {
        static final Plan NONE = new Plan(Map.of(), 0);
    }

    private record Sent(long session, List<Order> orders, String rootKeyId, long atNanos) {}

    private final SessionContext context;
    private final Map<WorkerId, WorkerSession> sessions;
    private final Map<Key, Plan> plans = new LinkedHashMap<>();
    private final Map<WorkerId, Map<Key, List<Order>>> byWorker = new HashMap<>();
    private final Map<WorkerId, Sent> sent = new HashMap<>();
    private final Set<WorkerId> dirtyWorkers = new LinkedHashSet<>();
    private final Set<Key> dirtyServices = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private long plannedSequence = -1;

    /** False until a worker that can prefetch connects to this node. */
    private volatile boolean active;

    PrefetchUpdates(SessionContext context, Map<WorkerId, WorkerSession> sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    void opened(WorkerSession session) {
        if (session.canPrefetch()) {
            dirtyWorkers.add(session.worker());
            if (!active) {
                active = true;
                beginRound();
            }
            sendDirty();
        }
    }

    /** Notes the services of an applied entry, on the apply thread. */
    void changed(State root, Changes changes) {
        InstallationIdentity realm = root.realm();
        if (active && realm != null) {
            markDirty(realm.home(), changes);
            changes.elsewhere().forEach(this::markDirty);
            if (!dirtyServices.isEmpty() && scheduled.compareAndSet(false, true)) {
                context.timers().run(this::planDirty);
            }
        }
    }

    private void markDirty(AccountRegion region, Changes changes) {
        DirtyKeys.of(changes).services().forEach(service -> dirtyServices.add(new Key(region, service)));
    }

    private void planDirty() {
        scheduled.set(false);
        for (Key key : List.copyOf(dirtyServices)) {
            dirtyServices.remove(key);
            ClusterState state = stateOf(key);
            if (waiting(state, key) != plans.getOrDefault(key, Plan.NONE).waiting()) {
                plan(state, key);
            }
        }
        sendDirty();
    }

    private ClusterState stateOf(Key key) {
        return ClusterState.of(context.root().state().in(key.region()));
    }

    private long waiting(ClusterState state, Key key) {
        Service service = state.services().get(key.service());
        Deployment waiting = service == null
                ? null
                : Prefetches.waiting(state, service, context.clock().nowMillis());
        return waiting == null ? 0 : waiting.number();
    }

    private void beginRound() {
        State root = context.root().state();
        var keys = new LinkedHashSet<Key>();
        if (root.sequence() != plannedSequence) {
            plannedSequence = root.sequence();
            keys.addAll(plans.keySet());
            root.everywhere()
                    .forEach(state -> ClusterState.of(state)
                            .services()
                            .forEach((service, _) -> keys.add(new Key(
                                    Check.present(state.realm(), "realm").home(), service))));
        }
        step(keys);
    }

    /** Schedules its successor first, so that a failure does not end the rounds. */
    private void step(SequencedSet<Key> left) {
        var now = new ArrayList<Key>();
        while (now.size() < SERVICES_PER_STEP && !left.isEmpty()) {
            now.add(left.removeFirst());
        }
        if (left.isEmpty()) {
            context.timers().after(ROUND_PAUSE, this::beginRound);
            sent.keySet().retainAll(sessions.keySet());
            dirtyWorkers.addAll(sessions.keySet());
        } else {
            context.timers().after(STEP_PAUSE, () -> step(left));
        }
        now.forEach(key -> plan(stateOf(key), key));
        sendDirty();
    }

    private void plan(ClusterState state, Key key) {
        var next = new Plan(orders(state, key), waiting(state, key));
        Plan before = next.equals(Plan.NONE) ? plans.remove(key) : plans.put(key, next);
        if (next.equals(before)) {
            return;
        }
        for (WorkerId worker :
                Objects.requireNonNullElse(before, Plan.NONE).orders().keySet()) {
            dirtyWorkers.add(worker);
            byWorker.computeIfPresent(worker, (_, own) -> {
                own.remove(key);
                return own.isEmpty() ? null : own;
            });
        }
        next.orders().forEach((worker, orders) -> {
            dirtyWorkers.add(worker);
            byWorker.computeIfAbsent(worker, _ -> new HashMap<>()).put(key, orders);
        });
    }

    private Map<WorkerId, List<Order>> orders(ClusterState state, Key key) {
        Service service = state.services().get(key.service());
        if (service == null) {
            return Map.of();
        }
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        var orders = new TreeMap<WorkerId, List<Order>>();
        for (Prefetch prefetch : Prefetches.of(state, service, context.clock().nowMillis())) {
            TaskDefinitionRow row = prefetch.definition();
            for (WorkerId worker : prefetch.workers()) {
                var id = new PrefetchId(service.key(), prefetch.deployment().number(), worker);
                AssumedRole role = ExecutionRights.roleOf(realm, id, row);
                if (!ExecutionRights.hasNamedRole(row) || context.roles().violation(List.of(role)) == null) {
                    AcsTask task = context.payloads(state)
                            .prefetch(
                                    role.taskArn(),
                                    row,
                                    prefetch.containers(),
                                    prefetch.deployment().imageDigests(),
                                    Launches.launchType(service.spec()));
                    orders.computeIfAbsent(worker, _ -> new ArrayList<>())
                            .add(new Order(
                                    new ImagePull(task, prefetch.urgent()),
                                    ExecutionRights.getsKeys(state.state(), id, row) ? role : null));
                }
            }
        }
        return orders;
    }

    private void sendDirty() {
        List<WorkerId> workers = List.copyOf(dirtyWorkers);
        dirtyWorkers.clear();
        workers.stream()
                .flatMap(worker -> Stream.ofNullable(sessions.get(worker)))
                .forEach(this::send);
    }

    /** A list that does not fit into the socket is sent at the end of the round. */
    private void send(WorkerSession session) {
        List<Order> orders = byWorker.getOrDefault(session.worker(), Map.of()).values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing((Order order) -> !order.pull().urgent())
                        .thenComparing(order -> order.pull().task().arn()))
                .limit(GantryPrefetchMessage.MAX_PULLS)
                .toList();
        InstallationIdentity realm = Check.present(context.root().state().realm(), "realm");
        long now = context.clock().nanoTime();
        Sent last = sent.get(session.worker());
        boolean current = last != null
                && last.session() == session.number()
                && last.orders().equals(orders)
                && last.rootKeyId().equals(realm.rootKey().id())
                && now - last.atNanos() < CredentialPushes.REFRESH.toNanos();
        if (current || !session.canPrefetch() || !session.isWritable()) {
            return;
        }
        RoleKeys keys = RoleKeys.of(realm);
        List<ImagePull> pulls = orders.stream()
                .map(order -> order.role() == null
                        ? order.pull()
                        : new ImagePull(
                                order.pull()
                                        .task()
                                        .withCredentials(
                                                null,
                                                keys.issue(
                                                        order.role(),
                                                        context.clock().now())),
                                order.pull().urgent()))
                .toList();
        if (session.send(new GantryPrefetchMessage(pulls))) {
            sent.put(
                    session.worker(),
                    new Sent(session.number(), orders, realm.rootKey().id(), now));
        }
    }
}
