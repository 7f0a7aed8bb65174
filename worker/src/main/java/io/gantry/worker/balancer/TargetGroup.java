package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.gantry.worker.balancer.core.Attributes;
import io.gantry.worker.balancer.core.CheckResult;
import io.gantry.worker.balancer.core.ServiceConnectAttributes;
import io.gantry.worker.balancer.core.StickyCookie;
import io.gantry.worker.balancer.core.TargetChoice;
import io.gantry.worker.balancer.core.TrafficCounter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the targets of one group, schedules their health checks and picks among them. */
final class TargetGroup {
    /** Lets requests finish that began just before a target with no deregistration delay left. */
    private static final long REMOVAL_GRACE_MILLIS = 2_000;

    private static final long EXTRA_CHECK_MILLIS = 250;

    final String token;
    final HeldRequests held;

    /** Null for the group of a load balancer. */
    final @Nullable ServiceConnectGroup endpoint;

    private final Balancer balancer;
    private final String trafficName;
    private final Map<String, Upstream> targets = new LinkedHashMap<>();
    private final Map<Upstream, Long> checkTimers = new HashMap<>();
    private TargetGroupConfig config;
    private Attributes attributes;
    private TargetChoice choice;
    private List<Upstream> eligible = List.of();
    private long turn;

    /** Whether no target has been healthy since the group had none. */
    private boolean cold = true;

    TargetGroup(Balancer balancer, TargetGroupConfig config) {
        this.balancer = balancer;
        this.config = config;
        held = new HeldRequests(balancer::report);
        token = StickyCookie.token(config.arn());
        String discoveryName = config.attributes().get(ServiceConnectAttributes.DISCOVERY_NAME);
        endpoint = discoveryName == null ? null : new ServiceConnectGroup();
        trafficName = discoveryName == null ? config.arn() : discoveryName;
        attributes = new Attributes(config.attributes());
        choice = TargetChoice.of(attributes);
    }

    void update(TargetGroupConfig wanted) {
        boolean checkChanged = !wanted.healthCheck().equals(config.healthCheck());
        config = wanted;
        attributes = new Attributes(wanted.attributes());
        choice = TargetChoice.of(attributes);
        var leaving = new HashMap<>(targets);
        for (Target target : wanted.targets()) {
            Upstream known = leaving.remove(target.key());
            Upstream upstream =
                    known != null ? known : new Upstream(target, wanted, target.inVpc() ? balancer.vpc : balancer.host);
            targets.put(target.key(), upstream);
            boolean wasHealthy = upstream.healthy();
            upstream.target = target;
            startSlowly(upstream, wasHealthy);
            if (target.draining() || endpoint != null) {
                stopChecks(upstream);
            } else if (checkChanged || !checkTimers.containsKey(upstream)) {
                stopChecks(upstream);
                scheduleCheck(upstream, 1);
            }
            if (known == null && cold && holdsRequests()) {
                checkUntilReady(upstream);
            }
        }
        for (Upstream upstream : leaving.values()) {
            remove(upstream);
            if (isHttp() || attributes.flag("deregistration_delay.connection_termination.enabled", false)) {
                balancer.after(REMOVAL_GRACE_MILLIS, _ -> upstream.abortTraffic());
            }
        }
        updateEligible();
    }

    private void updateEligible() {
        eligible = choice.eligible(List.copyOf(targets.values()));
        cold = eligible.isEmpty() || (cold && eligible.stream().noneMatch(Upstream::healthy));
        if (!holdsRequests()) {
            held.release();
        }
    }

    /** Whether a new request has to wait for a target. */
    boolean holdsRequests() {
        return cold && attributes.flag(TargetGroupConfig.HOLD_REQUESTS, false);
    }

    /** Checks a new target often while requests wait. Only a success counts. */
    private void checkUntilReady(Upstream upstream) {
        if (!holdsRequests() || !targets.containsValue(upstream) || upstream.draining()) {
            return;
        }
        Runnable again = () -> balancer.after(EXTRA_CHECK_MILLIS, _ -> checkUntilReady(upstream));
        if (held.isEmpty()) {
            again.run();
            return;
        }
        HealthProbe.run(balancer, this, upstream).onSuccess(result -> {
            if (result.passed()) {
                onCheck(upstream, result);
            }
            again.run();
        });
    }

    /** Stops the checks; traffic under way continues. */
    void close() {
        List.copyOf(targets.values()).forEach(this::remove);
        eligible = List.of();
        held.release();
    }

    private void remove(Upstream upstream) {
        targets.remove(upstream.target.key());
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

    TrafficCounter traffic() {
        return balancer.traffic(trafficName);
    }

    /** The requests, connections and flows that its targets are serving. */
    int inFlight() {
        return targets.values().stream().mapToInt(Upstream::outstanding).sum();
    }

    /** How many targets may get new requests. */
    int eligibleCount() {
        return eligible.size();
    }

    /** Picks a target that has not been tried, by the client's token or address if the group is sticky. */
    @Nullable Upstream pick(List<Upstream> tried, @Nullable String stickyToken, String clientAddress) {
        List<Upstream> options = tried.isEmpty()
                ? eligible
                : eligible.stream().filter(each -> !tried.contains(each)).toList();
        if (endpoint != null) {
            options = endpoint.withoutEjected(options);
        }
        if (stickyToken != null) {
            for (Upstream each : options) {
                if (each.token().equals(stickyToken)) {
                    return each;
                }
            }
        }
        if (stickiness().equals("source_ip")) {
            return TargetChoice.bySource(options, clientAddress);
        }
        // A retry takes no turn, or a target that refuses would be first for every request.
        long position = tried.isEmpty() ? turn++ : ThreadLocalRandom.current().nextInt();
        return choice.pick(options, position, Balancer.nowMillis(), ThreadLocalRandom.current());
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

    Stream<TargetReport> reports() {
        return held.isEmpty()
                ? checkResults()
                : Stream.concat(checkResults(), Stream.of(new TargetReport(config.arn(), false, null, null)));
    }

    private Stream<TargetReport> checkResults() {
        return targets.values().stream().mapMulti((upstream, reports) -> {
            CheckResult verdict = upstream.health.verdict();
            if (verdict != null) {
                reports.accept(new TargetReport(
                        upstream.target.key(), verdict.passed(), verdict.reason(), verdict.description()));
            }
        });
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
        boolean wasHealthy = upstream.healthy();
        CheckResult before = upstream.health.verdict();
        upstream.health = upstream.health.after(result, config.healthCheck());
        if (Objects.equals(before, upstream.health.verdict())) {
            return;
        }
        startSlowly(upstream, wasHealthy);
        updateEligible();
        if (wasHealthy
                && !eligible.contains(upstream)
                && !isHttp()
                && attributes.flag("target_health_state.unhealthy.connection_termination.enabled", true)) {
            upstream.abortTraffic();
        }
        balancer.report();
    }

    /** A target that turns healthy enters slow start only beside one that takes a full share. */
    private void startSlowly(Upstream upstream, boolean wasHealthy) {
        if (!wasHealthy && upstream.healthy() && choice.slowStartMillis() > 0) {
            long now = Balancer.nowMillis();
            boolean slowly = eligible.stream()
                    .anyMatch(other -> !other.equals(upstream) && other.healthy() && choice.weight(other, now) >= 1);
            upstream.slowStartSinceMillis = slowly ? now : 0;
        }
    }
}
