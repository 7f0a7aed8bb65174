package io.gantry.worker.serviceconnect;

import com.google.re2j.Pattern;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.ServiceConnectNamespace.Ingress;
import io.gantry.common.traffic.ServiceConnectNamespace.Pool;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.common.traffic.ServiceConnectNamespace.Settings;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.worker.balancer.core.ServiceConnectAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** Expresses the endpoints of a task as the configuration of a balancer. */
public final class ProxyConfigs {
    /** Never run: the control plane says which tasks are ready. */
    private static final TargetGroupConfig.HealthCheck NO_CHECK =
            new TargetGroupConfig.HealthCheck(Protocol.TCP, 0, "", 0, 0, 0, 0, "");

    private ProxyConfigs() {}

    /** The relay from a task's ingress ports to its container ports. */
    public static BalancerConfig ingress(List<Ingress> ports) {
        var listeners = new ArrayList<Listener>();
        var groups = new ArrayList<TargetGroupConfig>();
        for (Ingress ingress : ports) {
            String id = "ingress:" + ingress.port();
            var forward = List.of(new ListenerRule.Weighted(id, 1));
            listeners.add(listener(id, Protocol.TCP, ingress.port(), idle(0), List.of(rule(List.of(), forward))));
            groups.add(group(
                    id,
                    "",
                    AppProtocol.TCP,
                    List.of(target(new Server(id, "127.0.0.1", ingress.containerPort(), true)))));
        }
        return config(listeners, groups);
    }

    static BalancerConfig config(List<Listener> listeners, List<TargetGroupConfig> groups) {
        return new BalancerConfig(
                "service-connect",
                BalancerConfig.Type.APPLICATION,
                "",
                Map.of(
                        "routing.http.preserve_host_header.enabled",
                        "true",
                        "client_keep_alive.seconds",
                        Integer.toString(Integer.MAX_VALUE)),
                listeners,
                groups);
    }

    static Listener listener(Endpoint endpoint, int port) {
        Settings settings = endpoint.settings();
        var rules = new ArrayList<ListenerRule>();
        if (settings.protocol() != AppProtocol.TCP && endpoint.pools().size() > 1) {
            rules.add(rule(List.of(isTest(settings)), weights(endpoint, Pool::test)));
        }
        rules.add(rule(List.of(), weights(endpoint, Pool::production)));
        var attributes = new HashMap<>(idle(settings.idleSeconds()));
        attributes.put(ServiceConnectAttributes.PROTOCOL, settings.protocol().name());
        attributes.put(ServiceConnectAttributes.REQUEST_TIMEOUT, timeout(settings.requestSeconds()));
        return listener(endpoint.alias().toString(), protocol(settings.protocol()), port, attributes, rules);
    }

    private static Listener listener(
            String id, Protocol protocol, int port, Map<String, String> attributes, List<ListenerRule> rules) {
        return new Listener(id, protocol, port, null, List.of(), List.of(), attributes, rules);
    }

    private static Map<String, String> idle(int seconds) {
        return Map.of(ServiceConnectAttributes.IDLE_TIMEOUT, timeout(seconds));
    }

    private static String timeout(int seconds) {
        return Integer.toString(seconds == 0 ? Integer.MAX_VALUE : seconds);
    }

    private static ListenerRule.Condition isTest(Settings settings) {
        String exact = settings.testValue();
        String regex = exact == null ? ".*" : "^(?-i:" + Pattern.quote(exact) + ")$";
        return new ListenerRule.Condition(
                ListenerRule.Field.HEADER, List.of(new ListenerRule.Match(settings.testHeader(), regex, true)));
    }

    private static ListenerRule rule(List<ListenerRule.Condition> conditions, List<ListenerRule.Weighted> groups) {
        return new ListenerRule(
                conditions.isEmpty() ? "default" : "1", conditions, new ListenerRule.Forward(groups, 0), null, null);
    }

    /** The share of a pool without a ready task goes to the other pools that have a share. */
    private static List<ListenerRule.Weighted> weights(Endpoint endpoint, ToIntFunction<Pool> weight) {
        List<Pool> weighted = endpoint.pools().stream()
                .filter(pool -> weight.applyAsInt(pool) > 0)
                .toList();
        List<Pool> ready = weighted.stream()
                .filter(pool -> pool.servers().stream().anyMatch(Server::ready))
                .toList();
        return (ready.isEmpty() ? weighted : ready)
                .stream()
                        .map(pool -> new ListenerRule.Weighted(id(endpoint, pool), weight.applyAsInt(pool)))
                        .toList();
    }

    static String id(Endpoint endpoint, Pool pool) {
        Settings settings = endpoint.settings();
        return String.join(
                "/",
                endpoint.alias().toString(),
                settings.discoveryName(),
                settings.protocol().name(),
                pool.id());
    }

    static TargetGroupConfig group(Endpoint endpoint, Pool pool, List<TargetGroupConfig.Target> targets) {
        Settings settings = endpoint.settings();
        return group(id(endpoint, pool), settings.discoveryName(), settings.protocol(), targets);
    }

    private static TargetGroupConfig group(
            String id, String discoveryName, AppProtocol protocol, List<TargetGroupConfig.Target> targets) {
        return new TargetGroupConfig(
                id,
                protocol(protocol),
                protocol == AppProtocol.HTTP2 || protocol == AppProtocol.GRPC ? "HTTP2" : "HTTP1",
                Map.of(ServiceConnectAttributes.DISCOVERY_NAME, discoveryName),
                NO_CHECK,
                targets);
    }

    static TargetGroupConfig.Target target(Server server) {
        return new TargetGroupConfig.Target(
                server.task(), server.address(), server.port(), !server.published(), !server.ready(), true);
    }

    private static Protocol protocol(AppProtocol protocol) {
        return protocol == AppProtocol.TCP ? Protocol.TCP : Protocol.HTTP;
    }
}
