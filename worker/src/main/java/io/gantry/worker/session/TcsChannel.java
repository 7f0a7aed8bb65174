package io.gantry.worker.session;

import io.gantry.common.acs.MalformedMessageException;
import io.gantry.common.acs.TcsCodec;
import io.gantry.common.acs.TcsFrame;
import io.gantry.common.acs.TcsMessage;
import io.gantry.common.acs.TcsMessage.HealthMetadata;
import io.gantry.common.acs.TcsMessage.InstanceStatus;
import io.gantry.common.acs.TcsMessage.MetricsMetadata;
import io.gantry.common.acs.TcsMessage.TaskMetric;
import io.gantry.common.traffic.TrafficCounts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TCS connection, over which the worker sends metrics and health. */
final class TcsChannel implements Link.Handler {
    private static final Logger log = LoggerFactory.getLogger(TcsChannel.class);
    private static final long INTERVAL_MILLIS = TrafficCounts.INTERVAL_MILLIS;

    /** Every so many reports include health. */
    private static final int HEALTH_EVERY = 4;

    /** Every so many reports include network and storage, which take most of the bytes. */
    private static final int DETAILS_EVERY = 12;

    private static final int METRICS_PER_FRAME = 50;
    private static final int TASKS_PER_FRAME = 10;

    /** So long a change of health waits for others. */
    private static final Duration HEALTH_BATCH = Duration.ofMillis(200);

    private final SessionParts parts;
    private final Supplier<String> ids;
    private final Link link;
    private final RuntimeStatus status;
    private final Set<String> tasksWithHealthChange = new TreeSet<>();
    private int connection;
    private Consumer<TcsMessage.GantryProbePlanMessage> plans = _ -> {};
    private TcsMessage.@Nullable GantryDiskMessage disk;

    TcsChannel(SessionParts parts, Backoff backoff, Supplier<String> ids) {
        this.parts = parts;
        this.ids = ids;
        link = new Link("tcs", parts, backoff, this);
        status = new RuntimeStatus(parts.clock(), parts.timers(), this::publishRuntime);
    }

    RuntimeStatus status() {
        return status;
    }

    void diskMeasured(TcsMessage.GantryDiskMessage latest) {
        disk = latest;
    }

    void sendPlansTo(Consumer<TcsMessage.GantryProbePlanMessage> receiver) {
        plans = receiver;
    }

    Link link() {
        return link;
    }

    @Override
    public String endpointMember() {
        return "telemetryEndpoint";
    }

    @Override
    public Map<String, String> parameters() {
        Map<String, String> parameters = new TreeMap<>();
        parameters.put("agentHash", "gantry");
        parameters.put("agentVersion", parts.settings().agentVersion());
        parameters.put("cluster", parts.settings().cluster());
        parameters.put("containerInstance", instance());
        parameters.put("dockerVersion", parts.settings().engineVersion());
        return parameters;
    }

    private String instance() {
        return String.valueOf(parts.tasks().containerInstanceArn());
    }

    private double seconds() {
        return parts.clock().nowMillis() / 1000.0;
    }

    @Override
    public void opened() {
        int mine = ++connection;
        publishRegularly(mine, 0);
    }

    @Override
    public void closed() {
        connection++;
    }

    @Override
    public boolean received(String frame) {
        try {
            TcsMessage message = TcsCodec.decode(frame);
            if (message instanceof TcsMessage.GantryProbePlanMessage plan) {
                plans.accept(plan);
                return true;
            }
            return message instanceof TcsMessage.HeartbeatMessage
                    || message instanceof TcsMessage.AckPublishMetric
                    || message instanceof TcsMessage.AckPublishHealth
                    || message instanceof TcsMessage.AckPublishInstanceStatus;
        } catch (MalformedMessageException malformed) {
            log.atWarn().addKeyValue("error", malformed.getMessage()).log("bad frame ignored");
            return false;
        }
    }

    private void publishRegularly(int mine, long round) {
        if (mine != connection) {
            return;
        }
        parts.tasks().sample(sample -> {
            if (mine == connection) {
                publish(sample, round);
            }
        });
        status.refresh(round % HEALTH_EVERY == 0);
        parts.timers().after(untilNextReport(), () -> publishRegularly(mine, round + 1));
    }

    /** Workers report at different moments, all shortly before the nodes close an interval. */
    private Duration untilNextReport() {
        long offset = INTERVAL_MILLIS / 2 + Math.floorMod(instance().hashCode(), INTERVAL_MILLIS / 3);
        long wait = Math.floorMod(offset - parts.clock().nowMillis(), INTERVAL_MILLIS);
        return Duration.ofMillis(wait < INTERVAL_MILLIS / 5 ? wait + INTERVAL_MILLIS : wait);
    }

    private void publish(WorkerTasks.Sample sample, long round) {
        // The first reading of a container has no rates.
        List<TaskMetric> metrics = round % DETAILS_EVERY == 1
                ? sample.metrics()
                : sample.metrics().stream().map(TaskMetric::withoutDetails).toList();
        int from = 0;
        do {
            int to = Math.min(metrics.size(), from + METRICS_PER_FRAME);
            send(new TcsMessage.PublishMetricsRequest(
                    new MetricsMetadata(
                            parts.settings().cluster(), instance(), ids.get(), metrics.isEmpty(), to == metrics.size()),
                    null,
                    metrics.subList(from, to),
                    seconds()));
            from = to;
        } while (from < metrics.size());
        if (round % HEALTH_EVERY == 0) {
            publishHealth(sample.health());
            if (disk != null) {
                send(disk);
            }
        }
    }

    /** What an unhealthy task costs its users should not wait for the next regular reading. */
    void healthChanged(String taskArn) {
        if (tasksWithHealthChange.isEmpty()) {
            parts.timers().after(HEALTH_BATCH, this::publishHealthChanges);
        }
        tasksWithHealthChange.add(taskArn);
    }

    private void publishHealthChanges() {
        publishHealth(parts.tasks().health(new TreeSet<>(tasksWithHealthChange)));
        tasksWithHealthChange.clear();
    }

    private void publishHealth(List<TcsMessage.TaskHealth> health) {
        for (int from = 0; from < health.size(); from += TASKS_PER_FRAME) {
            int to = Math.min(health.size(), from + TASKS_PER_FRAME);
            send(new TcsMessage.PublishHealthRequest(
                    new HealthMetadata(parts.settings().cluster(), instance(), ids.get(), to == health.size()),
                    health.subList(from, to),
                    seconds()));
        }
    }

    private void publishRuntime(InstanceStatus runtime) {
        send(new TcsMessage.PublishInstanceStatusRequest(
                new TcsMessage.InstanceStatusMetadata(parts.settings().cluster(), instance(), ids.get()),
                List.of(runtime),
                seconds()));
    }

    void send(TcsMessage message) {
        URI uri = link.uri();
        if (uri == null) {
            return;
        }
        String json = TcsCodec.encode(message);
        Map<String, String> headers = parts.signer()
                .sign(
                        "GET",
                        uri,
                        Map.of(),
                        json.getBytes(StandardCharsets.UTF_8),
                        parts.clock().now());
        link.send(TcsFrame.of(headers, json).text());
    }
}
