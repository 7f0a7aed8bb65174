package io.gantry.bench;

import io.gantry.common.acs.TcsCodec;
import io.gantry.common.acs.TcsMessage.*;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry.Reporter;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.metric.TaskMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** The metrics frames of in-process agents, as workers send them. */
final class Reports {
    private static final int TASKS_PER_FRAME = 50;
    private static final int DETAILS_EVERY = 12;
    private static final long INTERVAL_MILLIS = 5_000;

    private record Agent(Reporter reporter, List<String> brief, List<String> detailed) {}

    private final List<Agent> agents = new ArrayList<>();

    /** Encodes the frames of every so many workers, from the given one on. */
    Reports(ClusterState state, int from, int step) {
        List<WorkerId> workers =
                state.workers().values().map(worker -> worker.id()).toList();
        var random = new Random(from);
        for (int i = from; i < workers.size(); i += step) {
            List<TaskMetric> tasks = state.aliveOn(workers.get(i))
                    .map(task -> metric(task, random))
                    .toList();
            agents.add(new Agent(
                    new Reporter(PlacementMember.REALM.home(), workers.get(i)),
                    frames(tasks.stream().map(TaskMetric::withoutDetails).toList()),
                    frames(tasks)));
        }
    }

    private static TaskMetric metric(Task task, Random random) {
        double cpu = random.nextDouble(6);
        double memory = random.nextInt(128);
        long bytes = random.nextInt(1 << 30);
        var rate = new StatsSet(cpu, cpu, 1, cpu);
        var counter = new CounterStatsSet(bytes, bytes, 1, bytes, 0, 0, 0);
        var container = new ContainerMetric(
                null,
                "main",
                rate,
                new StatsSet(memory, memory, 1, memory),
                new NetworkStatsSet(rate, counter, null, null, null, rate, counter, null, null, null),
                new StorageStatsSet(counter, counter),
                null);
        return new TaskMetric(
                "arn:aws:ecs:us-east-1:000000000000:task/default/" + task.id(),
                null,
                "app",
                "1",
                List.of(container),
                null);
    }

    private static List<String> frames(List<TaskMetric> tasks) {
        var frames = new ArrayList<String>();
        int from = 0;
        do {
            int to = Math.min(tasks.size(), from + TASKS_PER_FRAME);
            frames.add(TcsCodec.encode(new PublishMetricsRequest(
                    new MetricsMetadata("default", null, null, tasks.isEmpty(), to == tasks.size()),
                    null,
                    tasks.subList(from, to),
                    0)));
            from = to;
        } while (from < tasks.size());
        return frames;
    }

    /**
     * Decodes and records a report of each agent in each of the next intervals.
     *
     * @return the CPU time of this process for each second of these intervals
     */
    double cores(Telemetry telemetry, int intervals) throws InterruptedException {
        Duration before = cpuTime();
        for (int sent = 0; sent < intervals; sent++) {
            Thread.sleep(INTERVAL_MILLIS - System.currentTimeMillis() % INTERVAL_MILLIS);
            long interval = System.currentTimeMillis() / INTERVAL_MILLIS;
            for (int i = 0; i < agents.size(); i++) {
                Agent agent = agents.get(i);
                for (String frame : (interval + i) % DETAILS_EVERY == 0 ? agent.detailed() : agent.brief()) {
                    var _ = telemetry.answer(agent.reporter(), Objects.requireNonNull(TcsCodec.decode(frame)));
                }
            }
        }
        return cpuTime().minus(before).toMillis() / (double) (intervals * INTERVAL_MILLIS);
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    /** Of how many of the first service's tasks the store has samples in an average interval. */
    static double sampledTasks(NodeMetrics metrics) {
        ServiceKey service = Fleet.job(0);
        Instant now = Instant.now();
        var query = TaskMetrics.query(service, "CPUUtilization", "SampleCount", (int) (INTERVAL_MILLIS / 1000));
        return Math.rint(DETAILS_EVERY
                * metrics
                        .query(PlacementMember.REALM.home(), List.of(query), now.minusSeconds(60), now)
                        .join()
                        .getFirst()
                        .values()
                        .stream()
                        .mapToDouble(Double::doubleValue)
                        .average()
                        .orElse(0));
    }
}
