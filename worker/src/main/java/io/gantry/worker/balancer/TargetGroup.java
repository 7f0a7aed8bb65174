package io.gantry.worker.balancer;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.gantry.worker.balancer.core.Attributes;
import io.gantry.worker.balancer.core.CheckResult;
import io.gantry.worker.balancer.core.EligibleTargets;
import io.gantry.worker.balancer.core.ExtendedTurns;
import io.gantry.worker.balancer.core.HealthState;
import io.gantry.worker.balancer.core.ServiceConnectAttributes;
import io.gantry.worker.balancer.core.StickyCookie;
import io.gantry.worker.balancer.core.TargetChoice;
import io.gantry.worker.balancer.core.TrafficCounter;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps the targets of one group on one event loop, and picks among them. */
final class TargetGroup {
    /** Lets requests finish that began just before a target with no deregistration delay left. */
    private static final long REMOVAL_GRACE_MILLIS = 2_000;

    final String token;
    final HeldRequests held;

    /** Null for the group of a load balancer. */
    final @Nullable ServiceConnectGroup endpoint;

    private final Balancer balancer;
    /** The group on the first loop, or null if this is that one. It has each configuration before the other loops. */
    private final @Nullable TargetGroup original;

    /** Null on the other loops, and for Service Connect. */
    private final @Nullable TargetChecks checks;

    /** The position of round robin, on all loops. */
    private final AtomicLong turn;

    private final String trafficName;
    private final Map<String, Upstream> targets = new HashMap<>();

    private final EligibleTargets<Upstream> eligible = new EligibleTargets<>();
    private final ExtendedTurns<Upstream> extendedTurns = new ExtendedTurns<>();
    private TargetGroupConfig config;
    private Attributes attributes;
    private TargetChoice choice;
    private List<Target> applied = List.of();

    private boolean actsEarly;

    /** Whether no target has been healthy since the group had none. */
    private boolean cold = true;

    TargetGroup(Balancer balancer, TargetGroupConfig config) {
        this.balancer = balancer;
        this.config = config;
        original = balancer.isFirst()
                ? null
                : Objects.requireNonNull(balancer.loops.first().group(config.arn()));
        turn = original == null ? new AtomicLong() : original.turn;
        held = new HeldRequests(original == null ? new AtomicInteger() : original.held.count, this::reportHeld);
        token = StickyCookie.token(config.arn());
        String discoveryName = config.attributes().get(ServiceConnectAttributes.DISCOVERY_NAME);
        endpoint = discoveryName == null ? null : new ServiceConnectGroup();
        trafficName = discoveryName == null ? config.arn() : discoveryName;
        attributes = new Attributes(config.attributes());
        choice = TargetChoice.of(attributes);
        checks = original == null && endpoint == null ? new TargetChecks(balancer, this) : null;
    }

    /** Takes time only for the targets that have changed, unless the health check has. */
    void update(TargetGroupConfig wanted) {
        boolean checkChanged = !wanted.healthCheck().equals(config.healthCheck());
        config = wanted;
        attributes = new Attributes(wanted.attributes());
        choice = TargetChoice.of(attributes);
        actsEarly = !attributes.flag(TargetGroupConfig.AWS_TIMING, false);
        if (checkChanged && checks != null) {
            checks.restart();
        }
        KeyedList.Difference<Target> change = KeyedList.difference(applied, wanted.targets());
        applied = wanted.targets();
        var leaving = new HashSet<String>();
        change.removed().forEach(target -> leaving.add(target.key()));
        for (Target target : change.added()) {
            leaving.remove(target.key());
            put(target);
        }
        for (String key : leaving) {
            Upstream upstream = Objects.requireNonNull(targets.get(key));
            remove(upstream);
            if (isHttp() || attributes.flag("deregistration_delay.connection_termination.enabled", false)) {
                balancer.after(REMOVAL_GRACE_MILLIS, _ -> upstream.abortTraffic());
            }
        }
        // Last, so that a target enters slow start only beside one that was there before.
        change.added().forEach(target -> eligible.update(Objects.requireNonNull(targets.get(target.key()))));
        updateCold();
    }

    private void put(Target target) {
        Upstream known = targets.get(target.key());
        Upstream upstream = known != null ? known : create(target);
        targets.put(target.key(), upstream);
        boolean wasHealthy = upstream.healthy();

        upstream.target = target;
        upstream.closeIfUnused();
        startSlowly(upstream, wasHealthy);
        if (checks != null) {
            checks.update(upstream);
        }
        if (!target.draining()) {
            upstream.state.idleLoops.remove(balancer);
        } else if (actsEarly && endpoint == null) {
            upstream.whenIdle(() -> reportIdle(upstream));
        }
    }

