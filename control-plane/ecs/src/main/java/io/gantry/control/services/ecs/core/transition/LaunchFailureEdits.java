package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.FailedStarts;
import io.gantry.control.services.ecs.core.state.LaunchFailures;
import io.gantry.control.services.ecs.core.state.LaunchFailures.OnWorker;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a failure to start is the task's fault or its worker's. Failures on one worker are withheld until
 * another has tried the same kind of task: if that fails too, they count for the deployment; if it starts the task,
 * they count for the first worker.
 */
final class LaunchFailureEdits {
    /** Rebalancing avoids a worker for this long after it failed to start a service's task. */
    private static final long KEPT_MILLIS = 10 * 60_000;

    /** A later start may only show that the image was repaired. */
    private static final long MAX_EVIDENCE_AGE_MILLIS = 5_000;

    private final Transaction edit;

    /**
     * The effect of a failure to start on the task's deployment.
     *
     * @param counted how many failures it has to count now, withheld ones included
     * @param repeated whether a retry on the same worker has failed too
     */
    record Verdict(int counted, boolean repeated) {
        static final Verdict COUNTED = new Verdict(1, false);
        static final Verdict NOT_COUNTED = new Verdict(0, false);
    }

    LaunchFailureEdits(Transaction edit) {
        this.edit = edit;
    }

    /** A task has reached another status. The verdict applies if it never reached RUNNING. */
    Verdict moved(Task task) {
        if (!edit.before.has(Feature.LAUNCH_FAILURES)) {
            return Verdict.COUNTED;
        }
        Worker worker = edit.worker(task.worker());
        if (task.last() == Task.Status.RUNNING) {
            started(task, worker);
        } else if (worker.impaired()) {
            return Verdict.NOT_COUNTED;
        } else if (StopCause.NOT_STARTED.equals(task.stopCode())) {
            return failed(task, worker);
        }
        return Verdict.COUNTED;
    }

    private void started(Task task, Worker worker) {
        if (worker.failedStarts() != null) {
            store(worker, null);
        }
        LaunchFailures row = edit.tx.get(LaunchFailures.TABLE).size() == 0
                ? null
                : edit.tx.get(LaunchFailures.TABLE, LaunchFailures.keyOf(task));
        if (row == null) {
            return;
        }
        edit.tx.remove(LaunchFailures.TABLE, row.key());
        if (row.on(worker.id()) != null) {
            // The worker has both failed and succeeded, so the cause was elsewhere.
            return;
        }
        for (OnWorker each : row.workers()) {
            boolean recent = task.times().createdAt() - each.lastAtMillis() <= MAX_EVIDENCE_AGE_MILLIS;
            if (recent || !row.confirmed()) {
                attributeToWorker(each.worker(), recent && !row.confirmed() ? each.count() : 1, each.lastError());
            }
        }
    }

    private void attributeToWorker(WorkerId id, int count, String error) {
        Worker worker = edit.workerRows().get(id);
        if (worker != null && !worker.impaired()) {
            store(worker, FailedStarts.plus(worker.failedStarts(), count, error, edit.nowMillis));
        }
    }

    private Verdict failed(Task task, Worker worker) {
        LaunchFailures known = edit.tx.get(LaunchFailures.TABLE, LaunchFailures.keyOf(task));
        if (known == null) {
            known = LaunchFailures.none(task);
            edit.due(KEPT_MILLIS, EcsDeadline.FORGET_LAUNCH_FAILURES, known.key());
        }
        OnWorker earlier = known.on(worker.id());
        boolean repeated = earlier != null && task.times().createdAt() > earlier.firstAtMillis();
        LaunchFailures row = known.plus(task, edit.nowMillis);
        if (repeated && !row.confirmed() && !worker.failing() && startedOnlyElsewhere(task)) {
            // Not stored in the row, from which a later start would charge it again.
            attributeToWorker(worker.id(), 1, LaunchFailures.errorOf(task));
            return new Verdict(0, true);
        }
        int counted = row.confirmed() ? 1 : confirmedNow(row, task, worker, repeated);
        edit.tx.put(LaunchFailures.TABLE, counted > 0 ? row.confirm() : row);
        FailedStarts starts = worker.failedStarts();
        if (counted == 0 && starts != null && starts.overLimit()) {
            store(worker, starts.afterFailedTrial(edit.nowMillis));
        }
        return new Verdict(counted, repeated);
    }

