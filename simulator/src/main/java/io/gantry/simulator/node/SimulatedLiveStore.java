package io.gantry.simulator.node;

import io.gantry.common.model.WorkerId;
import io.gantry.control.live.LiveStore;
import io.gantry.simulator.net.Network;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the live store. A write reaches the nodes that the writer can reach at that moment; the others keep their
 * last values.
 */
final class SimulatedLiveStore {
    private final Network network;
    private final Map<String, View> views = new HashMap<>();

    SimulatedLiveStore(Network network) {
        this.network = network;
    }

    /** The empty view of a node that has just started. */
    LiveStore join(String node) {
        View view = new View(node);
        views.put(node, view);
        return view;
    }

    private List<View> reachable(String from) {
        var all = new ArrayList<View>();
        for (String node : new TreeSet<>(views.keySet())) {
            if (node.equals(from) || (network.passes(from, node) && network.passes(node, from))) {
                all.add(views.get(node));
            }
        }
        return all;
    }

    private final class View implements LiveStore {
        private final String node;
        private final List<Consumer<MetricBatch>> metricListeners = new ArrayList<>();
        private final Map<WorkerId, Heartbeat> heartbeats = new HashMap<>();
        private final Map<WorkerId, MachineHealth> healths = new HashMap<>();

        private View(String node) {
            this.node = node;
        }

        @Override
        public void heartbeats(Map<WorkerId, Heartbeat> seen) {
            reachable(node).forEach(view -> view.heartbeats.putAll(seen));
        }

        @Override
        public Map<WorkerId, Heartbeat> heartbeats(Set<WorkerId> workers) {
            var known = new HashMap<>(heartbeats);
            known.keySet().retainAll(workers);
            return known;
        }

        @Override
        public void remove(WorkerId worker, long session) {
            for (View view : reachable(node)) {
                Heartbeat known = view.heartbeats.get(worker);
                if (known != null && known.session() <= session) {
                    view.heartbeats.remove(worker);
                }
            }
        }

        @Override
        public void health(WorkerId worker, MachineHealth health) {
            reachable(node).forEach(view -> view.healths.put(worker, health));
        }

        @Override
        public @Nullable MachineHealth health(WorkerId worker) {
            return healths.get(worker);
        }

        /** No simulated code publishes notices. */
        @Override
        public boolean publish(Notice notice) {
            return false;
        }

        @Override
        public void subscribe(Consumer<Notice> listener) {}

        @Override
        public void publish(Taken taken) {}

        @Override
        public void subscribeTaken(Consumer<Taken> listener) {}

        @Override
        public void publish(MetricBatch batch) {
            reachable(node).forEach(view -> view.metricListeners.forEach(listener -> listener.accept(batch)));
        }

        @Override
        public void subscribeMetrics(Consumer<MetricBatch> listener) {
            metricListeners.add(listener);
        }

        @Override
        public int nodes() {
            return reachable(node).size();
        }

        @Override
        public void close() {
            views.remove(node, this);
        }
    }
}
