package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.ConfirmLease;
import io.gantry.control.services.ecs.core.command.DaemonCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.EcsCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.EndServiceConnectDrain;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.PutExpressIngress;
import io.gantry.control.services.ecs.core.command.RecordHostAccess;
import io.gantry.control.services.ecs.core.command.RecordLauncher;
import io.gantry.control.services.ecs.core.command.ResumeStarts;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.SuspectWorker;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.connect.IdleServer;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.ExpressScaling;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.RollbackWindow;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.ecs.core.state.SuspectedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.WorkerFaults;

/** Declares the tables, commands and deadlines of ECS, and dispatches its commands. */
public final class EcsState {
    private EcsState() {}

    public static void declare(Schema.Builder schema) {
        EcsTables.declare(schema);
        schema.tables(ServiceConnectMember.TABLE, RollbackWindow.TABLE);
        schema.tables(ServiceLauncher.TABLE)
                .command("ecs.recordLauncher", FeatureLevel.V2, RecordLauncher.class, RecordLauncher::apply)
                .command("ecs.putExpressIngress", FeatureLevel.V2, PutExpressIngress.class, ExpressIngressEdits::put);
        schema.tables(HostGrants.TABLE)
                .command("ecs.recordHostAccess", FeatureLevel.V5, RecordHostAccess.class, RecordHostAccess::apply);
        schema.command("ecs.confirmLease", FeatureLevel.V3, ConfirmLease.class, FencingEdits::confirm);
        schema.command("ecs.resumeStarts", FeatureLevel.V3, ResumeStarts.class, TaskFailures::resume);
        schema.tables(SuspectedWorker.TABLE)
                .command("ecs.suspectWorker", FeatureLevel.V5, SuspectWorker.class, SuspicionEdits::suspect);
        schema.tables(IdleServer.TABLE)
                .command(
                        "ecs.endServiceConnectDrain",
                        FeatureLevel.V5,
                        EndServiceConnectDrain.class,
                        ServiceConnectEdits::endDrain);
        WorkerKeyEdits.declare(schema);
        InventoryEdits.declare(schema);
        WorkerFaults.declare(schema);
        AlarmEdits.declare(schema);
        ImpairmentEdits.declare(schema);
        ExpressScaling.TARGETS.declare(schema);
        schema.reply("registered", EcsReply.Registered.class)
                .reply("worker", EcsReply.WorkerRegistered.class)
                .reply("conflict", EcsReply.Conflict.class)
                .reply("connected", EcsReply.Connected.class)
                .reply("started", EcsReply.Started.class)
                .reply("protected", EcsReply.Protected.class)
                .reply("taskset", EcsReply.TaskSetMade.class)
                .onRestore(EcsState::endSessions)
                .onCommit(TargetEdits::onCommit)
                .onCommit(FencingEdits::onCommit)
                .onCommit(VolumeEdits::onCommit)
                .onCommit(FargatePoolSync::run)
                .deduplicate(EcsCommand.class, (tx, once) -> new CallEdits(Transaction.of(tx)).once(once));
        for (EcsDeadline kind : EcsDeadline.values()) {
            schema.deadline(
                    kind, (tx, subject) -> Transaction.of(tx).deadlines().pass(kind, subject));
        }
        declareClusterCommands(schema);
        declareDefinitionCommands(schema);
        declareTaskCommands(schema);
        declareInstanceCommands(schema);
        declareServiceCommands(schema);
        declareDaemonCommands(schema);
    }

    private static void declareClusterCommands(Schema.Builder schema) {
        add(schema, "cluster+", ClusterCommand.CreateCluster.class);
        add(schema, "cluster-", ClusterCommand.DeleteCluster.class);
        add(schema, "provider+", ClusterCommand.CreateCapacityProvider.class);
        add(schema, "provider=", ClusterCommand.UpdateCapacityProvider.class);
        add(schema, "provider-", ClusterCommand.DeleteCapacityProvider.class);
        add(schema, "capacity", ClusterCommand.SetClusterCapacity.class);
        add(schema, "tags+", ClusterCommand.TagResource.class);
        add(schema, "tags-", ClusterCommand.UntagResource.class);
        add(schema, "cluster=", ClusterCommand.UpdateCluster.class);
        add(schema, "account+", ClusterCommand.PutAccountSetting.class);
        add(schema, "account-", ClusterCommand.DeleteAccountSetting.class);
    }

    private static void declareDefinitionCommands(Schema.Builder schema) {
        add(schema, "taskdef+", DefinitionCommand.RegisterTaskDefinition.class);
        add(schema, "taskdef-", DefinitionCommand.DeregisterTaskDefinition.class);
        add(schema, "taskdef!", DefinitionCommand.DeleteTaskDefinitions.class);
    }

