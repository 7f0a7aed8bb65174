package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.acs.WorkerDeregistration;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DeregisterWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DisconnectWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand.RegisterWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand.SetWorkerStatus;
import io.gantry.control.services.ecs.core.migration.HostAccessMigration;
import io.gantry.control.services.ecs.core.state.AnnouncedRestart;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.SuspectedWorker;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskOf;
import io.gantry.control.services.ecs.core.state.TunnelKeyClaims;
import io.gantry.control.services.ecs.core.state.UnverifiedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.WorkerRegistration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes to container instances. */
final class WorkerEdits {
    private static final String NOT_REGISTERED =
            "The container instance is not registered with the cluster. Remove the agent's state to register it as a new one.";
    private static final long INACTIVE_KEPT_MILLIS = 60L * 60 * 1000;

    /** A lost worker that returns stops its service tasks only if its row says to. */
    private static final long LOST_KEPT_MILLIS = 30L * 24 * 60 * 60 * 1000;

    private final Transaction edit;

    WorkerEdits(Transaction edit) {
        this.edit = edit;
    }

    Reply register(RegisterWorker register) {
        if (edit.activeCluster(register.cluster()) == null) {
            return Transaction.noCluster();
        }
        if (edit.tx.has(Feature.UNIQUE_TUNNEL_KEYS) && claimsKeyOfAnother(register)) {
            return Transaction.refused(Cause.INVALID_PARAMETER, TunnelKeyClaims.TAKEN_MESSAGE);
        }
        HostAccessMigration.run(edit.tx, register.attributes());
        return register.again() ? registerAgain(register) : registerNew(register);
    }

    private boolean claimsKeyOfAnother(RegisterWorker register) {
        List<Worker> holders = TunnelKeyClaims.holders(edit.tx.before(), register.attributes());
        if (holders.isEmpty()) {
            return false;
        }
        Worker twin = register.again() ? null : registeredWith(register.cluster(), register.clientToken());
        WorkerId claimant = twin == null ? register.worker() : twin.id();
        return holders.stream().noneMatch(holder -> holder.id().equals(claimant));
    }

    private Reply registerAgain(RegisterWorker register) {
        Worker known = edit.workerRows().get(register.worker());
        if (known == null
                || known.status() == Worker.Status.INACTIVE
                || !known.cluster().equals(register.cluster())) {
            return inactive(known, NOT_REGISTERED);
        }
        edit.putWorker(AnnouncedRestart.afterRegistration(
                edit.tx, known, known.reregistered(registration(register)), edit.nowMillis));
        edit.fleet().changed(known);
        edit.touch(known.id());
        return new EcsReply.WorkerRegistered(known.id());
    }

    private static Reply inactive(@Nullable Worker worker, String message) {
        boolean deregistered = worker != null && worker.status() == Worker.Status.INACTIVE;
        return Transaction.refused(
                Cause.WORKER_INACTIVE, deregistered ? message + ' ' + WorkerDeregistration.NOTICE : message);
    }

    private Reply registerNew(RegisterWorker register) {
        Worker twin = registeredWith(register.cluster(), register.clientToken());
        if (twin != null && twin.status() != Worker.Status.INACTIVE) {
            return new EcsReply.WorkerRegistered(twin.id());
        }
        if (twin != null && edit.tx.has(Feature.SINGLE_USE_REGISTRATION_TOKENS)) {
            // A delayed duplicate would create an instance to which no agent connects.
            return Transaction.refused(Cause.WORKER_INACTIVE, NOT_REGISTERED);
        }
        if (edit.workerRows().get(register.worker()) == null) {
            add(register);
        }
        return new EcsReply.WorkerRegistered(register.worker());
    }

    private WorkerRegistration registration(RegisterWorker register) {
        return new WorkerRegistration(
                register.attributes(),
                register.tags(),
                register.total(),
                register.reservedPorts(),
                edit.nowMillis,
                register.clientToken(),
                register.gpus());
    }

    private void add(RegisterWorker register) {
        Worker worker = Worker.registered(register.worker(), register.cluster(), registration(register));
        edit.putWorker(worker);

        edit.clusterRows().put(worker.cluster(), edit.cluster(worker.cluster()).withInstances(1));

        edit.fleet().changed(worker);
    }

    /** The instance that has registered with this token already, an active one if there is any. */
    private @Nullable Worker registeredWith(String cluster, @Nullable String clientToken) {
        if (clientToken == null) {
            return null;
        }
        return edit.before
                .workersOf(cluster)
                .filter(worker -> clientToken.equals(worker.clientToken()))
                .reduce((first, next) -> first.status() == Worker.Status.INACTIVE ? next : first)
                .orElse(null);
    }

    Reply connect(ConnectWorker connect) {
        Worker worker = edit.workerRows().get(connect.worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return inactive(worker, "The container instance is not active.");
        }
        edit.putWorker(AnnouncedRestart.afterConnection(edit.tx, worker)
                .connected(edit.sequence, connect.node(), connect.agent(), edit.nowMillis));
        edit.touch(worker.id());
        new LossEdits(edit).recover(worker.id());
        edit.fleet().changed(worker);
        return new EcsReply.Connected(edit.sequence);
    }

