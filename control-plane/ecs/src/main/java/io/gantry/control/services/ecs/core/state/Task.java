package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.ImageFallback;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Rewind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/**
 * One run of a task definition on one worker, never moved. Managers alone write {@code desired}, the worker's reports
 * alone move {@code last}, and both only go forward.
 *
 * @param version counts changes, as ECS shows it
 */
public record Task(TaskId id, TaskOrigin origin, List<Tag> tags, TaskProgress progress, long version)
        implements Rewind.Row<Task> {

    public Task {
        tags = List.copyOf(tags);
    }

    /** A task that has been placed and that its worker has not heard of. */
    public static Task placed(
            TaskId id, TaskOrigin origin, List<Tag> tags, List<Container> containers, long nowMillis) {
        var begin = new TaskProgress(
                Status.PENDING,
                Status.RUNNING,
                containers,
                TaskTimes.created(nowMillis),
                null,
                null,
                null,
                false,
                null,
                null);
        return new Task(id, origin, tags, begin, 1);
    }

    /** The status of a task or a container, in lifecycle order; it never moves back. */
    public enum Status {
        PENDING,
        RUNNING,
        STOPPED;

        /** 1 for a status that counts as running. */
        public int running() {
            return this == RUNNING ? 1 : 0;
        }

        /** 1 for a status that counts as pending. */
        public int pending() {
            return this == PENDING ? 1 : 0;
        }

        Status latest(Status other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /** The result of a container's health check. ECS shows UNKNOWN where there is no check. */
    public enum Health {
        UNCHECKED,
        UNKNOWN,
        HEALTHY,
        UNHEALTHY
    }

    /**
     * A container of a task.
     *
     * @param id part of its ARN
     * @param essential whether the task stops with it
     * @param exitCode null while it runs, and if it never ran
     */
    public record Container(
            String name,
            UUID id,
            boolean essential,
            Status last,
            @Nullable Integer exitCode,
            @Nullable String reason,
            @Nullable String runtimeId,
            @Nullable String imageDigest,
            List<NetworkBinding> bindings,
            Health health,
            @Nullable ImageFallback imageFallback) {
        public Container {
            bindings = List.copyOf(bindings);
        }

        /** A container that nothing is known of yet. */
        public static Container placed(String name, UUID id, boolean essential, Health health) {
            return new Container(name, id, essential, Status.PENDING, null, null, null, null, List.of(), health, null);
        }

        public Container stopped() {
            return new Container(
                    name,
                    id,
                    essential,
                    Status.STOPPED,
                    exitCode,
                    reason,
                    runtimeId,
                    imageDigest,
                    bindings,
                    health,
                    imageFallback);
        }
    }

    public String cluster() {
        return origin.cluster();
    }

    public TaskDefinitionKey taskDefinition() {
        return origin.taskDefinition();
    }

    public WorkerId worker() {
        return origin.worker();
    }

    public Footprint footprint() {
        return origin.footprint();
    }

    public @Nullable ServiceKey service() {
        return origin.service();
    }

    public long deployment() {
        return origin.deployment();
    }

    public String group() {
        return origin.group();
    }

    public @Nullable String startedBy() {
        return origin.startedBy();
    }

    public String launchType() {
        return origin.launchType();
    }

    /** Its capacity beyond the launch type. */
    public Provision provision() {
        return Objects.requireNonNullElse(origin.provision(), Provision.NONE);
    }

    public @Nullable TaskOverride overrides() {
        return origin.overrides();
    }

    /** Ids of the GPUs that it has to itself, by the name of the container. */
    public Map<String, List<String>> gpus() {
        return origin.gpus();
    }

    /** Its network interface, also after it was released; null unless it uses awsvpc. */
    public @Nullable InterfaceAttachment attachment() {
        return origin.attachment();
    }

    public boolean executeCommand() {
        return origin.executeCommand();
    }

    public Status last() {
        return progress.last();
    }

    public Status desired() {
        return progress.desired();
    }

    public List<Container> containers() {
        return progress.containers();
    }

    public TaskTimes times() {
        return progress.times();
    }

    public @Nullable String stopCode() {
        return progress.stopCode();
    }

    public @Nullable String stoppedReason() {
        return progress.stoppedReason();
    }

    /** Until when its service's scheduler leaves it alone; 0 for never. */
    public long protectedUntilMillis() {
        Long until = progress.protectedUntil();
        return until == null ? 0 : until;
    }

    /** Whether its service's scheduler has to leave it alone. */
    public boolean isProtected(long nowMillis) {
        return alive() && wanted() && protectedUntilMillis() > nowMillis;
    }

    /** Whether it still has, or may still get, processes of its own. */
    public boolean alive() {
        return last() != Status.STOPPED;
    }

    /** When it is given up because nothing is heard of its worker; null for never. */
    public @Nullable DisconnectPolicy loss() {
        return origin.loss();
    }

    /** Whether its worker is lost, so that another task is to run in its place. */
    public boolean lost() {
        return alive() && progress.lost();
    }

    /** Whether it should run. */
    public boolean wanted() {
        return desired() == Status.RUNNING;
    }

    /** Whether its agent must stop it: it should not run, and its targets have drained. */
    public boolean mustStop() {
        return !wanted() && !hasTargets(TaskTargets.State.DRAINING);
    }

    /** Null unless it is, or should be, registered with a load balancer. */
    public @Nullable TaskTargets targets() {
        return progress.targets();
    }

    /** Whether the worst of its targets is in a state. */
    public boolean hasTargets(TaskTargets.State state) {
        TaskTargets targets = targets();
        return targets != null && targets.state() == state;
    }

    public Task withTargets(@Nullable TaskTargets next) {
        return Objects.equals(next, targets()) ? this : with(progress.withTargets(next));
    }

    /** The host ports to which a container's port is bound. */
    public Stream<NetworkBinding> bindings(String containerName, int containerPort) {
        return containers().stream()
                .filter(container -> container.name().equals(containerName))
                .flatMap(container -> container.bindings().stream())
                .filter(binding ->
                        Objects.equals(binding.containerPort(), containerPort) && binding.hostPort() != null);
    }

    /** Health of the whole, as ECS defines it from the essential containers; never UNCHECKED. */
    public Health health() {
        var worst = Health.HEALTHY;
        for (Container container : containers()) {
            if (!container.essential() || container.health() == Health.HEALTHY) {
                continue;
            }
            if (container.health() == Health.UNHEALTHY) {
                return Health.UNHEALTHY;
            }
            worst = Health.UNKNOWN;
        }
        return worst;
    }

    /** Whether an essential container has a health check. */
    public boolean checked() {
        return containers().stream().anyMatch(each -> each.essential() && each.health() != Health.UNCHECKED);
    }

    /** Whether every health check of an essential container is passed. */
    public boolean passing() {
        return containers().stream()
                .filter(Container::essential)
                .allMatch(each -> each.health() == Health.UNCHECKED || each.health() == Health.HEALTHY);
    }

    /** A task that should stop, with the reason, unless an earlier one is known. */
    public Task stopping(@Nullable String code, @Nullable String reason, long nowMillis) {
        return with(progress.stopping(code, reason, nowMillis));
    }

    /** What a report makes of the task; {@code status} never moves it back. */
    public Task observed(Status status, List<Container> seen, TaskTimes seenTimes) {
        return with(progress.observed(status, seen, seenTimes));
    }

    /** Protected until then, or no longer with 0; ECS does not count that as a change. */
    public Task protectedUntil(long millis) {
        return with(progress.protectedUntil(millis == 0 ? null : millis));
    }

    /** Lost with its worker, or back with it. */
    public Task lost(boolean now) {
        return with(progress.lost(now));
    }

    /** With or without a lease, which ECS does not count as a change. */
    public Task withLoss(DisconnectPolicy next) {
        return new Task(id, origin.with(next), tags, progress, version);
    }

    /** The same task, if it were on another container instance. */
    public Task on(WorkerId other) {
        return new Task(TaskOf.NO_TASK, origin.on(other), tags, progress.protectedUntil(null), version);
    }

    Task withReached(LastStatus status) {
        return with(progress.withReached(status));
    }

    @Override
    public Task rewound(Rewind rewind) {
        return observed(last(), containers(), times().rewound(rewind))
                .protectedUntil(rewind.shift(protectedUntilMillis()));
    }

    private Task with(TaskProgress next) {
        return new Task(id, origin, tags, next, version);
    }

    /** With other tags, which ECS does not count as a change. */
    public Task tagged(List<Tag> next) {
        return new Task(id, origin, next, progress, version);
    }

    /** The next version: however much has changed at once, it counts as one change. */
    public Task counted() {
        return new Task(id, origin, tags, progress, version + 1);
    }
}
