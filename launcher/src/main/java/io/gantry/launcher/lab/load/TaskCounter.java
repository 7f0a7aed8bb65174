package io.gantry.launcher.lab.load;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.ClusterReader;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.result.ExperimentResult.TaskCount;
import io.gantry.launcher.text.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Task;

/** Counts the running tasks of services, without killed ones that ECS still reports as running. */
public record TaskCounter(Environment environment, List<String> services) {
    private static final long INTERVAL_MILLIS = 500;

    public Map<String, TaskCount> count() {
        ClusterReader reader = environment.remote().reader();
        // Read first: a task that stops between the two calls must not count as running.
        List<Task> killed = reader.describedTasks(environment.cluster(), List.copyOf(environment.killedTasks()));
        var counts = new TreeMap<String, TaskCount>();
        for (String name : services) {
            Service service = reader.service(environment.cluster(), name);
            if (service == null || !"ACTIVE".equals(service.status())) {
                throw new Failure("There is no service %s in cluster %s.".formatted(name, environment.cluster()));
            }
            long dead = killed.stream()
                    .filter(task -> "RUNNING".equals(task.lastStatus())
                            && ("service:" + service.serviceName()).equals(task.group()))
                    .count();
            counts.put(
                    service.serviceName(),
                    new TaskCount((int) Math.max(0, service.runningCount() - dead), service.desiredCount()));
        }
        return counts;
    }

    /** Samples for so many seconds. A sample is missing where the control plane did not answer. */
    public TaskSeries sample(Stopwatch clock, int seconds) {
        var samples = new TreeMap<Double, Map<String, TaskCount>>();
        while (clock.seconds() < seconds) {
            double at = clock.seconds();
            try {
                samples.put(at, count());
            } catch (Failure | ApiClient.RefusedException _) {
                // The series has a gap here.
            }
            clock.sleepUntil(Duration.ofMillis((long) (at * 1_000) + INTERVAL_MILLIS));
        }
        return new TaskSeries(samples);
    }
}
