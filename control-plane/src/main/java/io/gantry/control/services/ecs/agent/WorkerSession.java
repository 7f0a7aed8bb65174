package io.gantry.control.services.ecs.agent;

import static io.gantry.common.acs.AcsMessage.IAMRoleCredentialsMessage.TASK_APPLICATION;
import static io.gantry.common.acs.AcsMessage.IAMRoleCredentialsMessage.TASK_EXECUTION;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryHeartbeatMessage;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage;
import io.gantry.common.acs.AcsMessage.GantryLeaseMessage;
import io.gantry.common.acs.AcsMessage.TaskIdentifier;
import io.gantry.common.acs.AcsMessage.TaskStopVerificationAck;
import io.gantry.common.acs.AcsMessage.TaskStopVerificationMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ReconcileWorker;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import io.gantry.control.services.efs.auth.MountDeniedException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One agent's connection to this node. It keeps what it has told the agent; whenever the state may
 * have changed it sends the difference. A step machine: all calls come from its {@link Timers}.
 *
 * <p>Nothing is told twice on one connection, which delivers what it takes or breaks. A new session
 * has told nothing yet, so it says again whatever the agent has not reported back.
 */
final class WorkerSession {
    /** Agents drop a connection after 60 s without a message. */
    static final Duration HEARTBEAT = Duration.ofSeconds(15);

    /** So long without any message an agent that sends no heartbeats of its own counts as gone. */
    static final Duration SILENCE = Duration.ofSeconds(50);

    /** How often silence is measured; a measurement that comes late tells of a pause of ours. */
    static final Duration WATCH = Duration.ofSeconds(1);

    /**
     * Looks at all tasks of the worker so often, even if nothing said that they changed: some get
     * new credentials.
     */
    static final Duration LOOK = Duration.ofMinutes(5);

    private static final int TASKS_PER_MESSAGE = 10;

    private final WorkerId worker;
    private final long session;
    private final String accessKeyId;
    private final SessionContext context;
    private final Outbound agent;
    private final Consumer<WorkerSession> onClosed;
    private final Orders orders = new Orders();
    private final CredentialPushes pushes = new CredentialPushes();
    private final NetworkUpdates networks = new NetworkUpdates();
    private final FileSystemDeletionUpdates deletions = new FileSystemDeletionUpdates();
    private final EfsPayloads efs = new EfsPayloads();
    private final Messages messages;
    private final NodeReports balancers;
    private final VolumeUpdates volumes;
    private long silentNanos;
    private long watchedNanos;
    private boolean closed;

    /** Whether everything that concerns the agent has been looked at, or was touched since. */
    private boolean complete;

    WorkerSession(
            WorkerId worker,
            long session,
            String accessKeyId,
            SessionContext context,
            Outbound agent,
            Consumer<WorkerSession> onClosed) {
        this.worker = worker;
        this.session = session;
        this.accessKeyId = accessKeyId;
        this.context = context;
        this.agent = agent;
        this.onClosed = onClosed;
        this.balancers = new NodeReports(worker, context);
        this.volumes = new VolumeUpdates(worker, context);
        this.messages = new Messages(worker, session, context);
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
        hear();
        beat();
        if (leased()) {
            agent.send(new GantryLeaseMessage(0));
        }
        watch();
        look();
        sendManifest();
        context.timers().after(LOOK, this::lookRegularly);
    }

    private void beat() {
        if (closed) {
            return;
        }
        context.timers().after(HEARTBEAT, this::beat);
        agent.send(messages.heartbeat());
    }

    private void hear() {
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
                leased()
                        ? Duration.ofMillis(
                                context.replica().state().policy().disconnectedAfterMillis())
                        : SILENCE;
        if (silentNanos > limit.toNanos()) {
            close("the agent is silent");
            return;
        }
        context.timers().after(WATCH, this::watch);
        if (networks.lacksKeys() || volumes.lacksKeys()) {
            look();
        }
    }

    /** For how long nothing has been heard of the agent, at the least. */
    long silentMillis() {
        return silentNanos / 1_000_000;
    }

    /** Whether the agent holds leases, and sends heartbeats to renew them. */
    private boolean leased() {
        Worker row = ClusterState.of(context.replica().state()).workers().get(worker);
        return row != null && row.leased();
    }

