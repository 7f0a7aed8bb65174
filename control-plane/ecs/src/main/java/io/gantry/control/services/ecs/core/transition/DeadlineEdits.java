package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.connect.IdleServer;
import io.gantry.control.services.ecs.core.state.AlarmWatch;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;

/** Dispatches the ECS deadlines that have passed. */
final class DeadlineEdits {

    private final Transaction edit;
    private final DeletedDefinitions definitions;

    DeadlineEdits(Transaction edit) {
        this.edit = edit;
        this.definitions = new DeletedDefinitions(edit);
    }

    void pass(EcsDeadline kind, String subject) {
        switch (kind) {
            case LOOK_AT_SERVICE -> edit.services().reconcile(ServiceKey.parse(subject));
            case FORGET_TASK -> {
                edit.tasks().forget(TaskId.parse(subject));
                edit.jobs().forget(TaskId.parse(subject));
            }
            case FORGET_SERVICE -> {
                var key = ServiceKey.parse(subject);
                Service service = edit.serviceRows().get(key);
                if (service != null && service.status() == Service.LifeStatus.INACTIVE) {
                    edit.serviceRows().remove(key);
                    edit.tx.remove(ServiceLauncher.TABLE, key);
                    edit.tx.remove(HostGrants.TABLE, key);

                    edit.services().releases().forgetRevisions(key);
                }
            }
            case FORGET_CLUSTER -> edit.clusters().forget(subject);
            case FORGET_TASK_DEFINITION -> definitions.forget(TaskDefinitionKey.parse(subject));
            case FORGET_WORKER -> edit.workers().forget(WorkerId.parse(subject));
            case FORGET_CAPACITY_PROVIDER -> edit.capacity().forget(subject);
            case LOOK_AT_ZONES -> edit.fleet().reconcileBalance(subject);
            case INTERRUPT_WORKER -> edit.interruptions().end(WorkerId.parse(subject));
            case END_DRAIN -> edit.drains().end(WorkerId.parse(subject));
            case LOOK_AT_DRAIN -> edit.drains().reconcile(WorkerId.parse(subject));
            case FORGET_TOKEN -> new CallEdits(edit).expire(Token.parse(subject));
            case FORGET_SERVICE_DEPLOYMENT -> {
                var key = ServiceDeployment.Key.parse(subject);
                edit.serviceDeploymentRows().remove(key);
                edit.tx.remove(AlarmWatch.TABLE, key);
            }
            case END_WAIT -> edit.jobs().expire(TaskId.parse(subject));
            case END_RUN -> edit.jobs().timeOut(TaskId.parse(subject));
            case LOOK_AT_JOB -> edit.jobs().reconcile(TaskId.parse(subject));
            case FORGET_DAEMON_DEPLOYMENT -> edit.managed().forget(ManagedDeployment.Key.parse(subject));

            case END_DEREGISTRATION -> new RegistryEdits(edit).endDeregistration(TaskId.parse(subject));
            case END_SERVICE_CONNECT_DRAIN -> {
                edit.tx.remove(IdleServer.TABLE, TaskId.parse(subject));
                edit.targets().refresh(TaskId.parse(subject));
            }
            case STOP_PENDING_TASKS -> new ImpairmentEdits(edit).stopPending(WorkerId.parse(subject));
            case END_EXCLUSION -> new LaunchFailureEdits(edit).readmit(WorkerId.parse(subject));
            case FORGET_LAUNCH_FAILURES -> new LaunchFailureEdits(edit).forget(subject);
            case END_PROTECTION -> edit.protections().end(TaskId.parse(subject));
        }
    }
}