    private Upstream create(Target target) {
        TargetState state =
                original == null ? new TargetState() : Objects.requireNonNull(original.targets.get(target.key())).state;
        return new Upstream(target, state, config, balancer);
    }

    /** Runs an action for a target on these loops, except where it has been removed. */
    private Future<?> onLoops(List<Balancer> loops, Upstream upstream, BiConsumer<TargetGroup, Upstream> action) {
        String arn = config.arn();
        String key = upstream.target.key();
        return balancer.loops
                .call(loops, loop -> {
                    TargetGroup group = loop.group(arn);
                    Upstream copy = group == null ? null : group.targets.get(key);
                    if (group != null && copy != null && copy.state.equals(upstream.state)) {
                        action.accept(group, copy);
                    }
                    return Future.succeededFuture();
                })
                .onFailure(balancer.context::reportException);
    }

    private void onFirstLoop(Upstream upstream, BiConsumer<TargetGroup, Upstream> action) {
        onLoops(List.of(balancer.loops.first()), upstream, action);
    }

    private void reportIdle(Upstream upstream) {
        Set<Balancer> idle = upstream.state.idleLoops;
        if (upstream.draining() && idle.add(balancer) && idle.size() == balancer.loops.all.size()) {
            String key = upstream.target.key();
            onFirstLoop(upstream, (group, _) -> group.balancer.report(key, TargetReport.idle(key)));
        }
    }

    private void updateCold() {
        cold = eligibleCount() == 0 || (cold && !eligible.anyHealthy());
        if (!holdsRequests()) {
            held.release();
        }
    }

    private void reportHeld() {
        String arn = config.arn();
        Balancer first = balancer.loops.first();
        first.context.emit(_ -> {
            TargetGroup group = first.group(arn);
            first.report(arn, group == null || group.held.isEmpty() ? null : new TargetReport(arn, false, null, null));
        });
    }

    /** Whether it acts before AWS's timers would. */
    boolean actsEarly() {
        return actsEarly;
    }

    /** Whether a new request has to wait for a target. */
    boolean holdsRequests() {
        return cold && attributes.flag(TargetGroupConfig.HOLD_REQUESTS, false);
    }

    /** Stops the checks; traffic under way continues. */
    void close() {
        List.copyOf(targets.values()).forEach(this::remove);
        held.release();
    }

    private void remove(Upstream upstream) {
        targets.remove(upstream.target.key());
        eligible.remove(upstream);
        extendedTurns.cancel(upstream);
        if (checks != null) {
            balancer.report(upstream.target.key(), null);
            checks.stop(upstream);
        }
        upstream.remove();
        if (endpoint != null) {
            endpoint.forget(upstream);
        }
    }

    /** Records the outcome of a connection or request, by which Service Connect ejects outliers. */
    void observe(Upstream upstream, boolean succeeded) {
        if (endpoint != null) {
            endpoint.observe(upstream, succeeded);
        }
    }

    /** Records the end of an HTTP request. */
    void requestEnded(Upstream upstream, boolean succeeded) {
        if (succeeded) {
            extendedTurns.succeeded(upstream);
        } else {
            extendedTurns.cancel(upstream);
        }
    }

    TrafficCounter traffic() {
        return balancer.traffic(trafficName);
    }

    /** The requests, connections and flows of this loop that its targets are serving. */
    int inFlight() {
        return targets.values().stream().mapToInt(Upstream::inFlight).sum();
    }

    /** How many targets may get new requests. */
    int eligibleCount() {
        return eligible.all(choice).size();
    }

    /** The caller must neither change nor keep the list. */
    List<Upstream> eligibleTargets() {
        return eligible.all(choice);
    }

    /** Whether a target that does not accept connections is avoided before its health checks fail. */
    boolean canTakeOutTargets() {
        return actsEarly && config.protocol() != Protocol.UDP && eligibleCount() > 1;
    }

    void suspect(Upstream upstream) {
        if (!upstream.state.suspected) {
            onFirstLoop(upstream, (group, copy) -> group.balancer.reachability.suspect(group, copy));
        }
    }

    void takeOut(Upstream upstream) {
        upstream.state.unreachable = true;
        onLoops(balancer.loops.all, upstream, (_, copy) -> copy.notifyUnreachable());
    }

    /** Whether traffic need not wait for a target, because another one is reachable and has not been tried. */
    boolean hasAlternative(Upstream current, List<Upstream> tried) {
        return actsEarly
                && eligibleTargets().stream()
                        .anyMatch(each -> !each.equals(current) && !each.state.unreachable && !tried.contains(each));
    }