    /**
     * Renews the lease, but only once this node knows everything that was committed anywhere before
     * the heartbeat came: if the worker is connected even then, it cannot be declared lost before
     * its lease is over. A node that is cut off never gets that far.
     */
    private void renew(long number) {
        var _ =
                context.replica()
                        .catchUp()
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure == null) {
                                        context.timers().run(() -> grant(number));
                                    }
                                });
    }

    private void grant(long number) {
        Worker row = ClusterState.of(context.replica().state()).workers().get(worker);
        if (!closed && row != null && row.connected() && row.session() == session) {
            agent.send(new GantryLeaseMessage(number));
        }
    }

    private void lookRegularly() {
        if (!closed) {
            context.timers().after(LOOK, this::lookRegularly);
            lookAtAll();
        }
    }

    /** The agent may have to be told something of the task at the next look. */
    void touch(TaskId task) {
        orders.touch(task);
    }

    /** The same for all its tasks. */
    void lookAtAll() {
        complete = false;
        look();
    }

    /** Says whatever the agent should know and has not been told, of tasks that were touched. */
    void look() {
        if (closed) {
            return;
        }
        ClusterState state = ClusterState.of(context.replica().state());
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
        if (!applied || !agent.writable()) {
            return;
        }
        WorkerStates states = WorkerStates.of(state.state(), worker);
        // Before the payloads, so that a task's rules are in place when it starts.
        AcsMessage network =
                networks.next(context.root().state(), states, row, context.certificates());
        if (network != null) {
            agent.send(network);
        }
        AcsMessage storage = volumes.next(row);
        if (storage != null) {
            agent.send(storage);
        }
        deletions.next(context.root().state(), state, row).forEach(agent::send);
        if (pushes.resetIfRotated(Check.present(state.realm(), "realm").rootKey().id())) {
            complete = false;
        }
        List<Task> alive = complete ? List.of() : states.alive().toList();
        if (!complete) {
            orders.touchAll(alive);
        }
        order(states, orders.next(states));
        complete = complete || pushCredentials(states, alive);
    }

    private void order(WorkerStates states, List<Task> news) {
        for (int from = 0; from < news.size() && !closed; from += TASKS_PER_MESSAGE) {
            if (messages.areUsedUp()) {
                close("the numbers of this session are used up");
            } else {
                int to = Math.min(news.size(), from + TASKS_PER_MESSAGE);
                send(states, news.subList(from, to));
            }
        }
    }

    private void send(WorkerStates states, List<Task> news) {
        List<AcsTask> tasks =
                news.stream()
                        .filter(task -> admit(states, task))
                        .flatMap(task -> Stream.ofNullable(payload(states, task)))
                        .toList();
        if (!tasks.isEmpty()) {
            agent.send(messages.payload(states.own(), tasks));
        }
    }

    /** Stops a pending task whose roles or volume cannot be provided, and returns false for it. */
    private boolean admit(WorkerStates states, Task task) {
        if (!task.wanted() || task.last() != Task.Status.PENDING) {
            return true;
        }
        ClusterState state = states.stateOf(task.id());
        TaskDefinitionRow row = definition(state, task);
        String violation =
                context.roles()
                        .violation(
                                TaskRoles.assumedBy(
                                        Check.present(state.realm(), "realm"), task, row));
        String volume =
                row.definition().volumes().isEmpty() ? null : TaskVolumes.nameIn(row.definition());
        if (volume != null && task.footprint().volume() == null) {
            // Task sets have no member for it.
            violation =
                    "The volume '"
                            + volume
                            + "' is configuredAtLaunch, but has no volume configuration.";
        }
        if (violation == null) {
            return true;
        }
        failToStart(states, task, violation);
        return false;
    }

    private static TaskDefinitionRow definition(ClusterState state, Task task) {
        return Check.present(
                state.taskDefinitions().get(task.taskDefinition()), task.taskDefinition());
    }

    private void failToStart(WorkerStates states, Task task, String violation) {
        ClusterState state = states.stateOf(task.id());
        var _ =
                states.log(context.commands(), state)
                        .submit(new TaskCommand.StopTask(task.id(), "TaskFailedToStart", violation))
                        .whenComplete(
                                (_, failure) -> {
                                    if (failure != null) {
                                        // The next session validates the task again.
                                        context.timers()
                                                .run(() -> close("a task could not be stopped"));
                                    }
                                });
    }

    /** Null for a task that is stopped because it may not mount an EFS volume. */
    private @Nullable AcsTask payload(WorkerStates states, Task task) {
        ClusterState state = states.stateOf(task.id());
        Payloads payloads = context.payloads(state);
        if (!task.wanted()) {
            return payloads.stop(task);
        }
        try {
            AcsTask run =
                    efs.resolve(context.root().state(), state, task, payloads.run(state, task));
            return withCredentials(state, task, run);
        } catch (MountDeniedException denied) {
            failToStart(states, task, String.valueOf(denied.getMessage()));
            return null;
        }
    }

    private WorkerStates states() {
        return WorkerStates.of(context.replica().state(), worker);
    }

    private AcsTask withCredentials(ClusterState state, Task task, AcsTask told) {
        TaskRoles roles = roles(state, task);
        if (roles.isNone()) {
            return told;
        }
        pushes.sent(task.id(), context.clock().nowMillis());
        return told.withCredentials(roles.application(), roles.execution());
    }

    private TaskRoles roles(ClusterState state, Task task) {
        TaskDefinitionRow row = definition(state, task);
        if (!TaskRoles.mayHaveAny(task, row)) {
            return TaskRoles.NONE;
        }
        InstallationIdentity identity = Check.present(state.realm(), "realm");
        return TaskRoles.of(
                identity,
                task,
                row,
                RoleKeys.of(identity, RootKeys.at(state.state(), task.times().createdAt())),
                context.clock().now());
    }

    /** False if some did not fit into the socket: these are sent when it has room again. */
    private boolean pushCredentials(WorkerStates states, List<Task> alive) {
        long now = context.clock().nowMillis();
        pushes.keep(alive);
        for (Task task : alive) {
            ClusterState state = states.stateOf(task.id());
            TaskRoles roles = pushes.isDue(task.id(), now) ? roles(state, task) : TaskRoles.NONE;
            if (roles.isNone()) {
                continue;
            }
            if (!agent.writable()) {
                return false;
            }
            push(state, task, TASK_APPLICATION, roles.application());
            push(state, task, TASK_EXECUTION, roles.execution());
            pushes.sent(task.id(), now);
        }
        return true;
    }

    private void push(
            ClusterState state, Task task, String type, @Nullable RoleCredentials credentials) {
        if (credentials != null) {
            agent.send(messages.credentials(state, task, type, credentials));
        }
    }

    private void sendManifest() {
        ClusterState state = ClusterState.of(context.replica().state());
        if (!closed && state.workers().get(worker) != null) {
            agent.send(messages.manifest(states()));
        }
    }

    /** Passes on what is no business of the session's; false if it has ended. */
    boolean tell(AcsMessage message) {
        if (!closed) {
            agent.send(message);
        }
        return !closed;
    }

    void received(AcsMessage message) {
        if (closed) {
            return;
        }
        hear();
        switch (message) {
            case TaskStopVerificationMessage question -> verifyStops(question);
            case GantryInventoryMessage inventory -> reconcile(inventory);
            case AcsMessage.GantryBalancerMessage(var nodes) -> balancers.received(nodes);
            case AcsMessage.GantryVolumeStatusMessage report -> volumes.received(report);
            case GantryHeartbeatMessage(long number) -> renew(number);
            default -> {
                // Answers to heartbeats, payloads and credentials count as a sign of life. A
                // payload with a bad task is never acknowledged; that task is reported as stopped
                // instead.
            }
        }
    }

    /** Confirms the end of those that should really not run; the others are left alone. */
    private void verifyStops(TaskStopVerificationMessage question) {
        WorkerStates states = states();
        List<TaskIdentifier> stops =
                question.stopCandidates().stream()
                        .filter(candidate -> !shouldRun(states, candidate.taskArn()))
                        .map(
                                candidate ->
                                        new TaskIdentifier(
                                                candidate.taskArn(),
                                                candidate.taskClusterArn(),
                                                Status.STOPPED.name()))
                        .toList();
        agent.send(
                new TaskStopVerificationAck(
                        question.messageId(), context.clock().nowMillis(), stops));
    }

    private boolean shouldRun(WorkerStates states, String arn) {
        TaskId id = taskId(arn);
        Task task = id == null ? null : states.find(id);
        return task != null && task.worker().equals(worker) && task.alive() && !task.mustStop();
    }

    private void reconcile(GantryInventoryMessage inventory) {
        var known = new HashSet<TaskId>();
        inventory.tasks().stream()
                .map(each -> taskId(each.taskArn()))
                .filter(Objects::nonNull)
                .forEach(known::add);
        repeatUnlessDone(
                context.replica()
                        .catchUp()
                        .thenRun(() -> context.timers().run(() -> giveUpAllBut(known))));
    }

    private void giveUpAllBut(Set<TaskId> known) {
        WorkerStates states = states();
        states.all()
                .forEach(
                        state -> giveUpAllBut(known, state, states.log(context.commands(), state)));
    }

    private void giveUpAllBut(Set<TaskId> known, ClusterState state, CommandLog log) {
        List<TaskId> missing =
                state.aliveOn(worker)
                        .filter(task -> task.last() == Status.RUNNING)
                        .map(Task::id)
                        .filter(task -> !known.contains(task) && !orders.toldToRun(task))
                        .toList();
        if (!closed && !missing.isEmpty()) {
            repeatUnlessDone(log.submit(new ReconcileWorker(worker, session, missing)));
        }
    }

    private void repeatUnlessDone(CompletableFuture<?> step) {
        var _ =
                step.whenComplete(
                        (_, failure) -> {
                            if (failure != null) {
                                context.timers().run(this::repeatInventory);
                            }
                        });
    }

    /** Agents tell what they have once in a session. */
    private void repeatInventory() {
        close("the log did not take the agent's inventory");
    }

    static @Nullable TaskId taskId(String arn) {
        Arn parsed = Arn.parse(arn);
        if (parsed == null) {
            return null;
        }
        String id = parsed.resource().substring(parsed.resource().lastIndexOf('/') + 1);
        return TaskId.find(id);
    }

    /** Drops the connection and says so to the cluster. */
    void close(String reason) {
        if (!closed) {
            closed = true;
            balancers.close();
            agent.close(reason);
            onClosed.accept(this);
        }
    }
}