    /** Whether other workers have lately started tasks of the deployment, and this one has none. */
    private boolean startedOnlyElsewhere(Task task) {
        List<Task> running = siblings(task)
                .filter(each -> each.last() == Task.Status.RUNNING)
                .toList();
        return running.stream().noneMatch(each -> each.worker().equals(task.worker()))
                && running.stream()
                        .anyMatch(each -> edit.nowMillis - each.times().startedAt() < KEPT_MILLIS);
    }

    /** How many failures this one shows to be the tasks' own; 0 while that is open. */
    private int confirmedNow(LaunchFailures row, Task task, Worker worker, boolean repeated) {
        FailedStarts starts = worker.failedStarts();
        if (starts != null && starts.overLimit()) {
            // An excluded worker gets a task only if no other worker could ever run it.
            return starts.excludedAt(task.times().createdAt()) ? 1 : 0;
        }
        List<OnWorker> working =
                row.workers().stream().filter(each -> !isBroken(each.worker())).toList();
        // The planner prefers other workers for a retry, so a repeated failure means it had none.
        boolean confirmed = working.size() > 1
                || isBackingOff(task)
                || (repeated ? !isPendingElsewhere(task) : !hasOtherWorker(task));
        return confirmed ? working.stream().mapToInt(OnWorker::count).sum() : 0;
    }

    private boolean isBroken(WorkerId id) {
        Worker worker = edit.workerRows().get(id);
        return worker != null && (worker.impaired() || worker.failing());
    }

    /** A back-off can outlast the row that confirmed its failures. */
    private boolean isBackingOff(Task task) {
        Service service = service(task.service());
        Deployment deployment = service == null ? null : service.deployment(task.deployment());
        return deployment != null && deployment.failedToStart() > 0;
    }

    private boolean isPendingElsewhere(Task task) {
        return siblings(task)
                .filter(each -> each.last() == Task.Status.PENDING && each.wanted())
                .anyMatch(each -> isAlternative(edit.worker(each.worker()), task));
    }

    /** The live tasks of the same deployment. */
    private Stream<Task> siblings(Task task) {
        ServiceKey service = task.service();
        return service == null
                ? Stream.empty()
                : edit.before.aliveOf(service).filter(each -> each.deployment() == task.deployment());
    }

    private boolean hasOtherWorker(Task task) {
        Stream<Worker> workers = task.launchType().equals(Capacity.FARGATE)
                ? edit.before.workers().values()
                : edit.before.workersOf(task.cluster());
        return workers.filter(each -> edit.before.serves(each, task.cluster(), task.launchType()))
                .anyMatch(each -> isAlternative(each, task));
    }

    private static boolean isAlternative(Worker other, Task task) {
        return !other.id().equals(task.worker()) && Fit.unfit(other, task.footprint()) == null;
    }

    private @Nullable Service service(@Nullable ServiceKey key) {
        return key == null ? null : edit.serviceRows().get(key);
    }

    private void store(Worker worker, @Nullable FailedStarts starts) {
        edit.putWorker(worker.with(starts));
        if (starts != null && starts.overLimit()) {
            edit.tx.schedule(
                    starts.excludedUntilMillis(),
                    EcsDeadline.END_EXCLUSION,
                    worker.id().toString());
        } else if (worker.failing()) {
            readmit(worker.id());
        }
    }

    /** Lets the services and jobs that wait reconsider a worker. */
    void readmit(WorkerId id) {
        Worker worker = edit.workerRows().get(id);
        if (worker != null) {
            edit.touch(id);
            edit.fleet().changed(worker);
        }
    }

    /** Keeps the row while tasks are pending, as they may take longer than it lasts to fail. */
    void forget(String key) {
        LaunchFailures row = edit.tx.get(LaunchFailures.TABLE, key);
        if (row == null) {
            return;
        }
        Service service = service(ServiceKey.ofGroup(row.cluster(), row.group()));
        long left = row.updatedAtMillis() + KEPT_MILLIS - edit.nowMillis;
        if (left > 0) {
            edit.due(left, EcsDeadline.FORGET_LAUNCH_FAILURES, key);
        } else if (service != null && service.deployments().stream().anyMatch(each -> each.pending() > 0)) {
            edit.due(KEPT_MILLIS, EcsDeadline.FORGET_LAUNCH_FAILURES, key);
        } else {
            edit.tx.remove(LaunchFailures.TABLE, key);
            if (service != null) {
                edit.touch(service.key());
            }
        }
    }
}