    /** Picks a target that has not been tried, by the client's token or address if the group is sticky. */
    @Nullable Upstream pick(List<Upstream> tried, @Nullable String stickyToken, String clientAddress) {
        Predicate<Upstream> untried = each -> !tried.contains(each);
        Predicate<Upstream> preferred = each ->
                !each.state.unreachable && !tried.contains(each) && (endpoint == null || !endpoint.isEjected(each));
        Upstream chosen = pick(preferred, tried.isEmpty(), stickyToken, clientAddress);
        return chosen != null ? chosen : pick(untried, tried.isEmpty(), stickyToken, clientAddress);
    }

    private @Nullable Upstream pick(
            Predicate<Upstream> usable, boolean firstAttempt, @Nullable String stickyToken, String clientAddress) {
        Upstream bound = stickyToken == null ? null : eligible.find(choice, stickyToken);
        if (bound != null && usable.test(bound)) {
            return bound;
        } else if (stickiness().equals("source_ip")) {
            return TargetChoice.bySource(eligible.all(choice), usable, clientAddress);
        }
        long now = Balancer.nowMillis();
        boolean extend = firstAttempt
                && isHttp()
                && stickiness().isEmpty()
                && choice.algorithm().equals("round_robin");
        Upstream continuing = extend
                ? extendedTurns.next(usable.and(each -> each.equals(eligible.find(choice, each.token()))), now)
                : null;
        if (continuing != null) {
            return continuing;
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        // A retry takes no turn, or a target that refuses would be first for every request.
        LongSupplier turns = firstAttempt ? nextTurns() : new AtomicLong(random.nextInt())::incrementAndGet;
        Upstream chosen = choice.pick(eligible.all(choice), usable, turns, now, random);
        if (extend && chosen != null) {
            extendedTurns.begin(chosen, eligibleCount());
        }
        return chosen;
    }

    /** Consecutive positions, although other loops take turns meanwhile, so that a search sees each target. */
    private LongSupplier nextTurns() {
        return new LongSupplier() {
            private long position = -1;

            @Override
            public long getAsLong() {
                long taken = turn.getAndIncrement();
                position = position < 0 ? taken : position + 1;
                return position;
            }
        };
    }

    /** The type of stickiness; empty for none. */
    String stickiness() {
        return attributes.flag("stickiness.enabled", false)
                ? attributes.text("stickiness.type", isHttp() ? "lb_cookie" : "source_ip")
                : "";
    }

    Attributes attributes() {
        return attributes;
    }

    TargetGroupConfig config() {
        return config;
    }

    boolean proxyProtocol() {
        return attributes.flag("proxy_protocol_v2.enabled", false);
    }

    private boolean isHttp() {
        return config.protocol() == Protocol.HTTP || config.protocol() == Protocol.HTTPS;
    }

    /** Takes the result of a check, on the first loop. A new verdict is reported once all loops act on it. */
    void setHealth(Upstream upstream, HealthState health) {
        CheckResult verdict = health.verdict();
        if (verdict == null || verdict.equals(upstream.health.verdict())) {
            upstream.health = health;
            return;
        }
        upstream.hasPassed |= verdict.passed();
        onLoops(balancer.loops.all, upstream, (group, copy) -> group.applyVerdict(copy, health))
                .onSuccess(_ -> {
                    if (!upstream.isRemoved() && !upstream.draining() && verdict.equals(upstream.health.verdict())) {
                        String key = upstream.target.key();
                        balancer.report(
                                key, new TargetReport(key, verdict.passed(), verdict.reason(), verdict.description()));
                    }
                });
    }

    private void applyVerdict(Upstream upstream, HealthState health) {
        boolean wasHealthy = upstream.healthy();
        upstream.health = health;
        startSlowly(upstream, wasHealthy);
        eligible.update(upstream);
        updateCold();
        if (wasHealthy
                && eligible.find(choice, upstream.token()) == null
                && !isHttp()
                && attributes.flag("target_health_state.unhealthy.connection_termination.enabled", true)) {
            upstream.abortTraffic();
        }
    }

    /** A target that turns healthy enters slow start only beside one that takes a full share. */
    private void startSlowly(Upstream upstream, boolean wasHealthy) {
        if (!wasHealthy && upstream.healthy() && choice.slowStartMillis() > 0) {
            long now = Balancer.nowMillis();
            boolean slowly = eligible.all(choice).stream()
                    .anyMatch(other -> !other.equals(upstream) && other.healthy() && choice.weight(other, now) >= 1);
            upstream.slowStartSinceMillis = slowly ? now : 0;
        }
    }
}
