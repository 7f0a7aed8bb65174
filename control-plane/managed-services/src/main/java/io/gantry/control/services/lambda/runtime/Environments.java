package io.gantry.control.services.lambda.runtime;

import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.stream.FunctionCalls;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.api.service.ManagedServices;
import io.gantry.control.services.ecs.core.reconcile.DrainMoves;
import io.gantry.control.services.ecs.core.reconcile.Losses;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.stream.TaskChannel;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.FunctionRow;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.lambda.model.TooManyRequestsException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Finds or starts an execution environment for an invocation. All nodes share them, and an environment's worker grants
 * it to one at a time.
 */
public final class Environments {
    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(5);
    private static final long MAX_WAIT_MILLIS = 10_000;
    private static final long RETRY_MILLIS = 50;

    /** An environment that this node has claimed. */
    record Claim(Task task, TaskChannel channel, boolean cold) {}

    /**
     * What an invocation needs.
     *
     * @param identity equal for the environments that can serve it
     */
    private record Need(
            RequestContext context,
            FunctionRow function,
            FunctionRevision revision,
            Identity role,
            String identity,
            FunctionPlacement placement) {
        List<Task> environments() {
            return reachable(context)
                    .filter(task -> task.origin()
                            .group()
                            .equals(FunctionTasks.GROUP + revision.config().functionName()))
                    .toList();
        }

        /** One on a draining worker serves only while no other worker can run the function. */
        boolean isServedBy(Task task) {
            ClusterState state = ClusterState.of(context.state());
            Worker worker = state.workers().get(task.worker());
            return identity.equals(task.origin().startedBy())
                    && worker != null
                    && (worker.status() == Worker.Status.ACTIVE
                            || !DrainMoves.isReplaceable(
                                    state, task, context.node().random()))
                    && placement.allows(worker)
                    && context.node().clock().nowMillis() - task.times().createdAt() < FunctionTasks.MAX_AGE.toMillis();
        }
    }

    private final TaskCommands tasks;
    private final Authorizer authorizer;
    private final Map<Engine.Version, String> images;
    private final Set<TaskId> inUse = ConcurrentHashMap.newKeySet();

    /** Until when workers that did not answer are not asked. */
    private final Map<WorkerId, Long> silent = new ConcurrentHashMap<>();

    public Environments(TaskCommands tasks, Authorizer authorizer, Map<Engine.Version, String> images) {
        this.tasks = tasks;
        this.authorizer = authorizer;
        this.images = images;
    }

    private static Stream<Task> reachable(RequestContext context) {
        ClusterState state = ClusterState.of(context.state());
        long now = context.node().clock().nowMillis();
        return FunctionTasks.all(context.state())
                .filter(task -> Stream.ofNullable(state.workers().get(task.worker()))
                        .anyMatch(worker -> !worker.lost() && !Losses.isRestartOverdue(state, worker, now)));
    }

    /** Waits a while for room, unless the reserved concurrency is in use. The caller must {@link #release} it. */
    Claim acquire(RequestContext context, FunctionRow function, FunctionRevision revision) throws IOException {
        Identity role = FunctionAccess.role(context.node(), context.region(), revision.config());
        var need = new Need(
                context,
                function,
                revision,
                role,
                ServerSpec.digest(
                        revision.config().revisionId(),
                        revision.config().version(),
                        function.concurrency(),
                        role,
                        mayLog(context, role, revision)),
                FunctionPlacement.of(context.state(), revision));
        long end = context.node().clock().nowMillis() + MAX_WAIT_MILLIS;
        long evictAt = 0;
        while (true) {
            List<Task> own = need.environments();
            Claim warm = claim(context, own.stream().filter(need::isServedBy));
            if (warm != null) {
                return warm;
            }
            boolean limited = own.size() >= function.concurrency()
                    && need.environments().size() >= function.concurrency()
                    && !evict(context, own.stream().filter(task -> !need.isServedBy(task)));
            Task task = limited ? null : launch(need);
            if (task != null) {
                return initialize(need, task);
            }
            long now = context.node().clock().nowMillis();
            if (!limited && now >= evictAt && evict(context, inTheWay(need, own.isEmpty() ? 1 : 2))) {
                evictAt = now + 1_000;
            }
            boolean reserved = limited && function.reservedConcurrency() != null;
            if (reserved || now > end || !tasks.isBound() || !context.log().pause(RETRY_MILLIS)) {
                throw throttled(need, limited, reserved);
            }
        }
    }

    private static TooManyRequestsException throttled(Need need, boolean limited, boolean reserved) {
        return TooManyRequestsException.builder()
                .type("User")
                .reason(
                        reserved
                                ? "ReservedFunctionConcurrentInvocationLimitExceeded"
                                : "ConcurrentInvocationLimitExceeded")
                .message(limited ? "Rate Exceeded." : need.placement().noRoom())
                .build();
    }

    /** The environments of other functions on the workers that would have room without them. */
    private static Stream<Task> inTheWay(Need need, int count) {
        var workers = ClusterState.of(need.context().state()).workers();
        return reachable(need.context())
                .filter(each -> !need.isServedBy(each))
                .collect(Collectors.groupingBy(Task::worker))
                .values()
                .stream()
                .filter(others -> {
                    Worker worker = workers.get(others.getFirst().worker());
                    int freed = others.stream()
                            .mapToInt(task ->
                                    task.origin().footprint().resources().memoryMib())
                            .sum();
                    return worker != null
                            && need.placement().allows(worker)
                            && worker.free().memoryMib() + freed
                                    >= count * need.revision().config().memorySize();
                })
                .flatMap(List::stream);
    }