    Reply disconnect(DisconnectWorker disconnect) {
        Worker worker = edit.workerRows().get(disconnect.worker());
        if (worker == null || !worker.connected() || worker.session() != disconnect.session()) {
            return Transaction.refused(Cause.STALE, "There is a later session.");
        }
        edit.putWorker(AnnouncedRestart.afterDisconnection(edit.tx, worker, edit.nowMillis)
                .disconnected(edit.nowMillis, disconnect.silentMillis()));
        edit.touch(worker.id());
        return Transaction.done();
    }

    /** Also reconciles the services of its tasks, as those on a draining container instance have to be replaced. */
    Reply setStatus(SetWorkerStatus set) {
        if (set.status() == Worker.Status.INACTIVE) {
            return Transaction.refused(Cause.INVALID_PARAMETER, "A container instance is deregistered to end it.");
        }
        for (WorkerId id : set.workers()) {
            Worker worker = edit.workerRows().get(id);
            if (worker != null) {
                edit.managed().clearInstanceStates(worker);
            }
            if (worker == null || worker.status() == Worker.Status.INACTIVE || worker.status() == set.status()) {
                continue;
            }
            edit.putWorker(worker.becoming(set.status()));
            moved(worker);
        }
        return Transaction.done();
    }

    /** Reconciles the services and daemons of a container instance whose status has changed. */
    void moved(Worker worker) {
        edit.fleet().changed(worker);
        edit.touch(worker.id());
        edit.before
                .aliveOn(worker.id())
                .flatMap(task -> Stream.ofNullable(task.service()))
                .filter(service -> edit.serviceRows().get(service) != null)
                .forEach(edit::touch);
    }

    Reply deregister(DeregisterWorker deregister) {
        Worker worker = edit.workerRows().get(deregister.worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return Transaction.refused(Cause.INVALID_PARAMETER, "The specified container instance does not exist.");
        }
        Stream<Task> alive = FargatePool.statesOf(edit.tx.before(), worker.id()).stream()
                .flatMap(state -> state.aliveOn(worker.id()));
        if (!deregister.force()
                && alive.anyMatch(task -> task.wanted() || task.footprint().volume() != null)) {
            return Transaction.refused(Cause.INVALID_PARAMETER, "Found running tasks on the instance.");
        }
        if (!deregister.force()
                && edit.tx
                        .before()
                        .everywhere()
                        .anyMatch(
                                state -> !Volumes.unsavedOn(state, worker.id()).isEmpty())) {
            return Transaction.refused(
                    Cause.INVALID_PARAMETER,
                    "The instance has pending snapshots, or EBS volumes whose data is in no snapshot. Drain it and wait for the snapshots, delete the volumes, or use force.");
        }
        giveUpTasks(worker.id());
        edit.managed().clearInstanceStates(worker);
        edit.putWorker(edit.worker(worker.id()).deregistered(edit.nowMillis));
        edit.fleet().left(worker);
        edit.clusterRows().put(worker.cluster(), edit.cluster(worker.cluster()).withInstances(-1));
        edit.touch(worker.id());
        edit.due(INACTIVE_KEPT_MILLIS, EcsDeadline.FORGET_WORKER, worker.id());
        return Transaction.done();
    }

    /** Counts the tasks of a deregistered container instance as stopped. */
    void giveUpTasks(WorkerId worker) {
        var tasks = edit.tasks();
        for (Task task : edit.before.aliveOn(worker).toList()) {
            tasks.giveUp(edit.task(task.id()), "UserInitiated", "Container instance deregistration forced by user");
        }
        if (edit.tx.has(Feature.FORCED_ADDRESS_RELEASE) && edit.worker(worker).lost()) {
            // The operator says that the machine will not return, so its addresses are free.
            edit.before.tasksOn(worker).forEach(task -> tasks.fenced(edit.task(task.id())));
        }
    }

    /** Removes an inactive container instance once nothing refers to it any more. */
    void forget(WorkerId id) {
        Worker worker = edit.workerRows().get(id);
        if (worker == null || worker.status() != Worker.Status.INACTIVE) {
            return;
        }
        Map.Entry<TaskOf.Worker, Present> next = edit.tasksByWorker()
                .done()
                .streamFrom(TaskOf.Worker.first(id))
                .findFirst()
                .orElse(null);
        if (next != null && next.getKey().worker().equals(id)) {
            edit.due(INACTIVE_KEPT_MILLIS, EcsDeadline.FORGET_WORKER, id);
            return;
        }
        long remaining = worker.lostAtMillis() + LOST_KEPT_MILLIS - edit.nowMillis;
        if (edit.tx.has(Feature.LOST_WORKER_RETENTION) && worker.lost() && remaining > 0) {
            edit.due(remaining, EcsDeadline.FORGET_WORKER, id);
        } else {
            edit.tx.remove(EcsTables.WORKERS, id);
        }
        Volumes.forgetWorker(edit.tx, id);
        edit.tx.remove(UnverifiedWorker.TABLE, id);
        edit.tx.remove(SuspectedWorker.TABLE, id);
    }
}
