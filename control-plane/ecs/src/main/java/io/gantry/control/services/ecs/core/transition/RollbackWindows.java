package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.rollout.Breaker;
import io.gantry.control.services.ecs.core.state.AlarmWatch;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.RollbackWindow;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Targets;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.HealthCheck;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;

/** Keeps the {@link RollbackWindow} of a service, and resumes a completed deployment that fails within it. */
final class RollbackWindows {
    private static final int DEFAULT_INTERVAL_SECONDS = 30;
    private static final int DEFAULT_RETRIES = 3;

    private final Transaction edit;

    RollbackWindows(Transaction edit) {
        this.edit = edit;
    }

    /** The window of a deployment; null if it has none, or a later deployment has begun. */
    static @Nullable RollbackWindow of(Tx tx, ServiceDeployment.Key deployment) {
        RollbackWindow window = tx.get(RollbackWindow.TABLE, deployment.service());
        return window != null && window.deployment().equals(deployment) ? window : null;
    }

    void begin(Service service, ServiceRevision revision, ServiceDeployment row) {
        long previous = service.course().completed();
        AlarmWatch alarms = edit.tx.get(AlarmWatch.TABLE, row.key());
        boolean rollsBack = RollbackEdits.breaker(service).rollsBack() || (alarms != null && alarms.rollback());
        long millis = edit.tx.actsEarly() && rollsBack && previous != 0 ? timerMillis(service, revision) : 0;
        if (millis > 0) {
            edit.tx.put(RollbackWindow.TABLE, new RollbackWindow(row.key(), previous, millis, 0, 0, 0));
        } else {
            edit.tx.remove(RollbackWindow.TABLE, service.key());
        }
    }

    /** The time in which health checks find a broken task, and old targets drain, for each batch of tasks. */
    private long timerMillis(Service service, ServiceRevision revision) {
        TaskDefinitionRow definition = edit.taskDefinitionRows().get(revision.taskDefinition());
        List<ContainerDefinition> containers =
                definition == null ? List.of() : definition.definition().containerDefinitions();
        LongStream ofContainers = containers.stream()
                .flatMap(container -> Stream.ofNullable(container.healthCheck()))
                .mapToLong(RollbackWindows::timerMillis);
        long longest = LongStream.concat(
                        ofContainers, revision.balancers().stream().mapToLong(this::timerMillis))
                .max()
                .orElse(0);
        int batch = Math.max(1, service.maximum() - service.minimumHealthy());
        return (longest == 0 ? 0 : longest + service.graceMillis())
                * Math.max(1, Math.ceilDiv(service.desiredCount(), batch));
    }

    private static long timerMillis(HealthCheck check) {
        long interval = Objects.requireNonNullElse(check.interval(), DEFAULT_INTERVAL_SECONDS);
        long checks = Objects.requireNonNullElse(check.retries(), DEFAULT_RETRIES) + 1L;
        return 1_000 * (Objects.requireNonNullElse(check.startPeriod(), 0) + interval * checks);
    }

    private long timerMillis(LoadBalancer balancer) {
        var row = ElbState.GROUPS.find(edit.tx, balancer.targetGroupArn());
        if (row == null) {
            return 0;
        }
        var group = row.model().group();
        return Targets.delayMillis(edit.tx, row.id())
                + 1_000L * group.healthCheckIntervalSeconds() * (group.unhealthyThresholdCount() + 1);
    }

    /** A deployment has succeeded. */
    void open(ServiceDeployment.Key deployment) {
        RollbackWindow window = of(edit.tx, deployment);
        if (window != null) {
            edit.tx.put(RollbackWindow.TABLE, window.openedAt(edit.nowMillis));
        }
    }

    /**
     * Counts a task that has failed.
     *
     * @param afterHealthy whether it has exited after it was healthy. Until the completion, the deployment itself
     *     counts the others.
     */
    void failed(Service service, Task task, boolean afterHealthy) {
        RollbackWindow window = edit.tx.get(RollbackWindow.TABLE, service.key());
        ServiceDeployment row =
                window == null ? null : edit.serviceDeploymentRows().get(window.deployment());
        if (window != null
                && row != null
                && row.target() == task.deployment()
                && RollbackEdits.breaker(service).rollsBack()
                && !edit.worker(task.worker()).impaired()
                && (window.isOpen(edit.nowMillis) || (afterHealthy && window.untilMillis() == 0))) {
            edit.tx.put(RollbackWindow.TABLE, window.withFailure(edit.nowMillis));
            edit.touch(service.key());
        }
    }

    /**
     * Makes a completed deployment that has failed the ongoing one again, so that it is rolled back as a rolling one.
     */
    Service resumeIfFailed(Service service) {
        RollbackWindow window = edit.tx.get(RollbackWindow.TABLE, service.key());
        if (window == null || !window.isOpen(edit.nowMillis) || service.ongoing() != null) {
            return service;
        }
        ServiceDeployment row = edit.serviceDeploymentRows().get(window.deployment());
        if (row == null
                || row.target() != service.primary().number()
                || !hasFailed(service, window)
                || !canReturn(service, window)) {
            return service;
        }
        edit.serviceDeploymentRows().put(row.key(), row.resumed(edit.nowMillis));
        edit.tx.put(
                RollbackWindow.TABLE,
                new RollbackWindow(row.key(), window.previous(), window.millis(), 0, 0, window.failures()));
        return service.with(new Service.Course(window.previous(), row.key().id(), false))
                .changing(row.target(), Deployment::inProgress);
    }

    private boolean hasFailed(Service service, RollbackWindow window) {
        AlarmWatch alarms = edit.tx.get(AlarmWatch.TABLE, window.deployment());
        if (alarms != null && !alarms.triggered().isEmpty()) {
            return alarms.rollback();
        }
        Breaker breaker = RollbackEdits.breaker(service);
        return breaker.rollsBack() && window.failures() >= breaker.threshold();
    }

    private boolean canReturn(Service service, RollbackWindow window) {
        ServiceRevision previous = edit.revisionRows().get(new ServiceRevision.Key(service.key(), window.previous()));
        return previous != null && edit.taskDefinitionRows().get(previous.taskDefinition()) != null;
    }
}
