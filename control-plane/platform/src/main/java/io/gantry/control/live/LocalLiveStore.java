package io.gantry.control.live;

import io.gantry.common.model.WorkerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@link LiveStore} without other nodes, for tests and {@code gantry check}. */
public final class LocalLiveStore implements LiveStore {
    private final Map<WorkerId, Heartbeat> heartbeats = new ConcurrentHashMap<>();
    private final Map<WorkerId, MachineHealth> healths = new ConcurrentHashMap<>();
    private final List<Consumer<Notice>> subscribers = new CopyOnWriteArrayList<>();
    private final List<Consumer<Taken>> takers = new CopyOnWriteArrayList<>();
    private final List<Consumer<MetricBatch>> metricListeners = new CopyOnWriteArrayList<>();
    private volatile boolean joined = true;

    private volatile int nodes = 1;

    /** How many nodes the store claims to have. */
    public void setNodes(int count) {
        nodes = count;
    }

    /** Whether the store is there. */
    public void setJoined(boolean now) {
        joined = now;
    }

    @Override
    public void heartbeats(Map<WorkerId, Heartbeat> seen) {
        heartbeats.putAll(seen);
    }

    @Override
    public Map<WorkerId, Heartbeat> heartbeats(Set<WorkerId> workers) {
        var known = new HashMap<WorkerId, Heartbeat>();
        if (joined) {
            known.putAll(heartbeats);
            known.keySet().retainAll(workers);
        }
        return known;
    }

    @Override
    public void remove(WorkerId worker, long session) {
        heartbeats.computeIfPresent(worker, (id, known) -> known.session() <= session ? null : known);
    }

    @Override
    public void health(WorkerId worker, MachineHealth health) {
        healths.put(worker, health);
    }

    @Override
    public @Nullable MachineHealth health(WorkerId worker) {
        return joined ? healths.get(worker) : null;
    }

    @Override
    public boolean publish(Notice notice) {
        if (joined) {
            subscribers.forEach(subscriber -> subscriber.accept(notice));
        }
        return joined;
    }

    @Override
    public void subscribe(Consumer<Notice> listener) {
        subscribers.add(listener);
    }

    @Override
    public void publish(Taken taken) {
        if (joined) {
            takers.forEach(taker -> taker.accept(taken));
        }
    }

    @Override
    public void subscribeTaken(Consumer<Taken> listener) {
        takers.add(listener);
    }

    @Override
    public void publish(MetricBatch batch) {
        if (joined) {
            metricListeners.forEach(listener -> listener.accept(batch));
        }
    }

    @Override
    public void subscribeMetrics(Consumer<MetricBatch> listener) {
        metricListeners.add(listener);
    }

    @Override
    public int nodes() {
        return joined ? nodes : 0;
    }

    @Override
    public void close() {
        heartbeats.clear();
        healths.clear();
    }
}
