package io.gantry.simulator.check;

import io.gantry.common.check.Check;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.Tag;

/** The documented cases in which a task is fenced. Simulated tasks have no volumes. */
final class FencingTable {
    private FencingTable() {}

    static boolean lists(ClusterState state, Task task) {
        ServiceKey key = task.service();
        if (key == null) {
            return task.loss() != null;
        }
        Service service = state.services().get(key);
        ManagedDaemon daemon = state.managed().daemons().get(key);
        var tags = new HashMap<String, String>();
        Cluster cluster = Check.present(state.clusters().get(task.cluster()), task.cluster());
        Stream.of(
                        cluster.spec().tags(),
                        daemon == null ? List.<Tag>of() : daemon.tags(),
                        service == null ? List.<Tag>of() : service.tags())
                .flatMap(List::stream)
                .forEach(tag -> tags.put(tag.key(), tag.value()));
        if (tags.containsKey("gantry:fencing")) {
            return "on".equals(tags.get("gantry:fencing"));
        }
        return !state.policy().selectiveFencing()
                || tags.getOrDefault("gantry:lost-after", "").matches("[0-9]+[smh]")
                || (service != null && allowsOneCopy(service));
    }

    private static boolean allowsOneCopy(Service service) {
        var configuration = service.spec().deploymentConfiguration();
        Integer percent = configuration == null ? null : configuration.maximumPercent();
        return !service.daemon() && service.desiredCount() < 2 && Objects.requireNonNullElse(percent, 200) < 200;
    }
}
