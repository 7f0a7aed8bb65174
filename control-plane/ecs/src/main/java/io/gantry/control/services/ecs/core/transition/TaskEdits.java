package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InventoryCommand.Existing;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.RunTasks;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.command.TaskCommand.StopTask;
import io.gantry.control.services.ecs.core.schedule.Claims;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.schedule.DaemonGate;
import io.gantry.control.services.ecs.core.schedule.DaemonNeed;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.schedule.Gpus;
import io.gantry.control.services.ecs.core.schedule.HostGuarantees;
import io.gantry.control.services.ecs.core.schedule.ManagedNeed;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.LastStatus;
import io.gantry.control.services.ecs.core.state.Priority;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskOf;
import io.gantry.control.services.ecs.core.state.TaskOrigin;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.TokenUse;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.VolumeSelector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Changes to tasks. {@link #change} is the one place where a task's row changes. */
final class TaskEdits {
    private final Transaction edit;
    private final InterfaceEdits interfaces;

    /** Of the cluster where tasks were placed last, as a command places many in one. */
    private @Nullable Gates gates;

    /** The daemon requirements that a container instance must meet before it takes other tasks. */
    private record Gates(String cluster, DaemonGate gate, List<DaemonNeed> needs) {}

    TaskEdits(Transaction edit) {
        this.edit = edit;
        this.interfaces = new InterfaceEdits(edit);
    }

    Reply run(RunTasks run) {
        Reply known = known(run.cluster(), run.taskDefinition(), run.token(), run.fingerprint(), run.continuing());
        if (known != null) {
            return known;
        }
        EcsReply.Started reply = start(run);
        remember(run.token(), run.fingerprint(), reply);
        return reply;
    }

    /** What has to be answered to a request without starting anything; null if it may start. */
    @Nullable Reply known(
            String cluster,
            TaskDefinitionKey definition,
            @Nullable Token token,
            String fingerprint,
            boolean continuing) {
        if (edit.activeCluster(cluster) == null) {
            return Transaction.noCluster();
        }
        TokenUse used = token == null ? null : edit.tokenRows().get(token);
        if (used != null && !used.fingerprint().equals(fingerprint)) {
            return new EcsReply.Conflict(used.tasks());
        }
        if (used != null && !continuing) {
            return new EcsReply.Started(used.tasks(), List.of());
        }
        TaskDefinitionRow row = edit.taskDefinitionRows().get(definition);
        return row == null || !row.active()
                ? Transaction.refused(Cause.TASK_DEFINITION, "TaskDefinition is inactive")
                : null;
    }

    /** Remembers what a request has started, beside what it had before. */
    void remember(@Nullable Token token, String fingerprint, EcsReply.Started reply) {
        if (token == null || reply.started().isEmpty()) {
            return;
        }
        TokenUse used = edit.tokenRows().get(token);
        var all = new ArrayList<>(used == null ? List.of() : used.tasks());
        all.addAll(reply.started());
        edit.remember(new TokenUse(token, fingerprint, all), Transaction.TOKEN_KEPT_MILLIS);
    }

    private EcsReply.Started start(RunTasks run) {
        var started = new ArrayList<TaskId>();
        var refused = new ArrayList<TaskId>();
        for (Start start : run.starts()) {
            boolean placed = place(run.cluster(), run.taskDefinition(), run.launch(), start, null);
            (placed ? started : refused).add(start.task());
        }
        return new EcsReply.Started(started, refused);
    }

    /**
     * Puts a task on a worker if it still fits there. A task that is there already stays as it is: the command has come
     * twice.
     *
     * @param service the service that it belongs to, whose primary deployment starts it, or null
     */
    boolean place(String cluster, TaskDefinitionKey definition, Launch launch, Start start, @Nullable Service service) {
        return place(cluster, definition, launch, start, service, edit.nowMillis);
    }

    /**
     * The same with a task that was wanted before.
     *
     * @param createdAtMillis since when
     */
    boolean place(
            String cluster,
            TaskDefinitionKey definition,
            Launch launch,
            Start start,
            @Nullable Service service,
            long createdAtMillis) {
        Task known = edit.taskRows().get(start.task());
        if (known != null) {
            return known.worker().equals(start.worker());
        }
        Worker worker = edit.workerRows().get(start.worker());
        if (worker == null || !admits(cluster, worker, launch, start, service)) {
            return false;
        }
        return put(
                cluster,
                worker,
                definition,
                launch,
                start,
                service == null ? null : service.key(),
                service == null ? 0 : service.primary().number(),
                createdAtMillis,
                null);
    }

    private boolean admits(String cluster, Worker worker, Launch launch, Start start, @Nullable Service service) {
        return edit.before.serves(worker, cluster, launch.launchType())
                && isServed(cluster, launch, start, worker)
                && gates(cluster).gate().opens(worker)
                && Fit.refusal(kept(cluster, worker, launch, service), launch.footprint()) == null
                && new HostGuarantees(edit.before, launch.launchType(), launch.footprint()).refusal(worker) == null
                && Constraints.of(launch).refusal(worker, launch.group()) == null;
    }

    /** Adds a task that already runs, with the address and volume that it has. Which GPUs it has is not known. */
    boolean adopt(Service service, Launch launch, Start start, Existing existing) {
        String cluster = service.key().cluster();
        Worker worker = edit.workerRows().get(start.worker());
        Footprint footprint = launch.footprint();
        return worker != null
                && footprint.gpus() == 0
                && (footprint.network() == null) == (existing.address() == null)
                && (footprint.volume() == null) == (existing.volume() == null)
                && admits(cluster, worker, launch, start, service)
                && put(
                        cluster,
                        worker,
                        service.primary().taskDefinition(),
                        launch,
                        start,
                        service.key(),
                        service.primary().number(),
                        IdSource.millisOf(start.task().high()),
                        existing);
    }

    /**
     * Puts the task of a managed daemon on a container instance where the daemon wants one and it fits, also if the
     * container instance drains for the daemon's sake: it comes before all others.
     */
    boolean placeDaemon(ManagedNeed need, Launch launch, Start start) {
        Worker worker = edit.workerRows().get(start.worker());
        if (edit.taskRows().get(start.task()) != null
                || worker == null
                || !worker.connected()
                || !edit.capacity().isUsable(worker.cluster(), start.provided())
                || Fit.noRoom(worker, launch.footprint()) != null) {
            return false;
        }
        return put(
                worker.cluster(),
                worker,
                need.definition().key(),
                launch,
                start,
                need.daemon().key(),
                need.revision().key().number(),
                edit.nowMillis,
                null);
    }

    private Gates gates(String cluster) {
        Gates known = gates;
        if (known == null || !known.cluster().equals(cluster)) {
            known = new Gates(cluster, DaemonGate.of(edit.before, cluster), DaemonNeed.in(edit.before, cluster));
            gates = known;
        }
        return known;
    }

    /** Puts a task on a worker that was found to have room for it. */
    private boolean put(
            String cluster,
            Worker worker,
            TaskDefinitionKey definition,
            Launch launch,
            Start start,
            @Nullable ServiceKey owner,
            long deployment,
            long createdAtMillis,
            @Nullable Existing existing) {
        Map<String, List<String>> gpus = gpus(definition, launch, worker);
        if (gpus == null) {
            return false;
        }
        TaskVolume volume = launch.footprint().volume();
        VolumeSelector.Choice choice = volume == null
                ? null
                : new VolumeEdits(edit).choose(worker, volume, existing == null ? null : existing.volume());
        if (volume != null && choice == null) {
            return false;
        }
        InterfaceAttachment attachment =
                interfaces.attach(cluster, launch, start, worker, existing == null ? null : existing.address());
        if (attachment == null && launch.footprint().network() != null) {
            return false;
        }
        Footprint footprint = launch.footprint();
        DisconnectPolicy loss = worker.leased() ? new FencingEdits(edit).atPlacement(launch, owner) : null;
        if (volume != null && choice != null) {
            footprint = footprint.with(
                    new VolumeEdits(edit).attach(cluster, start.task(), worker, attachment, volume, choice));
        }
        var origin = new TaskOrigin(
                cluster,
                definition,
                worker.id(),
                footprint,
                owner,
                deployment,
                launch.group(),
                launch.startedBy(),
                launch.launchType(),
                launch.overrides(),
                launch.executeCommand(),
                gpus,
                loss,
                start.provision(),
                attachment,
                launch.launchedBy());
        Worker host = EvictionEdits.arrived(worker, launch.group()).reserving(launch.footprint(), origin.gpuIds());
        Task task = Task.placed(start.task(), origin, launch.tags(), start.containers(), createdAtMillis);
        addToOwners(task);
        store(null, task, host);
        return true;
    }

    /** What of a worker is left for a task: daemons come before all others. */
    private Worker kept(String cluster, Worker worker, Launch launch, @Nullable Service service) {
        if (service != null && service.daemon()) {
            return worker;
        }
        Worker left = DaemonNeed.kept(edit.before, gates(cluster).needs(), worker);
        int priority = Priority.of(
                service == null ? launch.tags() : service.tags(),
                edit.clusterRows().get(cluster));
        return Claims.kept(left, launch.group(), priority, edit.nowMillis);
    }

    /** Whether the worker belongs to the capacity that the task is to run on. */
    private boolean isServed(String cluster, Launch launch, Start start, Worker worker) {
        Provision provision = start.provided();
        // StartTask names its container instance, and asks for no special capacity.
        if (provision.provider() == null && launch.launchType().equals(Capacity.EC2)) {
            return true;
        }
        return edit.capacity().isUsable(cluster, provision)
                && Capacity.of(launch.launchType(), provision.provider()).has(worker);
    }

    /** The GPUs that the containers of a task get on a worker; null if it has too few. */
    private @Nullable Map<String, List<String>> gpus(TaskDefinitionKey definition, Launch launch, Worker worker) {
        TaskDefinitionRow row = edit.taskDefinitionRows().get(definition);
        return launch.footprint().gpus() == 0 || row == null
                ? Map.of()
                : Gpus.assigned(row.definition(), launch.overrides(), worker.freeGpus());
    }

    private void addToOwners(Task task) {
        edit.tasksByCluster().put(TaskOf.Cluster.of(task), Present.YES);
        edit.tasksByWorker().put(TaskOf.Worker.of(task.worker(), task), Present.YES);
        if (task.service() != null) {
            edit.tasksByService().put(TaskOf.Service.of(task.service(), task), Present.YES);
        }
    }

    private void removeFromOwners(Task task) {
        edit.tasksByCluster().remove(TaskOf.Cluster.of(task));
        edit.tasksByWorker().remove(TaskOf.Worker.of(task.worker(), task));
        if (task.service() != null) {
            edit.tasksByService().remove(TaskOf.Service.of(task.service(), task));
        }
    }

    /** Replaces a task's row and keeps everything that is counted from it in step. */
    void change(Task before, Task after) {
        if (before.alive() && !after.alive()) {
            interfaces.release(after);
        }
        new VolumeEdits(edit).moved(before, after);
        replace(before, after);
    }

    private void replace(Task before, Task after) {
        boolean stops = before.alive() && !after.alive();
        Task next = stops ? edit.protections().ended(after) : after;
        next = new RegistryEdits(edit).reconcile(before, edit.targets().reconcile(next));
        if (edit.tx.has(Feature.MONOTONIC_TASK_STATUS)) {
            next = LastStatus.advance(before, next);
        }
        store(before, next.counted(), edit.worker(after.worker()));
        if (stops) {
            removeFromOwners(before);
            addToOwners(after);
            Worker worker = edit.worker(after.worker());
            edit.fleet().taskStopped(worker);
            edit.workerRows()
                    .put(
                            worker.id(),
                            worker.releasing(after.footprint(), after.origin().gpuIds()));
            edit.due(edit.policy().stoppedTaskRetentionMillis(), EcsDeadline.FORGET_TASK, after.id());
        }
        ServiceKey owner = after.service();
        if (owner == null) {
            edit.jobs().moved(before, after);
        } else if (owner.isDaemon()) {
            new ManagedFailures(edit).moved(owner, before, after);
        }
    }

    /** That a task runs is no news for the agent, which has said so, and frees no room. */
    private static boolean concernsAgent(Task before, Task after) {
        return before.alive() != after.alive()
                || before.wanted() != after.wanted()
                || before.mustStop() != after.mustStop()
                || before.lost() != after.lost();
    }

    /** Counts a task anew; one that is not there yet counts as one that has stopped. */
    private void store(@Nullable Task before, Task task, Worker host) {
        Status countedAs = before == null ? Status.STOPPED : before.last();
        edit.taskRows().put(task.id(), task);
        edit.workerRows()
                .put(
                        host.id(),
                        host.grouping(host.groups().moving(before, task)).counting(countedAs, task.last()));
        if (before == null || concernsAgent(before, task)) {
            edit.touch(task);
        }
        ServiceKey key = task.service();
        if (key != null) {
            edit.touch(key);
        }
        if (task.last() == countedAs) {
            return;
        }
        edit.clusterRows().put(task.cluster(), edit.cluster(task.cluster()).counting(countedAs, task.last()));
        Service service = key == null ? null : edit.serviceRows().get(key);
        if (service != null) {
            edit.serviceRows().put(service.key(), service.counting(task.deployment(), countedAs, task.last()));
        }
    }

    Reply stop(StopTask stop) {
        if (edit.jobs().stop(stop)) {
            return Transaction.done();
        }
        Task task = edit.taskRows().get(stop.task());
        if (task == null) {
            return Transaction.refused(Cause.INVALID_PARAMETER, "The referenced task was not found.");
        }
        stop(task, stop.stopCode(), stop.reason());
        // ECS deletes the tags of a task that a user stops.
        edit.taskRows().put(task.id(), edit.task(task.id()).tagged(List.of()));
        return Transaction.done();
    }

    /** Asks for a task to stop; one that was asked before stays as it is. */
    void stop(Task task, String code, String reason) {
        if (task.lost() && edit.tx.has(Feature.STOP_LOST_TASKS)) {
            // Its worker may never return to report the stop.
            giveUp(task, code, reason);
        } else if (task.wanted() && task.alive()) {
            change(task, task.stopping(code, reason, edit.nowMillis));
            new ImpairmentEdits(edit).stopping(task);
        }
    }

    /**
     * A task whose worker cannot tell any more: it counts as stopped from now on. It may still run, so it keeps its
     * address until {@link #fenced} or {@link #forget}.
     */
    void giveUp(Task task, String code, String reason) {
        if (!task.alive()) {
            return;
        }
        new VolumeEdits(edit).givenUp(task, false);
        var containers = task.containers().stream().map(Task.Container::stopped).toList();
        var times = task.times().givenUp(edit.nowMillis);
        replace(task, task.stopping(code, reason, edit.nowMillis).observed(Status.STOPPED, containers, times));
    }

    /** Releases the address of a task that was given up and is known to run no longer. */
    void fenced(Task task) {
        interfaces.release(task);
    }

    /** Removes all traces of a stopped task. */
    void forget(TaskId id) {
        Task task = edit.taskRows().get(id);
        if (task == null || task.alive()) {
            return;
        }
        if (mayStillUseItsAddress(task)) {
            edit.due(edit.policy().stoppedTaskRetentionMillis(), EcsDeadline.FORGET_TASK, id);
            return;
        }
        interfaces.release(task);
        edit.taskRows().remove(id);
        removeFromOwners(task);
    }

    /** A task that is not fenced runs on until its worker returns, however long that takes. */
    private boolean mayStillUseItsAddress(Task task) {
        Worker worker = edit.workerRows().get(task.worker());
        return edit.tx.has(Feature.LOST_TASK_ADDRESSES)
                && worker != null
                && !worker.connected()
                && worker.status() != Worker.Status.INACTIVE
                && TaskInterfaces.of(edit.tx, task.id().toString()) != null;
    }
}
