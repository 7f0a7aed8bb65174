package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.ImagePull.Status;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.control.live.LiveStore;
import io.gantry.control.live.LiveStore.Notice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Shares the workers' reports of urgent pulls between the nodes, so that any leader has them. A node repeats those of
 * its workers, and the reports of a node that has gone silent expire. Thread-safe.
 */
final class PrefetchReports {
    /** Takes the place of a worker's id in a notice. */
    private static final String ADDRESS = "prefetch-reports";

    /** Outlasts one lost repetition. */
    private static final Duration MAX_AGE = Duration.ofSeconds(12);

    private record Batch(String node, Map<String, List<Status>> byWorker) {}

    private record Received(Batch batch, long atNanos) {}

    private final LiveStore live;
    private final Clock clock;
    private final String node;
    private final Executor blocking;
    private final Map<String, List<Status>> own = new ConcurrentHashMap<>();
    private final Map<String, Received> others = new ConcurrentHashMap<>();

    /** Changes that are not published yet; a publisher runs while there are any. */
    private final AtomicInteger unpublished = new AtomicInteger();

    PrefetchReports(LiveStore live, Clock clock, String node, Executor blocking) {
        this.live = live;
        this.clock = clock;
        this.node = node;
        this.blocking = blocking;
    }

    void start() {
        live.subscribe(notice -> {
            if (notice.worker().equals(ADDRESS)) {
                Batch batch = JsonMapper.shared().readValue(notice.frame(), Batch.class);
                if (!batch.node().equals(node)) {
                    others.put(batch.node(), new Received(batch, clock.nanoTime()));
                }
            }
        });
    }

    /** Replaces the reports of a worker of this node. */
    void reported(WorkerId worker, List<Status> pulls) {
        List<Status> kept =
                pulls.stream().limit(AcsMessage.GantryPrefetchMessage.MAX_PULLS).toList();
        List<Status> before = kept.isEmpty() ? own.remove(worker.toString()) : own.put(worker.toString(), kept);
        if (!kept.equals(Objects.requireNonNullElse(before, List.of()))) {
            publish();
        }
    }

    void repeat() {
        if (!own.isEmpty()) {
            publish();
        }
    }

    private void publish() {
        if (unpublished.getAndIncrement() == 0) {
            blocking.execute(() -> {
                for (int seen = unpublished.get(); seen > 0; seen = unpublished.addAndGet(-seen)) {
                    var _ = live.publish(
                            new Notice(ADDRESS, JsonMapper.shared().writeValueAsString(new Batch(node, own))));
                }
            });
        }
    }

    @Nullable Status find(WorkerId worker, String arn) {
        Stream<Map<String, List<Status>>> fresh = others.values().stream()
                .filter(each -> clock.nanoTime() - each.atNanos() < MAX_AGE.toNanos())
                .map(each -> each.batch().byWorker());
        return Stream.concat(Stream.of(own), fresh)
                .flatMap(byWorker -> byWorker.getOrDefault(worker.toString(), List.of()).stream())
                .filter(status -> status.arn().equals(arn))
                .findFirst()
                .orElse(null);
    }
}
