package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import io.gantry.control.services.ecs.core.state.TaskTargets.State;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.NetworkMode;

/**
 * Keeps tasks and their load balancer targets consistent within each command. A task that runs has targets, one that
 * should stop drains them, and one that has ended or is lost has none.
 */
final class TargetEdits {
    private final Transaction edit;
    private final TargetEvents events;

    TargetEdits(Transaction edit, TargetEvents events) {
        this.edit = edit;
        this.events = events;
    }

    /** Updates the tasks whose targets a command of Elastic Load Balancing has changed. */
    static void onCommit(Tx tx) {
        var before = tx.before().get(Targets.TABLE);
        var after = tx.get(Targets.TABLE);
        if (before.size() == 0) {
            return;
        }
        var owners = new TreeSet<TaskId>();
        after.forEachChange(
                before,
                (key, _) -> Stream.ofNullable(before.get(key))
                        .flatMap(row -> Stream.ofNullable(row.owner()))
                        .flatMap(owner -> Stream.ofNullable(TaskId.find(owner)))
                        .forEach(owners::add));
        if (owners.isEmpty()) {
            return;
        }
        Transaction edit = Transaction.of(tx);
        boolean changed = false;
        for (TaskId owner : owners) {
            changed |= edit.targets().refresh(owner);
        }
        if (changed) {
            // The participants have already finished.
            edit.beforeCommit();
        }
    }

    /** Reconciles a task again; returns whether the state of its targets has changed. */
    boolean refresh(TaskId id) {
        Task before = edit.taskRows().get(id);
        if (before == null || Objects.equals(before.targets(), reconcile(before).targets())) {
            return false;
        }
        edit.tasks().change(before, before);
        Task after = edit.task(id);
        if (TaskFailures.hasBecomeHealthy(before, after)) {
            edit.services().taskBecameHealthy(after);
        }
        return true;
    }

    /** Registers, drains or removes a task's targets, and returns the task with their state. */
    Task reconcile(Task task) {
        if (task.service() == null || !edit.tx.has(Feature.TARGET_REGISTRATION)) {
            return task;
        }
        if (!task.alive() || task.lost() || TaskHealth.hasExited(task)) {
            return remove(task);
        }
        if (!task.wanted()) {
            return drain(task);
        }
        return task.last() == Task.Status.RUNNING ? register(task) : task;
    }

    /** Removes a task's targets without waiting for their connections. */
    Task remove(Task task) {
        for (TargetRow target : rows(task)) {
            if (target.health() != TargetRow.Health.DRAINING) {
                events.deregistered(task, target.groupArn());
            }
            Targets.remove(edit.tx, target);
        }
        return task.withTargets(null);
    }

    private Task drain(Task task) {
        boolean draining = new ServiceConnectEdits(edit).drains(task);
        for (TargetRow target : rows(task)) {
            boolean used = !ElbState.balancersOf(edit.tx, target.groupArn()).isEmpty();
            if (target.health() != TargetRow.Health.DRAINING) {
                events.deregistered(task, target.groupArn());
            }
            if (used) {
                Targets.drain(edit.tx, target);
            } else {
                Targets.remove(edit.tx, target);
            }
            draining |= used;
        }
        if (draining && !task.hasTargets(State.DRAINING)) {
            events.draining(task);
        }
        return task.withTargets(draining ? TaskTargets.DRAINING : null);
    }

    private List<TargetRow> rows(Task task) {
        return task.targets() == null
                ? List.of()
                : Targets.ofOwner(edit.tx, task.id().toString()).toList();
    }

    private Task register(Task task) {
        var states = new ArrayList<TaskTargets>();
        var obsolete = new ArrayList<>(rows(task));
        for (LoadBalancer balancer : new TrafficEdits(edit).balancersOf(task)) {
            states.add(register(task, balancer, obsolete));
        }
        // A container that restarts in place may get another host port.
        obsolete.forEach(target -> Targets.remove(edit.tx, target));
        return task.withTargets(
                states.stream().max(Comparator.comparing(TaskTargets::state)).orElse(null));
    }

    private TaskTargets register(Task task, LoadBalancer balancer, List<TargetRow> obsolete) {
        String group = balancer.targetGroupArn();
        InterfaceAttachment attachment = task.attachment();
        Worker host = edit.worker(task.worker());
        String address = attachment == null ? HostAddress.of(host) : attachment.privateIp();
        Integer port = port(task, balancer);
        if (ElbState.GROUPS.find(edit.tx, group) == null) {
            return failed(task, balancer, "The target group does not exist");
        }
        if (address == null) {
            return failed(
                    task,
                    balancer,
                    "Container instance %s has no address; set its attribute %s"
                            .formatted(host.id(), HostAddress.ATTRIBUTE));
        }
        if (port == null) {
            return new TaskTargets(State.INITIAL, group, balancer.containerPort(), "No host port is bound");
        }
        String id = attachment == null ? host.instanceId() : address;
        String key = TargetRow.key(group, id, port);
        String owner = task.id().toString();
        obsolete.removeIf(target -> target.key().equals(key));
        TargetRow target = edit.tx.get(Targets.TABLE, key);
        if (target == null || !owner.equals(target.owner())) {
            Targets.register(edit.tx, group, id, port, address, attachment != null, owner);
            events.registered(task, group);
            target = Check.present(edit.tx.get(Targets.TABLE, key), key);
        }
        return stateOf(target);
    }

    private TaskTargets failed(Task task, LoadBalancer balancer, String error) {
        events.failed(task, balancer.targetGroupArn(), error);
        return new TaskTargets(State.INITIAL, balancer.targetGroupArn(), balancer.containerPort(), error);
    }

    private static TaskTargets stateOf(TargetRow target) {
        String group = target.groupArn();
        return switch (target.health()) {
            case HEALTHY -> TaskTargets.HEALTHY;
            case INITIAL -> new TaskTargets(State.INITIAL, group, target.port(), "Initial health checks in progress");
            case UNHEALTHY ->
                new TaskTargets(
                        State.UNHEALTHY,
                        group,
                        target.port(),
                        Objects.requireNonNullElse(target.description(), "Health checks failed"));
            case DRAINING ->
                new TaskTargets(State.UNHEALTHY, group, target.port(), "Target deregistration is in progress");
        };
    }

    /** Null if the task needs a host port and its agent has reported none. */
    private @Nullable Integer port(Task task, LoadBalancer balancer) {
        TaskDefinitionRow row = edit.taskDefinitionRows().get(task.taskDefinition());
        if (task.attachment() != null || (row != null && row.definition().networkMode() == NetworkMode.HOST)) {
            return balancer.containerPort();
        }
        var group = ElbState.GROUPS.find(edit.tx, balancer.targetGroupArn());
        boolean udp = group != null && "UDP".equals(group.model().group().protocolAsString());
        return task.bindings(balancer.containerName(), balancer.containerPort())
                .min(Comparator.comparing(binding -> "udp".equals(binding.protocolAsString()) != udp))
                .map(NetworkBinding::hostPort)
                .orElse(null);
    }
}
