package io.gantry.control.services.fis.controller;

import io.gantry.common.acs.AcsMessage.GantryFaultMessage;
import io.gantry.common.fault.FaultSpec;
import io.gantry.common.model.Arn;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.WorkerFaults;
import io.gantry.control.services.fis.core.ActionProgress;
import io.gantry.control.services.fis.core.ActionType;
import io.gantry.control.services.fis.core.ExperimentRow;
import io.gantry.control.services.fis.core.FaultPlanner;
import io.gantry.control.services.fis.core.FisState;
import io.gantry.control.services.fis.core.TargetType;
import io.gantry.control.services.fis.document.TargetSelection;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.ContainerInstanceStatus;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;
import software.amazon.awssdk.services.fis.model.ExperimentActionStatus;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesRequest;
import software.amazon.awssdk.services.rds.model.DescribeDbInstancesResponse;
import software.amazon.awssdk.services.rds.model.RebootDbInstanceRequest;

/**
 * Begins, continues and ends one action. Each method may run again, on another leader. A problem that fails the action
 * is an {@link IllegalArgumentException} or an error of a call.
 */
record ActionRun(RegionAccess access, ExperimentRow row, String name, long leaderSinceMillis) {
    private static final Duration MAX_REBOOT = Duration.ofMinutes(30);

    private ActionType type() {
        return ActionType.of(row.action(name).actionId()).orElseThrow();
    }

    private Map<String, String> parameters() {
        return type().withDefaults(row.action(name).parameters());
    }

    private String parameter(String key) {
        return parameters().getOrDefault(key, "");
    }

    private long now() {
        return access.node().clock().nowMillis();
    }

    private long endMillis() {
        String duration = parameter("duration");
        return row.action(name).startTime().toEpochMilli()
                + (duration.isEmpty() ? 0 : Duration.parse(duration).toMillis());
    }

    private List<String> subjects() {
        return row.subjects().getOrDefault(name, List.of());
    }

    boolean lacksTargets() {
        return type().targets().keySet().stream()
                .anyMatch(key -> row.targetsOf(name, key).isEmpty());
    }

    /** Authorizes the action, and returns what its calls are to act on. It changes nothing. */
    List<String> prepare() {
        List<String> targets = type().targets().keySet().stream()
                .flatMap(key -> row.targetsOf(name, key).stream())
                .toList();
        targets.stream().flatMap(this::permissions).distinct().forEach(permission -> access.require(row, permission));
        if (type().targets().containsValue(TargetType.WORKER)) {
            targets.forEach(this::validateWorker);
        }
        return switch (type()) {
            case DRAIN ->
                targets.stream().flatMap(cluster -> toDrain(cluster).stream()).toList();
            case STOP_TASK, REBOOT_DATABASE, INTERRUPT_WORKER -> targets;
            default -> List.of();
        };
    }

    /** What AWS needs for the action, unless its calls need that anyway. */
    private Stream<Permission> permissions(String arn) {
        AccountRegion region = access.scope().region();
        return switch (type()) {
            case WAIT, STOP_TASK, DRAIN, REBOOT_DATABASE, LOSE_WORKER, INTERRUPT_WORKER -> Stream.of();
            case CPU_STRESS, IO_STRESS, KILL_PROCESS, BLACKHOLE, LATENCY, PACKET_LOSS ->
                Stream.of(
                        onTask("ecs:DescribeTasks", arn),
                        Permission.of(
                                "ssm:SendCommand",
                                new Arn(
                                                "ssm",
                                                region.region(),
                                                region.account(),
                                                "managed-instance/" + FaultPlanner.idOf(arn))
                                        .toString()));
            case DISRUPT_CONNECTIVITY -> Stream.of(Permission.of("ec2:ReplaceNetworkAclAssociation", arn));
            case KILL_TASK -> Stream.of(onTask("ecs:StopTask", arn));
            case CPU_PRESSURE, MEMORY_PRESSURE, DEGRADE_PATH -> Stream.of(Permission.of("ecs:UpdateService", arn));
        };
    }

    private Permission onTask(String action, String arn) {
        return Permission.of(action, arn)
                .with("ecs:cluster", EcsArns.of(access.state()).cluster(FaultPlanner.clusterOf(arn)));
    }

