package io.gantry.control.services.codedeploy.api;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import io.gantry.control.services.codedeploy.core.Stage;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentTarget;
import software.amazon.awssdk.services.codedeploy.model.DeploymentTargetType;
import software.amazon.awssdk.services.codedeploy.model.ECSTarget;
import software.amazon.awssdk.services.codedeploy.model.ECSTaskSet;
import software.amazon.awssdk.services.codedeploy.model.LifecycleEvent;
import software.amazon.awssdk.services.codedeploy.model.LifecycleEventStatus;
import software.amazon.awssdk.services.codedeploy.model.TargetLabel;
import software.amazon.awssdk.services.codedeploy.model.TargetStatus;

/** Describes a deployment and its one target, the ECS service. */
record DeploymentView(State state, DeploymentRow row) {
    /** Has the current names of the application and the group, which may have been renamed. */
    DeploymentInfo info() {
        var group = Check.present(DeployState.GROUPS.find(state, row.groupId()), row.id())
                .model();
        TargetStatus status = status();
        return row.info().toBuilder()
                .applicationName(DeploymentGroups.applicationName(state, group))
                .deploymentGroupName(group.info().deploymentGroupName())
                .deploymentOverview(o -> o.pending(0L)
                        .skipped(0L)
                        .inProgress(status == TargetStatus.IN_PROGRESS ? 1L : 0L)
                        .ready(status == TargetStatus.READY ? 1L : 0L)
                        .succeeded(status == TargetStatus.SUCCEEDED ? 1L : 0L)
                        .failed(status == TargetStatus.FAILED ? 1L : 0L))
                .build();
    }

    private TargetStatus status() {
        return switch (row.info().status()) {
            case READY -> TargetStatus.READY;
            case SUCCEEDED -> TargetStatus.SUCCEEDED;
            case FAILED, STOPPED -> TargetStatus.FAILED;
            default -> TargetStatus.IN_PROGRESS;
        };
    }

    DeploymentTarget target() {
        ServiceKey key = row.plan().service();
        int percent = row.progress().percent();
        ECSTarget target = ECSTarget.builder()
                .deploymentId(row.id())
                .targetId(key.cluster() + ':' + key.name())
                .targetArn(EcsArns.of(ClusterState.of(state)).service(key))
                .status(status())
                .lastUpdatedAt(Objects.requireNonNullElse(
                        row.info().completeTime(),
                        Instant.ofEpochMilli(Math.max(
                                row.progress().shiftedAtMillis(),
                                row.progress().entries().getLast().atMillis()))))
                .lifecycleEvents(Arrays.stream(Stage.values())
                        .filter(stage -> stage.event() != null)
                        .map(this::event)
                        .toList())
                .taskSetsInfo(Stream.concat(
                                taskSet(row.plan().replacement(), TargetLabel.GREEN, percent),
                                taskSet(row.plan().original(), TargetLabel.BLUE, 100 - percent))
                        .toList())
                .build();
        return DeploymentTarget.builder()
                .deploymentTargetType(DeploymentTargetType.ECS_TARGET)
                .ecsTarget(target)
                .build();
    }

    private LifecycleEvent event(Stage stage) {
        Instant start = startOf(stage);
        Instant end = startOf(stage.next());
        LifecycleEvent.Builder event =
                LifecycleEvent.builder().lifecycleEventName(stage.event()).startTime(start);
        if (start == null) {
            return event.status(
                            row.active() && stage.compareTo(row.stage()) > 0
                                    ? LifecycleEventStatus.PENDING
                                    : LifecycleEventStatus.SKIPPED)
                    .build();
        }
        if (end != null) {
            return event.status(LifecycleEventStatus.SUCCEEDED).endTime(end).build();
        }
        return event.status(row.active() ? LifecycleEventStatus.IN_PROGRESS : LifecycleEventStatus.FAILED)
                .endTime(row.info().completeTime())
                .build();
    }

    private @Nullable Instant startOf(@Nullable Stage stage) {
        return row.progress().entries().stream()
                .filter(entry -> entry.stage() == stage)
                .findFirst()
                .map(entry -> Instant.ofEpochMilli(entry.atMillis()))
                .orElse(null);
    }

    private Stream<ECSTaskSet> taskSet(DeploymentRow.Side side, TargetLabel label, double weight) {
        Service service = state.get(EcsTables.SERVICES, row.plan().service());
        Deployment set = service == null ? null : service.deployment(side.taskSet());
        if (set == null || set.set() == null) {
            return Stream.empty();
        }
        return Stream.of(ECSTaskSet.builder()
                .identifer(set.id())
                .status(set.set().status().name())
                .desiredCount((long) set.desired())
                .pendingCount((long) set.pending())
                .runningCount((long) set.running())
                .trafficWeight(weight)
                .targetGroup(group -> group.name(side.targetGroup().split("/", -1)[1]))
                .taskSetLabel(label)
                .build());
    }
}
