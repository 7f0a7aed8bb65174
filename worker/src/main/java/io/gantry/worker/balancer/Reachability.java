package io.gantry.worker.balancer;

import io.gantry.worker.balancer.core.ProxyProtocol;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.net.NetSocket;
import java.net.ConnectException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes out the targets that no longer accept connections, long before their health checks fail. A machine's kernel
 * accepts connections for a slow application, so that one stays in. Nothing here changes a target's health. It runs on
 * the balancer's first event loop.
 */
final class Reachability {
    /** How long a connection may take while there is another target to try. */
    static final int CONNECT_TIMEOUT_MILLIS = 700;

    private static final long RECHECK_MILLIS = 1_000;
    private static final long MIN_MILLIS_BETWEEN_SWEEPS = 2_000;

    /** The others are found by their own traffic. */
    private static final int MAX_SWEPT_IN_GROUP = 100;

    private final Balancer balancer;
    private long nextSweepMillis;

    Reachability(Balancer balancer) {
        this.balancer = balancer;
    }

    /** Checks a target whose traffic has failed or stalled. */
    void suspect(TargetGroup group, Upstream target) {
        suspect(group, target, true);
    }

    private void suspect(TargetGroup group, Upstream target, boolean sweeps) {
        if (!target.state.suspected && group.canTakeOutTargets()) {
            target.state.suspected = true;
            check(group, target, sweeps);
        }
    }

    private void check(TargetGroup group, Upstream target, boolean sweeps) {
        if (target.isRemoved()) {
            return;
        }
        long began = Balancer.nowMillis();
        byte[] preface = group.proxyProtocol() ? ProxyProtocol.local() : new byte[0];
        target.network
                .connect(target.target.address(), target.target.port(), preface, false, CONNECT_TIMEOUT_MILLIS)
                .onSuccess(NetSocket::close)
                .onComplete(result -> {
                    if (result.succeeded()) {
                        target.state.heard(Balancer.nowMillis());
                    }
                    if (target.state.heardMillis() >= began) {
                        target.state.suspected = false;
                        target.state.unreachable = false;
                        return;
                    }
                    if (sweeps && isSilence(result.cause())) {
                        sweep(group, began);
                    }
                    group.takeOut(target);
                    balancer.after(RECHECK_MILLIS, _ -> check(group, target, false));
                });
    }

    /** A machine that refuses a connection is alive. */
    private static boolean isSilence(@Nullable Throwable failure) {
        return failure instanceof ConnectTimeoutException || !(failure instanceof ConnectException);
    }

    /** A silent target may have lost its machine. The others there are among those not heard from since. */
    private void sweep(TargetGroup origin, long sinceMillis) {
        long now = Balancer.nowMillis();
        if (now < nextSweepMillis) {
            return;
        }
        nextSweepMillis = now + MIN_MILLIS_BETWEEN_SWEEPS;
        // Each task has a proxy for Service Connect, so all of them together would flood the namespace.
        for (TargetGroup group : origin.endpoint == null ? balancer.groups() : List.of(origin)) {
            group.eligibleTargets().stream()
                    .filter(other -> other.state.heardMillis() < sinceMillis)
                    .limit(MAX_SWEPT_IN_GROUP)
                    .toList()
                    .forEach(other -> suspect(group, other, false));
        }
    }
}