    private static void declareTaskCommands(Schema.Builder schema) {
        add(schema, "run", TaskCommand.RunTasks.class);
        add(schema, "stop", TaskCommand.StopTask.class);
        add(schema, "observe", TaskCommand.ObserveTasks.class);
        add(schema, "protect", TaskCommand.ProtectTasks.class);
        add(schema, "jobs+", TaskCommand.RunJobs.class);
        add(schema, "jobs!", TaskCommand.PlaceJobs.class);
        add(schema, "room", TaskCommand.MakeRoom.class);
    }

    private static void declareInstanceCommands(Schema.Builder schema) {
        add(schema, "worker+", InstanceCommand.RegisterWorker.class);
        add(schema, "worker-", InstanceCommand.DeregisterWorker.class);
        add(schema, "connect", InstanceCommand.ConnectWorker.class);
        add(schema, "disconnect", InstanceCommand.DisconnectWorker.class);
        add(schema, "reconcile", InstanceCommand.ReconcileWorker.class);
        add(schema, "worker=", InstanceCommand.SetWorkerStatus.class);
        add(schema, "lost", InstanceCommand.LoseWorker.class);
        add(schema, "attributes+", InstanceCommand.PutAttributes.class);
        add(schema, "attributes-", InstanceCommand.DeleteAttributes.class);
        add(schema, "interrupt", InstanceCommand.InterruptWorker.class);
        add(schema, "drain", InstanceCommand.DrainWorker.class);
    }

    private static void declareServiceCommands(Schema.Builder schema) {
        add(schema, "service+", ServiceCommand.CreateService.class);
        add(schema, "service=", ServiceCommand.UpdateService.class);
        add(schema, "service-", ServiceCommand.DeleteService.class);
        add(schema, "plan", ServiceCommand.CommitPlan.class);
        add(schema, "rollout!", ServiceCommand.StopServiceDeployment.class);
        add(schema, "rollout+", ServiceCommand.ContinueServiceDeployment.class);
        add(schema, "hook", ServiceCommand.ReportHook.class);
        add(schema, "taskset+", ServiceCommand.CreateTaskSet.class);
        add(schema, "taskset=", ServiceCommand.ScaleTaskSet.class);
        add(schema, "taskset!", ServiceCommand.LeadTaskSet.class);
        add(schema, "taskset-", ServiceCommand.DeleteTaskSet.class);
    }

    private static void declareDaemonCommands(Schema.Builder schema) {
        add(schema, "daemondef+", DaemonCommand.RegisterDaemonTaskDefinition.class);
        add(schema, "daemondef-", DaemonCommand.DeleteDaemonTaskDefinition.class);
        add(schema, "daemon+", DaemonCommand.CreateDaemon.class);
        add(schema, "daemon=", DaemonCommand.UpdateDaemon.class);
        add(schema, "daemon-", DaemonCommand.DeleteDaemon.class);
        add(schema, "daemon!", DaemonCommand.AdvanceDaemon.class);
    }

    private static void add(Schema.Builder schema, String name, Class<? extends EcsCommand> type) {
        schema.command(name, FeatureLevel.V1, type, EcsState::apply);
    }

    /** The sessions in a backup belonged to the nodes of another installation. */
    private static void endSessions(Tx tx) {
        Transaction edit = Transaction.of(tx);
        for (Worker worker :
                edit.before.workers().values().filter(Worker::connected).toList()) {
            edit.workers().disconnect(new InstanceCommand.DisconnectWorker(worker.id(), worker.session()));
        }
    }

    private static Reply apply(Tx tx, EcsCommand command) {
        Transaction edit = Transaction.of(tx);
        return switch (command) {
            case ClusterCommand cluster -> apply(edit, cluster);
            case DefinitionCommand definition -> apply(edit, definition);
            case TaskCommand task -> apply(edit, task);
            case InstanceCommand instance -> apply(edit, instance);
            case ServiceCommand service -> apply(edit, service);
            case DaemonCommand daemon -> apply(edit, daemon);
        };
    }