    private void validateWorker(String arn) {
        access.authorizer()
                .requireOperator(access.roleOf(row), type() == ActionType.LOSE_WORKER ? "lose-worker" : "interrupt");
        Worker worker = worker(arn);
        if (worker == null || !worker.attributes().containsKey(GantryFaultMessage.WORKER_CAPABILITY)) {
            throw new IllegalArgumentException(
                    "The worker %s does not allow faults of the whole worker: its setting allow-worker-faults is off, or it is Amazon's agent."
                            .formatted(arn));
        }
        if (type() == ActionType.INTERRUPT_WORKER && worker.status() != Worker.Status.ACTIVE) {
            throw new IllegalArgumentException("The worker %s is %s, not ACTIVE.".formatted(arn, worker.status()));
        }
    }

    private @Nullable Worker worker(String arn) {
        return ClusterState.of(access.root().in(regionOf(arn))).workers().get(WorkerId.parse(FaultPlanner.idOf(arn)));
    }

    private static AccountRegion regionOf(String text) {
        Arn arn = Objects.requireNonNull(Arn.parse(text));
        return new AccountRegion(arn.region(), arn.account());
    }

    private List<String> toDrain(String clusterArn) {
        String cluster = FaultPlanner.idOf(clusterArn);
        List<String> active = access.state()
                .workersOf(cluster)
                .filter(worker -> worker.status() == Worker.Status.ACTIVE)
                .map(worker -> EcsArns.of(access.state()).instance(cluster, worker.id()))
                .toList();
        if (active.isEmpty()) {
            throw new IllegalArgumentException("The cluster %s has no active container instance.".formatted(cluster));
        }
        return TargetSelection.sample(
                active,
                Math.ceilDiv(active.size() * Integer.parseInt(parameter("drainagePercentage")), 100),
                access.node().random());
    }

    ActionProgress advance() {
        boolean begins = row.action(name).state().status() == ExperimentActionStatus.INITIATING;
        return switch (type()) {
            case WAIT, STOP_TASK, DRAIN, REBOOT_DATABASE, INTERRUPT_WORKER -> begins ? call() : await();
            default -> inject();
        };
    }

    private ActionProgress call() {
        for (String arn : subjects()) {
            switch (type()) {
                case STOP_TASK ->
                    call(
                            access.roleOf(row),
                            arn,
                            StopTaskRequest.builder()
                                    .cluster(FaultPlanner.clusterOf(arn))
                                    .task(arn)
                                    .reason("Task stopped by the FIS experiment "
                                            + row.experiment().id())
                                    .build());
                case DRAIN -> setStatus(access.roleOf(row), arn, ContainerInstanceStatus.DRAINING);
                case REBOOT_DATABASE ->
                    call(
                            access.roleOf(row),
                            arn,
                            RebootDbInstanceRequest.builder()
                                    .dbInstanceIdentifier(databaseOf(arn))
                                    .forceFailover(Boolean.parseBoolean(parameter("forceFailover")))
                                    .build());
                default -> interrupt(arn);
            }
        }
        return ActionProgress.RUNNING;
    }

    private void call(Identity caller, String arn, SdkPojo request) {
        String token = UUID.nameUUIDFromBytes((prefix() + arn + request).getBytes(StandardCharsets.UTF_8))
                .toString();
        access.node().calls().callBlocking(caller, request, SdkPojo.class, token);
    }

    private void setStatus(Identity caller, String arn, ContainerInstanceStatus status) {
        call(
                caller,
                arn,
                UpdateContainerInstancesStateRequest.builder()
                        .cluster(FaultPlanner.clusterOf(arn))
                        .containerInstances(arn)
                        .status(status)
                        .build());
    }

    private void interrupt(String arn) {
        var command = new InstanceCommand.InterruptWorker(
                WorkerId.parse(FaultPlanner.idOf(arn)), 1_000 * Long.parseLong(parameter("noticeSeconds")));
        if (access.commit(regionOf(arn), command) instanceof Reply.Rejection rejection) {
            throw new IllegalArgumentException("The worker %s cannot be interrupted: %s".formatted(arn, rejection));
        }
    }

