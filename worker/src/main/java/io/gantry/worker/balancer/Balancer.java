package io.gantry.worker.balancer;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.ListenerRule.Forward;
import io.gantry.common.traffic.ListenerRule.Weighted;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetReport;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.worker.balancer.core.TrafficCounter;
import io.gantry.worker.balancer.core.WeightedChoice;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** What the listeners of a balancer share on one event loop: networks, target groups and the idle timer. */
final class Balancer {
    /** Client connections and UDP flows of one balancer; further ones are closed at once. */
    private static final int MAX_CLIENTS = 50_000;

    private static final long IDLE_CHECK_MILLIS = 250;
    private static final long ORIGIN_NANOS = System.nanoTime();

    /** A connection, request or flow that has an idle timeout. */
    interface Timed {
        void checkTimeout(long nowMillis);
    }

    final EventLoops loops;
    final BalancerServer.Environment environment;
    final ContextInternal context;
    final Network host;
    final Network vpc;

    final PooledConnections pooled = new PooledConnections();
    final QueuedUploads uploads = new QueuedUploads();
    final Reachability reachability = new Reachability(this);

    @Nullable AccessLog accessLog;

    private final Set<Timed> timed = new HashSet<>();
    private Map<String, TrafficCounter> traffic = new HashMap<>();
    private final Map<String, TargetGroup> groups = new LinkedHashMap<>();
    private boolean ticking;
    private List<TargetGroupConfig> applied = List.of();
    private KeyedList<TargetReport> reported = KeyedList.empty();

    private @Nullable Network handover;

    Balancer(EventLoops loops, BalancerServer.Environment environment, ContextInternal context) {
        this.loops = loops;
        this.environment = environment;
        host = new Network(context);
        this.context = context;
        vpc = onSameThread(environment.vpc(), context);
    }

    boolean isFirst() {
        return equals(loops.first());
    }

    /** Starts to check the timeout of a client's connection or flow. */
    void track(Timed client) {
        if (timed.add(client)) {
            loops.clients.incrementAndGet();
        }
        if (!ticking) {
            ticking = true;
            host.call(vertx -> vertx.setPeriodic(IDLE_CHECK_MILLIS, this::tick));
        }
    }

    void untrack(Timed client) {
        if (timed.remove(client)) {
            loops.clients.decrementAndGet();
        }
    }

    /** A loop without connections has no timer. */
    private void tick(long timer) {
        long now = nowMillis();
        List.copyOf(timed).forEach(each -> each.checkTimeout(now));
        pooled.closeIdleAt(now + IDLE_CHECK_MILLIS);
        uploads.enforceLimit();
        if (timed.isEmpty() && pooled.isEmpty()) {
            ticking = false;
            environment.host().cancelTimer(timer);
        }
    }

    /** A socket keeps the namespace that it was made in, so all sides can share one thread. */
    private static Network onSameThread(Vertx vertx, ContextInternal context) {
        return new Network(((VertxInternal) vertx)
                .contextBuilder()
                .withEventLoop(context.nettyEventLoop())
                .build());
    }

    /** Where listeners get the connections of shared ports. */
    Network handover(SharedPortServer server) {
        if (handover == null) {
            handover = onSameThread(server.vertx(), context);
        }
        return handover;
    }

    /** Monotonic and positive. */
    static long nowMillis() {
        return 1 + (System.nanoTime() - ORIGIN_NANOS) / 1_000_000;
    }

    long after(long delayMillis, Handler<Long> action) {
        return host.call(vertx -> vertx.setTimer(Math.max(1, delayMillis), action));
    }

    /** The VPC's router has already applied the security groups to clients in the VPC. */
    boolean admits(Network front, String protocol, String clientAddress, int listenerPort) {
        return loops.clients.get() < MAX_CLIENTS
                && (front.equals(vpc) || environment.ingress().allows(protocol, clientAddress, listenerPort));
    }

    void update(List<TargetGroupConfig> wanted) {
        KeyedList.Difference<TargetGroupConfig> change = KeyedList.difference(applied, wanted);
        applied = wanted;
        var leaving = new HashSet<String>();
        change.removed().forEach(config -> leaving.add(config.arn()));
        for (TargetGroupConfig config : change.added()) {
            leaving.remove(config.arn());
            groups.computeIfAbsent(config.arn(), _ -> new TargetGroup(this, config))
                    .update(config);
        }
        leaving.forEach(arn -> Objects.requireNonNull(groups.remove(arn)).close());
    }

    @Nullable TargetGroup group(String arn) {
        return groups.get(arn);
    }

    Collection<TargetGroup> groups() {
        return groups.values();
    }

    /** Picks the group that the token names if the action still has it, or else one by weight. */
    @Nullable TargetGroup group(Forward forward, @Nullable String stickyToken) {
        if (stickyToken != null) {
            for (Weighted each : forward.groups()) {
                TargetGroup group = groups.get(each.targetGroupArn());
                if (group != null && group.token.equals(stickyToken)) {
                    return group;
                }
            }
        }
        Weighted chosen = forward.groups().size() == 1
                ? forward.groups().getFirst()
                : WeightedChoice.pick(forward.groups(), Weighted::weight, ThreadLocalRandom.current());
        return chosen == null ? null : groups.get(chosen.targetGroupArn());
    }

    /** The current counter of a target group's ARN or discovery name. */
    TrafficCounter traffic(String name) {
        return traffic.computeIfAbsent(name, _ -> new TrafficCounter());
    }

    /** The current counter of what belongs to no target group. */
    TrafficCounter traffic() {
        return traffic("");
    }

    /** The counters since the last call, by their names. */
    Map<String, TrafficCounter> takeTraffic() {
        traffic().add(Counter.ACTIVE_CONNECTIONS, timed.size());
        for (TargetGroup group : groups.values()) {
            int active = group.inFlight();
            if (active > 0 || group.endpoint == null) {
                group.traffic().add(Counter.ACTIVE_CONNECTIONS, active);
            }
        }
        Map<String, TrafficCounter> taken = traffic;
        traffic = new HashMap<>();
        return taken;
    }

    /** Sets the report with this key, or removes it; only on the first loop. */
    void report(String key, @Nullable TargetReport report) {
        if (!Objects.equals(reported.find(key), report)) {
            reported = reported.with(key, report);
            environment.reports().accept(reported);
        }
    }

    Future<?> close() {
        List.copyOf(timed).forEach(this::untrack);
        groups.values().forEach(TargetGroup::close);
        return Future.join(host.close(), vpc.close(), handover == null ? Future.succeededFuture() : handover.close());
    }
}
