package io.gantry.worker.balancer;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What all event loops of a balancer know of one target. Any of them may read and write it. */
final class TargetState {
    /** The requests, connections and flows that it is serving. */
    final AtomicInteger outstanding = new AtomicInteger();

    /** The loops that have seen it drain, and have no traffic to it left. */
    final Set<Balancer> idleLoops = ConcurrentHashMap.newKeySet();

    /** Whether {@link Reachability} is checking it. */
    volatile boolean suspected;

    volatile boolean unreachable;
    private volatile long heardMillis;

    /** When it last responded or accepted a connection. */
    long heardMillis() {
        return heardMillis;
    }

    /** Writes at most once a millisecond, since each write evicts the value from the other cores' caches. */
    void heard(long nowMillis) {
        if (nowMillis > heardMillis) {
            heardMillis = nowMillis;
        }
    }
}