    private static Reply apply(Transaction edit, ClusterCommand command) {
        return switch (command) {
            case ClusterCommand.CreateCluster create -> edit.clusters().create(create);
            case ClusterCommand.DeleteCluster delete -> edit.clusters().delete(delete);
            case ClusterCommand.CreateCapacityProvider create -> edit.capacity().create(create);
            case ClusterCommand.UpdateCapacityProvider update -> edit.capacity().update(update);
            case ClusterCommand.DeleteCapacityProvider delete -> edit.capacity().delete(delete);
            case ClusterCommand.SetClusterCapacity set -> edit.capacity().set(set);
            case ClusterCommand.TagResource tag -> new TagEdits(edit).tag(tag);
            case ClusterCommand.UntagResource untag -> new TagEdits(edit).untag(untag);
            case ClusterCommand.UpdateCluster update -> edit.clusters().update(update);
            case ClusterCommand.PutAccountSetting put -> new AccountEdits(edit).put(put);
            case ClusterCommand.DeleteAccountSetting delete -> new AccountEdits(edit).delete(delete);
        };
    }

    private static Reply apply(Transaction edit, DefinitionCommand command) {
        return switch (command) {
            case DefinitionCommand.RegisterTaskDefinition register ->
                edit.taskDefinitions().register(register);
            case DefinitionCommand.DeregisterTaskDefinition deregister ->
                edit.taskDefinitions().deregister(deregister);
            case DefinitionCommand.DeleteTaskDefinitions delete ->
                edit.taskDefinitions().delete(delete);
        };
    }

    private static Reply apply(Transaction edit, TaskCommand command) {
        return switch (command) {
            case TaskCommand.RunTasks run -> edit.tasks().run(run);
            case TaskCommand.StopTask stop -> edit.tasks().stop(stop);
            case TaskCommand.ObserveTasks observe -> edit.observations().observe(observe);
            case TaskCommand.ProtectTasks protect -> edit.protections().protect(protect);
            case TaskCommand.RunJobs run -> edit.jobs().run(run);
            case TaskCommand.PlaceJobs place -> edit.jobs().place(place);
            case TaskCommand.MakeRoom make -> new EvictionEdits(edit).make(make);
        };
    }

    private static Reply apply(Transaction edit, InstanceCommand command) {
        return switch (command) {
            case InstanceCommand.RegisterWorker register -> edit.workers().register(register);
            case InstanceCommand.DeregisterWorker deregister -> edit.workers().deregister(deregister);
            case InstanceCommand.ConnectWorker connect -> edit.workers().connect(connect);
            case InstanceCommand.DisconnectWorker disconnect -> edit.workers().disconnect(disconnect);
            case InstanceCommand.ReconcileWorker reconcile ->
                edit.observations().reconcile(reconcile);
            case InstanceCommand.SetWorkerStatus set -> edit.workers().setStatus(set);
            case InstanceCommand.LoseWorker lose -> new LossEdits(edit).lose(lose);
            case InstanceCommand.PutAttributes put -> new AttributeEdits(edit).put(put);
            case InstanceCommand.DeleteAttributes delete -> new AttributeEdits(edit).delete(delete);
            case InstanceCommand.InterruptWorker interrupt ->
                edit.interruptions().begin(interrupt);
            case InstanceCommand.DrainWorker drain -> edit.drains().begin(drain);
        };
    }

    private static Reply apply(Transaction edit, ServiceCommand command) {
        return switch (command) {
            case ServiceCommand.CreateService create -> edit.services().create(create);
            case ServiceCommand.UpdateService update -> edit.services().update(update);
            case ServiceCommand.DeleteService delete -> edit.services().delete(delete);
            case ServiceCommand.CommitPlan plan -> edit.services().plans().commit(plan);
            case ServiceCommand.StopServiceDeployment stop ->
                edit.services().releases().stop(stop);
            case ServiceCommand.ContinueServiceDeployment go ->
                edit.services().releases().decide(go);
            case ServiceCommand.ReportHook report -> edit.services().releases().report(report);
            case ServiceCommand.CreateTaskSet create ->
                edit.services().taskSets().create(create);
            case ServiceCommand.ScaleTaskSet scale -> edit.services().taskSets().scale(scale);
            case ServiceCommand.LeadTaskSet lead -> edit.services().taskSets().lead(lead);
            case ServiceCommand.DeleteTaskSet delete ->
                edit.services().taskSets().delete(delete);
        };
    }

    private static Reply apply(Transaction edit, DaemonCommand command) {
        return switch (command) {
            case DaemonCommand.RegisterDaemonTaskDefinition register ->
                edit.managedDefinitions().register(register);
            case DaemonCommand.DeleteDaemonTaskDefinition delete ->
                edit.managedDefinitions().delete(delete);
            case DaemonCommand.CreateDaemon create -> edit.managed().create(create);
            case DaemonCommand.UpdateDaemon update -> edit.managed().update(update);
            case DaemonCommand.DeleteDaemon delete -> edit.managed().delete(delete);
            case DaemonCommand.AdvanceDaemon advance -> new ManagedSteps(edit).advance(advance);
        };
    }
}
