package io.gantry.control.services.ecs.api.instance;

import io.gantry.common.model.Arn;
import io.gantry.common.model.Reasons;
import io.gantry.common.model.TaskId;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Observations;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerStateChange;
import software.amazon.awssdk.services.ecs.model.DiscoverPollEndpointResponse;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.RegisterContainerInstanceResponse;
import software.amazon.awssdk.services.ecs.model.SubmitAttachmentStateChangesRequest;
import software.amazon.awssdk.services.ecs.model.SubmitAttachmentStateChangesResponse;
import software.amazon.awssdk.services.ecs.model.SubmitContainerStateChangeRequest;
import software.amazon.awssdk.services.ecs.model.SubmitContainerStateChangeResponse;
import software.amazon.awssdk.services.ecs.model.SubmitTaskStateChangeRequest;
import software.amazon.awssdk.services.ecs.model.SubmitTaskStateChangeResponse;

/**
 * The operations that only agents call. A report is acknowledged once it is committed, even if its task is unknown: an
 * agent retries a rejected report for ever, and holds back all later ones.
 */
public final class Agents {
    private static final String ACKNOWLEDGED = "ACK";
    private static final int MAX_REASON_LENGTH = 1_024;

    private final ApiContext context;
    private final EcsRequest log;
    private final Caller caller;

    public Agents(ApiContext context, EcsRequest log, Caller caller) {
        this.context = context;
        this.log = log;
        this.caller = caller;
    }

    public RegisterContainerInstanceResponse register(AgentModel.RegisterContainerInstanceRequest request) {
        return new ContainerInstances(context, log).register(request, caller);
    }

    /** An agent that asks over TLS is given URLs with TLS. */
    public DiscoverPollEndpointResponse discover() {
        String scheme = "https".equals(caller.header(HttpRequest.SCHEME)) ? "https:" : "http:";
        return DiscoverPollEndpointResponse.builder()
                .endpoint(context.endpoints().agents().replaceFirst("^http:", scheme))
                .telemetryEndpoint(context.endpoints().telemetry().replaceFirst("^http:", scheme))
                .build();
    }

    public SubmitTaskStateChangeResponse task(SubmitTaskStateChangeRequest request) {
        TaskId task = isLocal(request.cluster()) ? task(request.task()) : null;
        if (task != null) {
            log.await(observations(request.task(), task).report(observation(task, request)));
        }
        return SubmitTaskStateChangeResponse.builder()
                .acknowledgment(ACKNOWLEDGED)
                .build();
    }

    private static Observation observation(TaskId task, SubmitTaskStateChangeRequest request) {
        return new Observation(
                task,
                status(request.status()),
                reason(request.reason()),
                request.containers().stream()
                        .filter(each -> each.containerName() != null)
                        .map(Agents::seen)
                        .toList(),
                millis(request.pullStartedAt()),
                millis(request.pullStoppedAt()),
                millis(request.executionStoppedAt()));
    }

    /** A report for a cluster of another account or region concerns none of the caller's tasks. */
    private boolean isLocal(@Nullable String cluster) {
        Arn arn = cluster == null ? null : Arn.parse(cluster);
        return arn == null
                || EcsArns.of(log.state()).cluster(arn.resourceName()).equals(cluster);
    }

    /** A worker of the Fargate pool reports on tasks of other accounts and regions, too. */
    private Observations observations(String name, TaskId id) {
        Arn arn = Arn.parse(name);
        State root = context.replica().state();
        if (arn == null || !Objects.equals(log.state().realm(), root.realm())) {
            return log.observations();
        }
        var region = new AccountRegion(arn.region(), arn.account());
        if (root.isHome(region)) {
            return log.observations();
        }
        boolean pooled = isPooled(root, region, id) || isPooled(log.fresh().state(), region, id);
        return pooled ? context.observations().in(region) : log.observations();
    }

    private static boolean isPooled(State root, AccountRegion region, TaskId id) {
        State there = root.in(region);
        Task task = there.get(EcsTables.TASKS, id);
        Worker worker = task == null ? null : there.get(EcsTables.WORKERS, task.worker());
        return worker != null && FargatePool.isProxy(worker);
    }

    private static ContainerSeen seen(ContainerStateChange change) {
        return new ContainerSeen(
                change.containerName(),
                status(change.status()),
                change.exitCode(),
                reason(change.reason()),
                change.runtimeId(),
                change.imageDigest(),
                change.hasNetworkBindings() ? change.networkBindings() : null,
                null);
    }

    public SubmitContainerStateChangeResponse container(SubmitContainerStateChangeRequest request) {
        TaskId task = isLocal(request.cluster()) ? task(request.task()) : null;
        if (task != null && request.containerName() != null) {
            List<NetworkBinding> bindings = request.hasNetworkBindings() ? request.networkBindings() : null;
            var seen = new ContainerSeen(
                    request.containerName(),
                    status(request.status()),
                    request.exitCode(),
                    reason(request.reason()),
                    request.runtimeId(),
                    null,
                    bindings,
                    null);
            log.await(observations(request.task(), task)
                    .report(new Observation(task, null, null, List.of(seen), 0, 0, 0)));
        }
        return SubmitContainerStateChangeResponse.builder()
                .acknowledgment(ACKNOWLEDGED)
                .build();
    }

    /** No task has attachments. */
    public SubmitAttachmentStateChangesResponse attachments(SubmitAttachmentStateChangesRequest request) {
        return SubmitAttachmentStateChangesResponse.builder()
                .acknowledgment(ACKNOWLEDGED)
                .build();
    }

    /** The id at the end of a task's name; null if it is none of ours. */
    public static @Nullable TaskId task(@Nullable String given) {
        if (given == null) {
            return null;
        }
        Arn arn = Arn.parse(given);
        String name = arn == null ? given : arn.resourceName();
        String id = name.substring(name.lastIndexOf('/') + 1);
        return TaskId.find(id);
    }

    /** Agents have several names for the states before RUNNING; all map to PENDING. */
    private static @Nullable Status status(@Nullable String reported) {
        if (reported == null || reported.isEmpty()) {
            return null;
        }
        return switch (reported.toUpperCase(Locale.ROOT)) {
            case "RUNNING" -> Status.RUNNING;
            case "STOPPED" -> Status.STOPPED;
            default -> Status.PENDING;
        };
    }

    private static @Nullable String reason(@Nullable String reported) {
        if (reported == null || reported.isEmpty()) {
            return null;
        }
        return Reasons.truncate(reported, MAX_REASON_LENGTH);
    }

    private static long millis(@Nullable Instant time) {
        return time == null ? 0 : time.toEpochMilli();
    }
}
