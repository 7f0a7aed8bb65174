package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EventDetail;
import io.gantry.control.services.ecs.core.state.EventDetail.Action;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Service.Event;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;

/** Writes service events, in the words of ECS, which tools search for. */
final class ServiceEventWriter {
    private final Transaction edit;
    private long written;

    ServiceEventWriter(Transaction edit) {
        this.edit = edit;
    }

    void planned(ServiceTasks serviceTasks, List<TaskId> started, List<Task> stopped, CommitPlan plan) {
        ServiceKey key = plan.service();
        String eventMessage = plan.complaint();
        if (!started.isEmpty()) {
            write(key, "has started " + count(started.size()) + ": " + names(started) + ".");
        }
        if (started.stream().map(edit::task).anyMatch(this::isEmulated)) {
            writeNotice(
                    key,
                    "runs tasks on a container instance that emulates awsvpc: their addresses are not routable and security groups are not enforced.");
        }
        if (started.stream().map(edit::task).anyMatch(this::lacksPublicIp)) {
            writeNotice(
                    key,
                    "runs tasks without the public IP address that it asks for: their container instance has no public range.");
        }
        stopped.stream()
                .filter(serviceTasks::failing)
                .map(ServiceEventWriter::unhealthy)
                .forEach(sentence -> write(key, sentence));
        if (!stopped.isEmpty()) {
            List<TaskId> ids = stopped.stream().map(Task::id).toList();
            write(
                    key,
                    "has stopped " + running(ids.size()) + ": " + names(ids) + ".",
                    EventDetail.of(Action.TASKS_STOPPED, ids));
        }
        if (eventMessage != null) {
            String failure = plan.placementFailure();
            writeUnlessRecent(key, eventMessage, failure == null ? null : EventDetail.placementFailure(failure));
        }
    }

    /** Unlike a cause, it is not repeated after a steady state. */
    private void writeNotice(ServiceKey key, String sentence) {
        if (!edit.service(key).hasRecentNotice(sentence, edit.nowMillis)) {
            write(key, sentence);
        }
    }

    private static String unhealthy(Task task) {
        TaskTargets target = TaskHealth.unhealthyTarget(task);
        return target == null ? "(task " + task.id() + ") failed container health checks." : target.describe();
    }

    private boolean isEmulated(Task task) {
        return task.attachment() != null
                && "emulated".equals(edit.worker(task.worker()).attributes().get(VpcNetwork.MODE_ATTRIBUTE));
    }

    private boolean lacksPublicIp(Task task) {
        AwsVpcConfiguration network = task.footprint().network();
        if (network == null || network.assignPublicIp() != AssignPublicIp.ENABLED) {
            return false;
        }
        TaskInterface attached = TaskInterfaces.of(edit.tx, task.id().toString());
        return attached != null && attached.publicIp() == null;
    }

    /** Beyond ECS: less important tasks stop in favour of the service. */
    void preempted(ServiceKey key, List<TaskId> stopped) {
        if (!stopped.isEmpty()) {
            write(key, "has preempted " + running(stopped.size()) + ": " + names(stopped) + ".");
        }
    }

    void impaired(ServiceKey key) {
        writeUnlessRecent(
                key,
                "is unable to consistently start tasks successfully.",
                EventDetail.of(Action.SERVICE_TASK_START_IMPAIRED));
    }

    void notStarted(ServiceKey key, Task task) {
        if (edit.before.has(Feature.START_FAILURE_EVENTS) && !StopCause.EXITED.equals(task.stopCode())) {
            String cause = task.containers().stream()
                    .flatMap(container -> Stream.ofNullable(container.reason()))
                    .filter(reason -> !reason.isBlank())
                    .findFirst()
                    .orElse(Objects.requireNonNullElse(task.stoppedReason(), "no reason was reported"));
            writeUnlessRecent(
                    key,
                    "(deployment ecs-svc/%d) has tasks that fail to start: %s"
                            .formatted(
                                    task.deployment(), cause.replace(task.id().toString(), "TASK")));
        }
    }

    void crashed(ServiceKey key, Task task) {
        writeUnlessRecent(
                key,
                "(deployment ecs-svc/%d) has tasks that stop before they are healthy: %s."
                        .formatted(task.deployment(), TaskHealth.describeExit(task)));
    }

    /** Such exits count as no failure, but can keep a deployment that starts few tasks at a time from completing. */
    void exitedDuringDeployment(ServiceKey key, Task task) {
        writeUnlessRecent(
                key,
                "(deployment ecs-svc/%d) has tasks that stop before the deployment has completed: %s."
                        .formatted(task.deployment(), TaskHealth.describeExit(task)));
    }

    Service completed(Service service) {
        return with(service, "(deployment " + service.primary().id() + ") deployment completed.");
    }

    /** A deployment has failed; a reason of ours may come as a sentence. */
    Service failed(Service service, String deployment, String why) {
        String reason = why.endsWith(".") ? why : why + ".";
        return with(
                service,
                "(deployment " + deployment + ") deployment failed: " + reason,
                EventDetail.deploymentFailure(deployment, reason));
    }

    Service rollingBack(Service service) {
        String id = service.primary().id();
        return with(service, "rolling back to deployment " + id + ".", EventDetail.rollback(id));
    }

    Service steady(Service service) {
        return with(service, Service.STEADY, EventDetail.of(Action.SERVICE_STEADY_STATE));
    }

    /** A task set should have another number of tasks than before. */
    Service computed(Service service, Deployment set) {
        return with(
                service,
                "updated computedDesiredCount for taskSet %s to %d.".formatted(set.id(), set.desired()),
                EventDetail.ofTaskSet(Action.SERVICE_DESIRED_COUNT_UPDATED, set.number(), set.desired()));
    }

    /** A task set has what it wants. */
    Service steadySet(Service service, Deployment set) {
        return with(
                service,
                "(service %s, taskSet %s) updated state to STEADY_STATE."
                        .formatted(service.key().name(), set.id()),
                EventDetail.ofTaskSet(Action.TASKSET_STEADY_STATE, set.number(), null));
    }

    void writeUnlessRecent(ServiceKey key, String sentence) {
        writeUnlessRecent(key, sentence, null);
    }

    private void writeUnlessRecent(ServiceKey key, String sentence, @Nullable EventDetail detail) {
        Service service = edit.service(key);
        boolean recent = edit.before.has(Feature.REPEATED_CAUSE_EVENTS)
                ? service.hasRecentEvent(sentence, edit.nowMillis)
                : service.hasRecentNotice(sentence, edit.nowMillis);
        if (!recent) {
            write(key, sentence, detail);
        }
    }

    void write(ServiceKey key, String sentence) {
        write(key, sentence, null);
    }

    void write(ServiceKey key, String sentence, @Nullable EventDetail detail) {
        edit.serviceRows().put(key, with(edit.service(key), sentence, detail));
    }

    Service with(Service service, String sentence) {
        return with(service, sentence, null);
    }

    private Service with(Service service, String sentence, @Nullable EventDetail detail) {
        // The command's number and a count within it make the id unique without any chance.
        var id = new UUID(edit.sequence << 16 | 0x4000, Long.MIN_VALUE | written++);
        return service.withEvent(new Event(id, edit.nowMillis, service.message(sentence), detail));
    }

    private static String count(int tasks) {
        return tasks + (tasks == 1 ? " task" : " tasks");
    }

    private static String running(int tasks) {
        return tasks + (tasks == 1 ? " running task" : " running tasks");
    }

    private static String names(List<TaskId> tasks) {
        return tasks.stream().map(id -> "(task " + id + ")").collect(Collectors.joining(" "));
    }
}
