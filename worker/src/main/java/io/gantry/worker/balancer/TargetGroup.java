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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps the targets of one group, schedules their health checks and picks among them. */
final class TargetGroup {
    /** Lets requests finish that began just before a target with no deregistration delay left. */
    private static final long REMOVAL_GRACE_MILLIS = 2_000;

    private static final long MIN_EARLY_CHECK_MILLIS = 200;
    private static final long MAX_EARLY_CHECK_MILLIS = 2_000;

    /** A target that has never passed a check by then is not starting any more. */
    private static final long MAX_STARTING_MILLIS = 30 * 60_000;

    final String token;
    final HeldRequests held;

    /** Null for the group of a load balancer. */
    final @Nullable ServiceConnectGroup endpoint;

    private final Balancer balancer;
    private final String trafficName;
    private final Map<String, Upstream> targets = new HashMap<>();
    private final Map<Upstream, Long> checkTimers = new HashMap<>();
    private final EligibleTargets<Upstream> eligible = new EligibleTargets<>();
    private final ExtendedTurns<Upstream> extendedTurns = new ExtendedTurns<>();
    private TargetGroupConfig config;
    private Attributes attributes;
    private TargetChoice choice;
    private List<Target> applied = List.of();
    private long turn;
    private boolean actsEarly;

    /** Whether no target has been healthy since the group had none. */
    private boolean cold = true;

    TargetGroup(Balancer balancer, TargetGroupConfig config) {
        this.balancer = balancer;
        this.config = config;
        held = new HeldRequests(this::reportHeld);
        token = StickyCookie.token(config.arn());
        String discoveryName = config.attributes().get(ServiceConnectAttributes.DISCOVERY_NAME);
        endpoint = discoveryName == null ? null : new ServiceConnectGroup();
        trafficName = discoveryName == null ? config.arn() : discoveryName;
        attributes = new Attributes(config.attributes());
        choice = TargetChoice.of(attributes);
    }

