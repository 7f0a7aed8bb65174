package io.gantry.control.admin;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.services.ecs.api.definition.FargateRules;
import io.gantry.control.services.ecs.core.advice.Packing;
import io.gantry.control.services.ecs.core.advice.Sizing;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.metric.TaskMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Recommends task sizes for a {@code cluster}'s services that have {@code minMinutes} of data. */
public record Advise(Replica replica, NodeMetrics metrics, Clock clock) implements OperatorCall {
    private static final Duration MAX_HISTORY = Duration.ofDays(7);
    private static final int PERIOD_SECONDS = 60;

    /** The reservation is that of a task of the newest deployment. */
    record ServiceAdvice(String name, int tasks, Resources reserved, Sizing sizing) {}

    /** The numbers needed are null if a task fits on no worker. */
    record Advice(
            List<ServiceAdvice> services,
            int workers,
            @Nullable Integer neededNow,
            @Nullable Integer neededAfter) {}

    @Override
    public JsonNode answer(JsonNode request) {
        Subjects subjects = Subjects.of(replica, request);
        ClusterState state = subjects.state();
        int minMinutes = request.path("minMinutes").asInt(1);
        var services = new ArrayList<ServiceAdvice>();
        var sizes = new HashMap<TaskId, Resources>();
        for (Service service :
                state.servicesOf(subjects.cluster()).filter(Service::active).toList()) {
            List<Task> tasks = state.aliveOf(service.key()).toList();
            Task newest = tasks.stream()
                    .filter(task -> task.deployment() == service.primary().number())
                    .findFirst()
                    .orElse(null);
            if (newest != null) {
                Sizing sizing = sizing(state, service, newest, minMinutes);
                services.add(new ServiceAdvice(
                        service.key().name(), tasks.size(), newest.footprint().resources(), sizing));
                Resources recommended = sizing.recommended();
                if (recommended != null) {
                    tasks.forEach(task -> sizes.put(task.id(), recommended));
                }
            }
        }
        List<Worker> workers = state.workersOf(subjects.cluster())
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .toList();
        return JsonMapper.shared()
                .valueToTree(new Advice(
                        services, workers.size(), needed(state, workers, Map.of()), needed(state, workers, sizes)));
    }

    /** Percentages are of the size at that time, so only the newest deployment's data counts. */
    private Sizing sizing(ClusterState state, Service service, Task task, int minMinutes) {
        Instant now = clock.now();
        Instant start = Instant.ofEpochMilli(Math.max(
                service.primary().createdAtMillis(), now.minus(MAX_HISTORY).toEpochMilli()));
        AccountRegion region = Check.present(state.realm(), "realm").home();
        Resources whole =
                TaskMetrics.measuredAgainst(task, Check.present(state.workers().get(task.worker()), "worker"));
        var results = metrics.query(
                        region,
                        List.of(
                                TaskMetrics.query(service.key(), "CPUUtilization", "Average", PERIOD_SECONDS),
                                TaskMetrics.query(service.key(), "MemoryUtilization", "Maximum", PERIOD_SECONDS)),
                        start,
                        now.plusSeconds(1))
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
        return Sizing.of(
                results.getFirst().values().stream()
                        .map(percent -> percent * whole.cpuUnits() / 100)
                        .toList(),
                results.getLast().values().stream()
                        .map(percent -> percent * whole.memoryMib() / 100)
                        .toList(),
                minMinutes,
                task.launchType().equals("FARGATE") ? FargateRules.sizes() : List.of());
    }

    /** For all tasks on these workers, including the Fargate tasks of other clusters. */
    private static @Nullable Integer needed(ClusterState state, List<Worker> workers, Map<TaskId, Resources> sizes) {
        var tasks = new HashMap<Resources, Integer>();
        for (Worker worker : workers) {
            FargatePool.statesOf(state.state(), worker.id()).stream()
                    .flatMap(each -> each.aliveOn(worker.id()))
                    .forEach(task -> tasks.merge(
                            sizes.getOrDefault(task.id(), task.footprint().resources()), 1, Integer::sum));
        }
        OptionalInt needed =
                Packing.workersFor(tasks, workers.stream().map(Worker::total).toList());
        return needed.isPresent() ? needed.getAsInt() : null;
    }
}
