package io.gantry.worker.balancer;

import io.gantry.worker.balancer.core.CheckResult;
import io.gantry.worker.balancer.core.HealthState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Schedules the health checks of one group's targets, on the balancer's first event loop. */
final class TargetChecks {
    private static final long MIN_EARLY_CHECK_MILLIS = 200;
    private static final long MAX_EARLY_CHECK_MILLIS = 2_000;

    /** A target that has never passed a check by then is not starting any more. */
    private static final long MAX_STARTING_MILLIS = 30 * 60_000;

    private final Balancer balancer;
    private final TargetGroup group;
    private final Map<Upstream, Long> timers = new HashMap<>();

    TargetChecks(Balancer balancer, TargetGroup group) {
        this.balancer = balancer;
        this.group = group;
    }

    /** Starts or stops the checks of a target that is new or has changed. */
    void update(Upstream upstream) {
        if (upstream.draining()) {
            stop(upstream);
        } else if (!timers.containsKey(upstream)) {
            schedule(upstream, 1);
            if (!upstream.healthy()) {
                checkEarly(upstream, Balancer.nowMillis());
            }
        }
    }

    /** Checks all targets at once, with the group's current settings. */
    void restart() {
        List.copyOf(timers.keySet()).forEach(upstream -> {
            stop(upstream);
            schedule(upstream, 1);
        });
    }

    void stop(Upstream upstream) {
        Long timer = timers.remove(upstream);
        if (timer != null) {
            balancer.environment.host().cancelTimer(timer);
        }
    }

    private void schedule(Upstream upstream, long delayMillis) {
        timers.put(upstream, balancer.after(delayMillis, timer -> {
            long started = Balancer.nowMillis();
            HealthProbe.run(balancer, group, upstream).onSuccess(result -> {
                if (timer.equals(timers.get(upstream))) {
                    long intervalMillis = 1000L * group.config().healthCheck().intervalSeconds();
                    schedule(upstream, started + intervalMillis - Balancer.nowMillis());
                    onCheck(upstream, result);
                }
            });
        }));
    }

    private void onCheck(Upstream upstream, CheckResult result) {
        if (upstream.healthy() && result.equals(CheckResult.TIMEOUT)) {
            group.suspect(upstream);
        }
        group.setHealth(upstream, upstream.health.after(result, group.config().healthCheck()));
    }

    /** Checks a new target often, until it first passes. Only a success counts, and it needs no threshold. */
    private void checkEarly(Upstream upstream, long sinceMillis) {
        long age = Balancer.nowMillis() - sinceMillis;
        long delay = group.held.isEmpty()
                ? Math.clamp(age / 20, MIN_EARLY_CHECK_MILLIS, MAX_EARLY_CHECK_MILLIS)
                : MIN_EARLY_CHECK_MILLIS;
        balancer.after(delay, _ -> {
            if (!isStarting(upstream) || age > MAX_STARTING_MILLIS || !(group.actsEarly() || group.holdsRequests())) {
                return;
            }
            if (!group.actsEarly() && group.held.isEmpty()) {
                checkEarly(upstream, sinceMillis);
                return;
            }
            HealthProbe.run(balancer, group, upstream).onSuccess(result -> {
                if (result.passed() && isStarting(upstream)) {
                    group.setHealth(
                            upstream,
                            HealthState.INITIAL.after(result, group.config().healthCheck()));
                } else {
                    checkEarly(upstream, sinceMillis);
                }
            });
        });
    }

    private static boolean isStarting(Upstream upstream) {
        return !upstream.hasPassed && !upstream.isRemoved() && !upstream.draining();
    }
}
