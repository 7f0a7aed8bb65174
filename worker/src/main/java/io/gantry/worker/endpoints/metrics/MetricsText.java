package io.gantry.worker.endpoints.metrics;

import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.runtime.ContainerUsage;
import io.gantry.worker.runtime.LogLosses;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Renders a worker's metrics in the text format of Prometheus. Pure. */
public final class MetricsText {
    private record Family(String name, String help, Function<ContainerUsage, Number> value) {}

    private static final List<Family> FAMILIES = List.of(
            new Family("cpu_seconds_total", "CPU time.", usage -> usage.cpuNanos() / 1e9),
            new Family("memory_bytes", "Memory in use.", ContainerUsage::memoryBytes),
            new Family(
                    "network_received_bytes_total",
                    "Bytes that its network namespace received.",
                    ContainerUsage::receivedBytes),
            new Family("network_sent_bytes_total", "Bytes that its network namespace sent.", ContainerUsage::sentBytes),
            new Family("storage_read_bytes_total", "Bytes read from block devices.", ContainerUsage::readBytes),
            new Family("storage_written_bytes_total", "Bytes written to block devices.", ContainerUsage::writtenBytes));

    private MetricsText() {}

    public static String ofWorker(LogLosses logLosses) {
        String gaps = "gantry_worker_log_gaps_total";
        String events = "gantry_worker_log_events_dropped_total";
        return header(gaps, "Stretches of output that were deleted before the awslogs or FireLens driver read them.")
                + (gaps + ' ' + logLosses.gaps().sum() + '\n')
                + header(events, "Log events that the awslogs driver dropped.")
                + (events + ' ' + logLosses.events().sum() + '\n');
    }

    /** The worker's own metrics, and six series for each running container. */
    public static String of(LogLosses logLosses, AgentState state, Map<ContainerKey, ContainerUsage> usage) {
        var byLabels = new TreeMap<String, ContainerUsage>();
        usage.forEach((key, reading) -> {
            LocalTask task = state.tasks().get(key.taskArn());
            if (task != null) {
                byLabels.put(labels(task, key), reading);
            }
        });
        var text = new StringBuilder(ofWorker(logLosses));
        for (Family family : FAMILIES) {
            String name = "gantry_container_" + family.name();
            text.append(header(name, family.help()));
            byLabels.forEach((labels, reading) -> text.append(name)
                    .append(labels)
                    .append(family.value().apply(reading))
                    .append('\n'));
        }
        return text.toString();
    }

    private static String header(String name, String help) {
        return "# HELP %s %s\n# TYPE %s %s\n"
                .formatted(name, help, name, name.endsWith("_total") ? "counter" : "gauge");
    }

    /** A task's ARN is {@code arn:aws:ecs:REGION:ACCOUNT:task/CLUSTER/ID}. */
    private static String labels(LocalTask task, ContainerKey key) {
        String[] arn = Arrays.copyOf(task.arn().split("[:/]", -1), 7);
        return "{account=%s,region=%s,cluster=%s,service=%s,family=%s,task=%s,container=%s} "
                .formatted(
                        quoted(arn[4]),
                        quoted(arn[3]),
                        quoted(arn[6]),
                        quoted(task.spec().serviceName()),
                        quoted(task.spec().family()),
                        quoted(key.taskId()),
                        quoted(key.containerName()));
    }

    private static String quoted(@Nullable String value) {
        return value == null
                ? "\"\""
                : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
