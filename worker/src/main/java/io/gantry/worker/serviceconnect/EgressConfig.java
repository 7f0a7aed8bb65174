package io.gantry.worker.serviceconnect;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.ServiceConnectNamespace.Pool;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The configuration of the proxy through which a task calls endpoints. Each version is derived from the last. */
public record EgressConfig(
        List<Endpoint> endpoints,
        ListenerPorts ports,
        KeyedList<Listener> listeners,
        KeyedList<TargetGroupConfig> groups) {
    public static final EgressConfig NONE =
            new EgressConfig(List.of(), ListenerPorts.NONE, KeyedList.empty(), KeyedList.empty());

    public BalancerConfig balancer() {
        return ProxyConfigs.config(listeners, groups);
    }

    /** Renders only the endpoints and servers that have changed. */
    public EgressConfig next(List<Endpoint> wanted) {
        KeyedList.Difference<Endpoint> change = KeyedList.difference(endpoints, wanted);
        ListenerPorts nextPorts = keys(change.removed()).equals(keys(change.added())) ? ports : ports.next(wanted);
        KeyedList<Listener> nextListeners = listeners;
        KeyedList<TargetGroupConfig> nextGroups = groups;
        Map<String, List<Server>> oldServers = new HashMap<>();
        for (Endpoint old : change.removed()) {
            nextListeners = nextListeners.without(Integer.toString(ports.of(old)));
            for (Pool pool : old.pools()) {
                String id = ProxyConfigs.id(old, pool);
                oldServers.put(id, pool.servers());
                nextGroups = nextGroups.without(id);
            }
        }
        for (Endpoint endpoint : change.added()) {
            int port = nextPorts.of(endpoint);
            nextListeners = nextListeners.with(Integer.toString(port), ProxyConfigs.listener(endpoint, port));
            for (Pool pool : endpoint.pools()) {
                String id = ProxyConfigs.id(endpoint, pool);
                List<Target> targets = targets(id, oldServers.getOrDefault(id, List.of()), pool.servers());
                nextGroups = nextGroups.with(id, ProxyConfigs.group(endpoint, pool, targets));
            }
        }
        return new EgressConfig(wanted, nextPorts, nextListeners, nextGroups);
    }

    private static Set<ListenerPorts.Key> keys(List<Endpoint> endpoints) {
        return endpoints.stream().map(ListenerPorts.Key::of).collect(Collectors.toSet());
    }

    private List<Target> targets(String group, List<Server> before, List<Server> after) {
        TargetGroupConfig old = groups.find(group);
        KeyedList<Target> targets =
                old != null && old.targets() instanceof KeyedList<Target> keyed ? keyed : KeyedList.empty();
        KeyedList.Difference<Server> change = KeyedList.difference(before, after);
        for (Server server : change.removed()) {
            targets = targets.without(server.task());
        }
        for (Server server : change.added()) {
            targets = targets.with(server.task(), ProxyConfigs.target(server));
        }
        return targets;
    }
}
