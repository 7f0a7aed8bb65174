package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.command.EndServiceConnectDrain;
import io.gantry.control.services.ecs.core.connect.BridgeTasks;
import io.gantry.control.services.ecs.core.connect.DiscoveryServices;
import io.gantry.control.services.ecs.core.connect.IdleServer;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Instance;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Port;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Revision;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember.Weights;
import io.gantry.control.services.ecs.core.connect.ServiceConnectSpec;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a service's {@link ServiceConnectMember} consistent with its deployments and tasks. */
final class ServiceConnectEdits {
    private static final int ALL = 1_000;

    private final Transaction edit;

    ServiceConnectEdits(Transaction edit) {
        this.edit = edit;
    }

    /** Rejects discovery names and aliases that are taken. */
    @Nullable Refused validate(
            ServiceKey service,
            software.amazon.awssdk.services.ecs.model.Service spec,
            @Nullable TaskDefinitionKey definition) {
        ServiceConnectSpec connect = ServiceConnectSpec.enabled(spec);
        String conflict = connect == null || definition == null
                ? null
                : DiscoveryServices.conflict(edit.tx, service, connect.namespaceId(), ports(connect, definition));
        return conflict == null ? null : Transaction.refused(Cause.INVALID_PARAMETER, conflict);
    }

    private List<Port> ports(ServiceConnectSpec connect, TaskDefinitionKey definition) {
        TaskDefinitionRow row = edit.taskDefinitionRows().get(definition);
        return row == null ? List.of() : connect.ports(row.definition());
    }

    /** Takes a function for the tasks of a service that have not stopped. */
    void reconcile(Service service, Function<Service, Stream<Task>> tasksOf) {
        ServiceConnectMember before = edit.tx.get(ServiceConnectMember.TABLE, service.key());
        if (before == null && ServiceConnectSpec.enabled(service.spec()) == null) {
            return;
        }
        Supplier<Stream<Task>> tasks = () -> tasksOf.apply(service);
        List<Revision> revisions = service.deployments().stream()
                .flatMap(each -> Stream.ofNullable(revision(service, each, before, tasks)))
                .toList();
        var after = new ServiceConnectMember(
                service.key(),
                revisions,
                DiscoveryServices.reconcile(
                        edit.tx, revisions, before == null ? List.of() : before.discoveryServices()));
        if (revisions.isEmpty()) {
            edit.tx.remove(ServiceConnectMember.TABLE, service.key());
        } else if (!after.equals(before)) {
            edit.tx.put(ServiceConnectMember.TABLE, after);
        }
        new BridgeInterfaceEdits(edit, tasksOf).reconcile(before, after);
    }

    private @Nullable Revision revision(
            Service service,
            Deployment deployment,
            @Nullable ServiceConnectMember before,
            Supplier<Stream<Task>> tasks) {
        long number = deployment.number();
        ServiceRevision row = edit.revisionRows().get(new ServiceRevision.Key(service.key(), number));
        ServiceConnectSpec connect = row == null ? null : ServiceConnectSpec.enabled(row.spec());
        if (connect == null) {
            return null;
        }
        Revision known = before == null ? null : before.revision(number);
        List<Port> ports = known == null ? ports(connect, deployment.taskDefinition()) : known.ports();
        var instances = new HashMap<TaskId, Instance>();
        if (known != null) {
            known.instances().forEach(each -> instances.put(each.task(), each));
        }
        return new Revision(
                number,
                connect.namespaceId(),
                ports,
                weights(service, number, known),
                tasks.get()
                        .filter(task -> task.deployment() == number)
                        // No other change tells a worker of a client without an interface.
                        .filter(task -> !ports.isEmpty() || BridgeTasks.includes(task))
                        .flatMap(task -> instance(task, instances.get(task.id())))
                        .toList());
    }

    private Stream<Instance> instance(Task task, @Nullable Instance known) {
        boolean ready = task.wanted()
                && task.last() == Task.Status.RUNNING
                && task.passing()
                && !task.lost()
                && !TaskHealth.hasExited(task);
        if (BridgeTasks.includes(task)) {
            String address = HostAddress.of(edit.worker(task.worker()));
            return address == null ? Stream.empty() : Stream.of(new Instance(task.id(), "", address, ready));
        }
        // A task keeps its interface until it stops.
        if (known != null) {
            return Stream.of(
                    known.ready() == ready ? known : new Instance(task.id(), known.vpcId(), known.address(), ready));
        }
        TaskInterface eni = TaskInterfaces.of(edit.tx, task.id().toString());
        return eni == null ? Stream.of() : Stream.of(new Instance(task.id(), eni.vpcId(), eni.privateIp(), ready));
    }

    private @Nullable Weights weights(Service service, long number, @Nullable Revision known) {
        ServiceDeployment row = edit.services().releases().ongoing(service);
        if (row == null) {
            // A deployment that was stopped leaves the traffic as it is.
            return service.course().staged() && known != null ? known.weights() : null;
        }
        Staging staging = row.staging();
        if (staging == null || staging.blue() == 0) {
            return null;
        }
        int production = (int) Math.round(staging.production() * 10);
        int test = (int) Math.round(staging.test() * 10);
        if (number == row.target()) {
            return new Weights(production, test);
        }
        return number == staging.blue() ? new Weights(ALL - production, ALL - test) : Weights.NONE;
    }

    static Reply endDrain(Tx tx, EndServiceConnectDrain command) {
        Transaction edit = Transaction.of(tx);
        Task task = edit.taskRows().get(command.task());
        if (task == null || !IdleServer.mayStop(edit.before, task) || !new ServiceConnectEdits(edit).drains(task)) {
            return Transaction.refused(Cause.STALE, "Service Connect's drain of the task cannot end now.");
        }
        tx.put(IdleServer.TABLE, new IdleServer(task.id()));
        edit.targets().refresh(task.id());
        return Transaction.done();
    }

    /** Whether a task that should stop must still finish requests; schedules the end of that. */
    boolean drains(Task task) {
        ServiceKey key = Check.present(task.service(), task.id());
        Revision revision = ServiceConnectMember.revisionOf(edit.tx, task);
        if (revision == null || edit.tx.get(IdleServer.TABLE, task.id()) != null) {
            return false;
        }
        long left = revision.drainLeftMillis(task, edit.service(key), edit.nowMillis);
        if (left > 0) {
            edit.due(left, EcsDeadline.END_SERVICE_CONNECT_DRAIN, task.id());
        }
        return left > 0;
    }
}
