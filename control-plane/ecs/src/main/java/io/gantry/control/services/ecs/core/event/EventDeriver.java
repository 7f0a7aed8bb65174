package io.gantry.control.services.ecs.core.event;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.event.EcsEvent.DeploymentChanged;
import io.gantry.control.services.ecs.core.event.EcsEvent.ServiceAction;
import io.gantry.control.services.ecs.core.event.EcsEvent.TaskChanged;
import io.gantry.control.services.ecs.core.event.EcsEvent.WorkerChanged;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.EventDetail;
import io.gantry.control.services.ecs.core.state.EventDetail.Action;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Service.Event;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives ECS events from the states before and after a command. The cost depends on the number of changed rows, not on
 * the size of the state.
 */
public final class EventDeriver {
    private static final String BREAKER_PREFIX = "ECS deployment circuit breaker: ";
    private static final String DEFAULT_PREFIX = "ECS deployment: ";

    private final ClusterState before;
    private final ClusterState after;
    private final List<EcsEvent> found = new ArrayList<>();

    private EventDeriver(ClusterState before, ClusterState after) {
        this.before = before;
        this.after = after;
    }

    /** In an order that depends on the two states alone: tasks, container instances, services. */
    public static List<EcsEvent> between(ClusterState before, ClusterState after) {
        var deriver = new EventDeriver(before, after);
        after.tasks().forEachChange(before.tasks(), deriver::task);
        after.jobs().rows().forEachChange(before.jobs().rows(), deriver::job);
        after.workers().forEachChange(before.workers(), (_, worker) -> deriver.worker(worker));
        after.services().forEachChange(before.services(), (_, service) -> deriver.service(service));
        return deriver.found;
    }

    /** Visits each account and region in which a command caused events, with their ids. */
    public static void everywhere(
            ClusterState before, ClusterState after, BiConsumer<ClusterState, Map<EventId, EcsEvent>> visitor) {
        var ordinal = new AtomicInteger();
        BiConsumer<ClusterState, ClusterState> visit = (from, to) -> {
            var events = new LinkedHashMap<EventId, EcsEvent>();
            between(from, to)
                    .forEach(each -> events.put(new EventId(after.sequence(), ordinal.getAndIncrement()), each));
            if (!events.isEmpty()) {
                visitor.accept(to, events);
            }
        };
        visit.accept(before, after);
        after.state()
                .regions()
                .forEachChange(
                        before.state().regions(), (region, _) -> visit.accept(before.in(region), after.in(region)));
    }

    private void task(TaskId id, @Nullable Task task) {
        if (task == null) {
            return;
        }
        Task earlier = before.tasks().get(id);
        if (earlier == null || earlier.version() != task.version()) {
            found.add(new TaskChanged(task));
        }
    }

    /** One without a place is described as a task too. */
    private void job(TaskId id, @Nullable Job job) {
        if (job == null || after.tasks().get(id) != null) {
            return;
        }
        Job earlier = before.jobs().rows().get(id);
        if (earlier == null || earlier.stage() != job.stage()) {
            found.add(new TaskChanged(job.shown()));
        }
    }

    private void worker(@Nullable Worker worker) {
        if (worker == null || FargatePool.isProxy(worker)) {
            return;
        }
        Worker earlier = before.workers().get(worker.id());
        if (earlier == null || earlier.version() != worker.version()) {
            found.add(new WorkerChanged(worker));
        }
    }

    private void service(@Nullable Service service) {
        if (service == null) {
            return;
        }
        Service earlier = before.services().get(service.key());
        List<EventDetail> details = newEvents(earlier, service).stream()
                .<EventDetail>flatMap(event -> Stream.ofNullable(event.detail()))
                .toList();
        if (earlier != null) {
            earlier.deployments().stream()
                    .filter(each -> service.deployment(each.number()) == null)
                    .forEach(each -> gone(service, each, details));
        }
        for (Deployment each : service.deployments().reversed()) {
            if (each.set() == null) {
                deployment(service, earlier, each, details);
            }
        }
        if (earlier != null && service.daemon() && earlier.desiredCount() != service.desiredCount()) {
            found.add(new ServiceAction(
                    service.key(),
                    Action.SERVICE_DESIRED_COUNT_UPDATED,
                    null,
                    List.of(),
                    service.desiredCount(),
                    null));
        }
        for (EventDetail each : details.reversed()) {
            if (each.action() != null) {
                found.add(new ServiceAction(
                        service.key(),
                        each.action(),
                        each.reason(),
                        each.tasks(),
                        each.desiredCount(),
                        each.taskSet()));
            }
        }
    }

    private void deployment(Service service, @Nullable Service earlier, Deployment now, List<EventDetail> details) {
        Deployment was = earlier == null ? null : earlier.deployment(now.number());

        boolean returns = details.stream().anyMatch(each -> now.id().equals(each.rollbackTo()));
        if (earlier != null && returns && now.rollout() != Rollout.IN_PROGRESS) {
            // All of its tasks were still there, so that it was complete at once.
            String prefix = isTripped(service, earlier.primary()) ? BREAKER_PREFIX : DEFAULT_PREFIX;
            String why = prefix + "rolling back to deploymentId " + now.id() + ".";
            found.add(new DeploymentChanged(service.key(), now.again(now.desired(), why, after.nowMillis())));
        }
        if (returns || was == null || !was.stage().equals(now.stage())) {
            found.add(new DeploymentChanged(service.key(), now));
        }
    }

    /** A deployment that failed with no tasks left is removed at once; only its service event records the failure. */
    private void gone(Service service, Deployment last, List<EventDetail> details) {
        for (EventDetail each : details) {
            if (last.id().equals(each.failed())) {
                String reason = (isTripped(service, last) ? BREAKER_PREFIX : DEFAULT_PREFIX) + each.reason();
                found.add(new DeploymentChanged(service.key(), last.failed(reason, after.nowMillis())));
            }
        }
    }

    private boolean isTripped(Service service, Deployment deployment) {
        var revision = new ServiceRevision.Key(service.key(), deployment.number());
        ServiceDeployment row = after.releases().deployments().get(ServiceDeployment.Key.of(revision));
        return row != null && row.trial().tripped();
    }

    /** The service events that were added since {@code earlier}, newest first. */
    private static List<Event> newEvents(@Nullable Service earlier, Service service) {
        if (earlier == null || earlier.events().isEmpty()) {
            return service.events();
        }
        Event latest = earlier.events().getFirst();
        return service.events().stream()
                .takeWhile(event -> !event.id().equals(latest.id()))
                .toList();
    }
}