    private static String databaseOf(String arn) {
        return arn.substring(arn.lastIndexOf(':') + 1);
    }

    private ActionProgress await() {
        if (type() == ActionType.REBOOT_DATABASE) {
            for (String arn : subjects()) {
                String status = access.read(
                                DescribeDbInstancesRequest.builder()
                                        .dbInstanceIdentifier(databaseOf(arn))
                                        .build(),
                                DescribeDbInstancesResponse.class)
                        .dbInstances()
                        .getFirst()
                        .dbInstanceStatus();
                if (!status.equals("available")) {
                    String reason = "The DB instance %s is %s.".formatted(databaseOf(arn), status);
                    return now() > endMillis() + MAX_REBOOT.toMillis()
                            ? ActionProgress.failed(reason)
                            : new ActionProgress(ExperimentActionStatus.RUNNING, reason);
                }
            }
        }
        if (now() < endMillis()) {
            return ActionProgress.RUNNING;
        }
        end();
        return ActionProgress.COMPLETED;
    }

    private ActionProgress inject() {
        ClusterState state = access.state();
        List<WorkerFaults.Row> faults = faults();
        if (faults.isEmpty() || (type().follows() && now() < endMillis())) {
            Map<String, FaultSpec> ordered =
                    faults.stream().collect(Collectors.toMap(WorkerFaults.Row::id, WorkerFaults.Row::spec));
            long now = now();
            List<WorkerFaults.Row> changed = new FaultPlanner(state, row, name, parameters())
                    .plan(type()).stream()
                            .map(planned -> order(state, planned, now))
                            .filter(fault -> !fault.spec().equals(ordered.get(fault.id())))
                            .toList();
            if (faults.isEmpty()
                    && changed.stream().anyMatch(fault -> fault.spec().lacksPeers())) {
                return ActionProgress.failed(
                        "The fault would have no effect, because the tasks have no peers to lose.");
            }
            if (!changed.isEmpty()) {
                access.commit(new WorkerFaults.OrderFaults(changed));
                faults = faults();
            }
        }
        return ActionProgress.of(faults, type().follows(), endMillis(), leaderSinceMillis, now());
    }

    private WorkerFaults.Row order(ClusterState state, FaultPlanner.Planned planned, long now) {
        Task task = planned.task();
        Worker worker = state.workers().get(planned.worker());
        if (task != null && (worker == null || !worker.attributes().containsKey(GantryFaultMessage.CAPABILITY))) {
            throw new IllegalArgumentException(
                    "The worker %s cannot inject faults: it is Amazon's agent.".formatted(planned.worker()));
        }
        return new WorkerFaults.Row(
                prefix() + (task == null ? planned.worker() : task.id()),
                planned.worker(),
                task == null ? null : EcsArns.of(state).task(task.cluster(), task.id()),
                planned.spec(),
                now,
                // A signal has no duration, and may be sent for as long as a worker has to report.
                planned.spec().kill() == null ? endMillis() : now + ActionProgress.MAX_SILENCE_MILLIS,
                false,
                null);
    }

    /** Ends the effects of the action, which may take a while. */
    ActionProgress end() {
        if (type() == ActionType.DRAIN || type() == ActionType.INTERRUPT_WORKER) {
            for (String arn : subjects()) {
                Worker worker = worker(arn);
                // A drain or an interruption that has begun meanwhile stays.
                if (worker != null
                        && worker.status() == Worker.Status.DRAINING
                        && worker.drain() == null
                        && (type() != ActionType.DRAIN || worker.interruptAtMillis() == 0)) {
                    setStatus(
                            new ServiceRoles(FisState.SERVICE_PRINCIPAL).ofAccount(regionOf(arn)),
                            arn,
                            ContainerInstanceStatus.ACTIVE);
                }
            }
        }
        if (faults().stream().anyMatch(fault -> !fault.cancelled())) {
            access.commit(new WorkerFaults.CancelFaults(prefix()));
        }
        return ActionProgress.ofCancelled(faults(), now());
    }

    private List<WorkerFaults.Row> faults() {
        return WorkerFaults.withPrefix(access.state().state(), prefix());
    }

    private String prefix() {
        return row.experiment().id() + '/' + name + '/';
    }
}