    /** Takes time only for the targets that have changed, unless the health check has. */
    void update(TargetGroupConfig wanted) {
        boolean checkChanged = !wanted.healthCheck().equals(config.healthCheck());
        config = wanted;
        attributes = new Attributes(wanted.attributes());
        choice = TargetChoice.of(attributes);
        actsEarly = !attributes.flag(TargetGroupConfig.AWS_TIMING, false);
        if (checkChanged) {
            List.copyOf(checkTimers.keySet()).forEach(upstream -> {
                stopChecks(upstream);
                scheduleCheck(upstream, 1);
            });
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
        Upstream upstream =
                known != null ? known : new Upstream(target, config, target.inVpc() ? balancer.vpc : balancer.host);
        targets.put(target.key(), upstream);
        boolean wasHealthy = upstream.healthy();
        upstream.target = target;
        startSlowly(upstream, wasHealthy);
        if (target.draining() || endpoint != null) {
            stopChecks(upstream);
        } else if (!checkTimers.containsKey(upstream)) {
            scheduleCheck(upstream, 1);
        }
        if (endpoint != null) {
            return;
        }
        if (target.draining() && actsEarly) {
            upstream.whenIdle(() -> balancer.report(target.key(), TargetReport.idle(target.key())));
        } else if (known == null && !target.healthy()) {
            checkEarly(upstream, Balancer.nowMillis());
        }
    }

    private void updateCold() {
        cold = eligibleCount() == 0 || (cold && !eligible.anyHealthy());
        if (!holdsRequests()) {
            releaseHeld();
        }
    }

    private void releaseHeld() {
        held.release();
        reportHeld();
    }

    private void reportHeld() {
        balancer.report(config.arn(), held.isEmpty() ? null : new TargetReport(config.arn(), false, null, null));
    }

    /** Whether a new request has to wait for a target. */
    boolean holdsRequests() {
        return cold && attributes.flag(TargetGroupConfig.HOLD_REQUESTS, false);
    }

    /** Checks a new target often, until it first passes. Only a success counts, and it needs no threshold. */
    private void checkEarly(Upstream upstream, long sinceMillis) {
        long age = Balancer.nowMillis() - sinceMillis;
        long delay = held.isEmpty()
                ? Math.clamp(age / 20, MIN_EARLY_CHECK_MILLIS, MAX_EARLY_CHECK_MILLIS)
                : MIN_EARLY_CHECK_MILLIS;
        balancer.after(delay, _ -> {
            if (!isStarting(upstream) || age > MAX_STARTING_MILLIS || !(actsEarly || holdsRequests())) {
                return;
            }
            if (!actsEarly && held.isEmpty()) {
                checkEarly(upstream, sinceMillis);
                return;
            }
            HealthProbe.run(balancer, this, upstream).onSuccess(result -> {
                if (result.passed() && isStarting(upstream)) {
                    setHealth(upstream, HealthState.INITIAL.after(result, config.healthCheck()));
                } else {
                    checkEarly(upstream, sinceMillis);
                }
            });
        });
    }

    private static boolean isStarting(Upstream upstream) {
        return !upstream.hasPassed && !upstream.isRemoved() && !upstream.draining();
    }

    /** Stops the checks; traffic under way continues. */
    void close() {
        List.copyOf(targets.values()).forEach(this::remove);
        releaseHeld();
    }

    private void remove(Upstream upstream) {
        targets.remove(upstream.target.key());
        eligible.remove(upstream);
        extendedTurns.cancel(upstream);
        balancer.report(upstream.target.key(), null);
        stopChecks(upstream);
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

    /** The requests, connections and flows that its targets are serving. */
    int inFlight() {
        return targets.values().stream().mapToInt(Upstream::outstanding).sum();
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
        balancer.reachability.suspect(this, upstream);
    }

    /** Whether traffic need not wait for a target, because another one is reachable and has not been tried. */
    boolean hasAlternative(Upstream current, List<Upstream> tried) {
        return actsEarly
                && eligibleTargets().stream()
                        .anyMatch(each -> !each.equals(current) && !each.unreachable && !tried.contains(each));
    }

    /** Picks a target that has not been tried, by the client's token or address if the group is sticky. */
    @Nullable Upstream pick(List<Upstream> tried, @Nullable String stickyToken, String clientAddress) {
        Predicate<Upstream> untried = each -> !tried.contains(each);
        Predicate<Upstream> preferred =
                each -> !each.unreachable && !tried.contains(each) && (endpoint == null || !endpoint.isEjected(each));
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
        LongSupplier turns = firstAttempt ? () -> turn++ : new AtomicLong(random.nextInt())::incrementAndGet;
        Upstream chosen = choice.pick(eligible.all(choice), usable, turns, now, random);
        if (extend && chosen != null) {
            extendedTurns.begin(chosen, eligibleCount());
        }
        return chosen;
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

    private void scheduleCheck(Upstream upstream, long delayMillis) {
        checkTimers.put(upstream, balancer.after(delayMillis, timer -> {
            long started = Balancer.nowMillis();
            HealthProbe.run(balancer, this, upstream).onSuccess(result -> {
                if (timer.equals(checkTimers.get(upstream))) {
                    scheduleCheck(
                            upstream, started + 1000L * config.healthCheck().intervalSeconds() - Balancer.nowMillis());
                    onCheck(upstream, result);
                }
            });
        }));
    }

    private void stopChecks(Upstream upstream) {
        Long timer = checkTimers.remove(upstream);
        if (timer != null) {
            balancer.environment.host().cancelTimer(timer);
        }
    }

    private void onCheck(Upstream upstream, CheckResult result) {
        if (upstream.healthy() && result.equals(CheckResult.TIMEOUT)) {
            suspect(upstream);
        }
        setHealth(upstream, upstream.health.after(result, config.healthCheck()));
    }

    private void setHealth(Upstream upstream, HealthState health) {
        boolean wasHealthy = upstream.healthy();
        CheckResult before = upstream.health.verdict();
        upstream.health = health;
        CheckResult verdict = health.verdict();
        if (verdict == null || verdict.equals(before)) {
            return;
        }
        upstream.hasPassed |= verdict.passed();
        String key = upstream.target.key();
        balancer.report(key, new TargetReport(key, verdict.passed(), verdict.reason(), verdict.description()));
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
