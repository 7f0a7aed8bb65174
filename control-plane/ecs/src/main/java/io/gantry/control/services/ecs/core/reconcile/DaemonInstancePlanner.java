package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.schedule.ManagedNeed;
import io.gantry.control.services.ecs.core.schedule.Refusal;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DaemonInstanceState;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DaemonDeploymentConfiguration;

/** Decides for each container instance whether to start, replace or stop a managed daemon's task. */
final class DaemonInstancePlanner {
    private final ClusterState state;
    private final ManagedNeed need;
    private final ManagedDaemon daemon;
    private final long nowMillis;
    private final Map<WorkerId, Task> tasks = new HashMap<>();
    private final TreeMap<WorkerId, String> starts = new TreeMap<>();
    private final List<TaskId> stops = new ArrayList<>();
    private final List<TaskId> unhealthy = new ArrayList<>();
    private final List<WorkerId> releases = new ArrayList<>();
    private final List<WorkerId> waiting = new ArrayList<>();
    private final List<WorkerId> lackingRoom = new ArrayList<>();
    private int instanceCount;
    private int held;
    private int busy;
    private @Nullable String note;

    DaemonInstancePlanner(ClusterState state, ManagedNeed need, long nowMillis) {
        this.state = state;
        this.need = need;
        this.daemon = need.daemon();
        this.nowMillis = nowMillis;
        state.aliveOf(daemon.key()).forEach(task -> tasks.put(task.worker(), task));
    }

    /** Compares one container instance with the daemon's target revision, and records the actions. */
    void reconcile(Worker worker) {
        Task task = tasks.get(worker.id());
        if (!need.wants(state, worker)) {
            stopUnwanted(worker, task);
            return;
        }
        instanceCount++;
        DaemonInstanceState known =
                state.managed().instanceStates().get(new DaemonInstanceState.Key(daemon.key(), worker.id()));
        DaemonInstanceState instanceState = known == null
                ? DaemonInstanceState.empty(new DaemonInstanceState.Key(daemon.key(), worker.id()))
                : known;
        if (instanceState.held() && worker.connected() && !worker.impaired()) {
            held++;
        }
        if (task == null) {
            startMissing(worker, instanceState);
        } else if (!task.wanted()) {
            busy++;
        } else if (task.deployment() == daemon.target()) {
            checkHealth(worker, instanceState, task);
        } else {
            replace(worker, instanceState, task);
        }
    }

    /** Stops the task where it is no longer wanted; on an instance that drains for another reason, it stops last. */
    private void stopUnwanted(Worker worker, @Nullable Task task) {
        if (task != null
                && task.wanted()
                && !worker.lost()
                && (!need.suits(worker) || !ManagedPlan.hasOthers(state, worker))) {
            stops.add(task.id());
        }
    }

    private void startMissing(Worker worker, DaemonInstanceState instanceState) {
        if (daemon.stalled() || !worker.connected() || worker.impaired()) {
            return;
        }
        if (nowMillis < instanceState.notBeforeMillis()) {
            busy++;
            return;
        }
        Refusal.Reason full = Fit.noRoom(worker, need.definition().footprint());
        String provider = need.provider(worker);
        if (full == null && provider != null) {
            starts.put(worker.id(), provider);
            busy++;
            return;
        }
        if (note == null && full != null) {
            note = "(container-instance " + worker.id() + ") " + full.sentence() + '.';
        }
        if (instanceState.held()) {
            busy++;
        } else {
            lackingRoom.add(worker.id());
        }
    }

    private void checkHealth(Worker worker, DaemonInstanceState instanceState, Task task) {
        if (task.health() == Task.Health.UNHEALTHY) {
            unhealthy.add(task.id());
            busy++;
        } else if (!ManagedPlan.isStable(task, nowMillis)) {
            // A disconnected or impaired container instance does not hold up the deployment.
            busy += worker.connected() && !worker.impaired() ? 1 : 0;
        } else if (instanceState.held()) {
            releases.add(worker.id());
            busy++;
        }
    }

    private void replace(Worker worker, DaemonInstanceState instanceState, Task task) {
        if (daemon.stalled() || !worker.connected() || worker.impaired()) {
            return;
        }
        if (!instanceState.held()) {
            waiting.add(worker.id());
            return;
        }
        busy++;
        boolean beforeTimeout = nowMillis < instanceState.heldSinceMillis() + ManagedPlan.DRAIN_TIMEOUT_MILLIS;
        if (!beforeTimeout || !ManagedPlan.hasMovable(state, worker)) {
            stops.add(task.id());
        }
    }

    Map<WorkerId, String> starts() {
        return starts;
    }

    List<TaskId> stops() {
        return stops.stream().sorted().toList();
    }

    List<TaskId> unhealthy() {
        return unhealthy.stream().sorted().toList();
    }

    List<WorkerId> releases() {
        return releases.stream().sorted().toList();
    }

    /** Whether something is under way on some container instance. */
    boolean isBusy() {
        return busy > 0;
    }

    /** Whether all connected container instances run the target revision. */
    boolean isDone() {
        return busy == 0 && waiting.isEmpty() && lackingRoom.isEmpty();
    }

    /** The container instances to be drained next: those without a task come first. */
    List<WorkerId> nextBatch() {
        var next = new ArrayList<>(lackingRoom.stream().sorted().toList());
        next.addAll(waiting.stream().sorted().toList());
        return next.subList(0, Math.min(next.size(), Math.max(0, batch() - held)));
    }

    /** Between deployments, as many as the latest one may drain. */
    private int batch() {
        ManagedDeployment latest =
                state.managed().deployments().get(new ManagedDeployment.Key(daemon.key(), daemon.latest()));
        return latest == null
                ? ManagedDeployment.batch(
                        DaemonDeploymentConfiguration.builder().build(), instanceCount)
                : ManagedDeployment.batch(latest.configuration(), instanceCount);
    }

    @Nullable String note() {
        return note == null ? null : "Unable to place a task: " + note;
    }
}