    void release(Task task) {
        inUse.remove(task.id());
    }

    private @Nullable Claim claim(RequestContext context, Stream<Task> candidates) {
        silent.values().removeIf(until -> until < context.node().clock().nowMillis());
        for (Task task : candidates.toList()) {
            if (silent.containsKey(task.worker()) || !inUse.add(task.id())) {
                continue;
            }
            String outcome;
            long begun = context.node().clock().nowMillis();
            try {
                TaskChannel channel = tasks.channel(context.region(), task);
                outcome = channel.call(FunctionCalls.CLAIM, "", new byte[0], CLAIM_TIMEOUT)
                        .verb();
                if (outcome.equals(FunctionCalls.OK)) {
                    return new Claim(task, channel, false);
                }
            } catch (IOException unreachable) {
                outcome = FunctionCalls.BUSY;
                long now = context.node().clock().nowMillis();
                silent.put(task.worker(), now + (now - begun));
            }
            release(task);
            if (outcome.equals(FunctionCalls.GONE)) {
                commit(context, FunctionTasks.stop(task, "The environment has ended."));
            }
        }
        return null;
    }

    /** Stops the first of them that is idle. */
    private boolean evict(RequestContext context, Stream<Task> candidates) {
        Claim idle = claim(context, candidates);
        if (idle != null) {
            release(idle.task());
            commit(context, FunctionTasks.stop(idle.task(), "The idle environment made room for another."));
        }
        return idle != null;
    }

    static void commit(RequestContext context, Command command) {
        context.log().restartTimeout();
        if (context.log().commitUnconditionally(command) instanceof Reply.Rejected rejected) {
            throw AwsErrors.unavailable(rejected.message());
        }
    }

    private boolean mayLog(RequestContext context, Identity role, FunctionRevision revision) {
        try {
            authorizer.requireWithoutWaiting(
                    role,
                    Permission.of(
                            "logs:PutLogEvents",
                            context.arn(
                                    "logs",
                                    "log-group:"
                                            + revision.config().loggingConfig().logGroup()
                                            + ":log-stream:lambda")));
            return true;
        } catch (AwsServiceException denied) {
            return false;
        }
    }

    /** Null if there is no room. A function that has an environment leaves room for one more, of another function. */
    private synchronized @Nullable Task launch(Need need) {
        RequestContext context = need.context();
        int running = need.environments().size();
        if (running >= need.function().concurrency() || !tasks.isBound()) {
            return null;
        }
        TaskDefinitionRow definition = definition(need);
        var run = definition == null
                ? null
                : ManagedServices.place(
                        ClusterState.of(context.state()),
                        definition,
                        FunctionTasks.launch(need.revision(), need.identity(), running == 0 ? 1 : 2),
                        need.placement().attributes(),
                        context.node().ids(),
                        context.node().random());
        if (run == null) {
            return null;
        }
        commit(context, run);
        Task task = ClusterState.of(context.state())
                .tasks()
                .get(run.starts().getFirst().task());
        // Of two nodes that take the last place, at least the later one sees both tasks.
        if (task != null && need.environments().size() > need.function().concurrency()) {
            commit(context, FunctionTasks.stop(task, "The function has reached its concurrency."));
            return null;
        }
        return task;
    }

    private @Nullable TaskDefinitionRow definition(Need need) {
        RequestContext context = need.context();
        var request = FunctionTasks.definition(
                need.revision(), images, context.region().region(), mayLog(context, need.role(), need.revision()));
        Supplier<Optional<TaskDefinitionRow>> registered =
                () -> ClusterState.of(context.state()).revisionsOf(ManagedTasks.PREFIX + request.family()).stream()
                        .filter(TaskDefinitionRow::active)
                        .findFirst();
        if (ClusterState.of(context.state()).clusters().get(ManagedTasks.CLUSTER) == null) {
            commit(context, ManagedServices.createCluster());
        }
        if (registered.get().isEmpty()) {
            commit(context, ManagedServices.register(request));
        }
        return registered.get().orElse(null);
    }

    private Claim initialize(Need need, Task task) throws IOException {
        RequestContext context = need.context();
        NodeContext node = context.node();
        Content zip = need.revision().code().zip();
        inUse.add(task.id());
        try {
            var keys = RoleKeys.of(Check.present(node.replica().state().realm(), "realm"))
                    .issue(
                            Check.present(need.role().role(), "role"),
                            node.clock().now());
            var setup = new FunctionCalls.Setup(
                    FunctionTasks.variables(
                            need.revision().config(),
                            FunctionAccess.variables(context, need.revision()),
                            context.region().region(),
                            task,
                            keys),
                    zip == null ? null : zip.id(),
                    LoopbackCertificate.SHARED.keyStore(),
                    LoopbackCertificate.SHARED.authority());
            TaskChannel channel = tasks.channel(context.region(), task);
            if (channel.call(
                                    FunctionCalls.INITIALIZE,
                                    "",
                                    JsonMapper.shared().writeValueAsBytes(setup),
                                    FunctionCalls.MAX_START_TIME)
                            .verb()
                            .equals(FunctionCalls.CODE)
                    && zip != null) {
                channel.call(
                        FunctionCalls.CODE,
                        "",
                        (int) zip.size(),
                        out -> node.contents().read(zip, 0, zip.size(), out),
                        FunctionCalls.MAX_START_TIME);
            }
            return new Claim(task, channel, true);
        } catch (IOException | RuntimeException failure) {
            release(task);
            commit(context, FunctionTasks.stop(task, "The environment was not set up."));
            throw failure;
        }
    }
}
