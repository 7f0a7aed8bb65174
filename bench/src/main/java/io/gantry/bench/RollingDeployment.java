package io.gantry.bench;

import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/** Keeps replacing the oldest of a balancer's targets: registers a new one, drains the old one, and removes it. */
final class RollingDeployment {
    /** Each target is replaced within 50 s if there are 1,000. */
    private static final int REPLACEMENTS_PER_SECOND = 20;

    /** How many targets are new and not yet confirmed as healthy, and how many drain. */
    private static final int IN_TRANSITION = 2 * REPLACEMENTS_PER_SECOND;

    private final DataPlane dataPlane;
    private final int size;
    private final int port;
    private final FutureTask<Boolean> steps = new FutureTask<>(this::run);
    private volatile boolean stopped;

    RollingDeployment(DataPlane dataPlane, int size, int port) {
        this.dataPlane = dataPlane;
        this.size = size;
        this.port = port;
        Thread.ofPlatform().daemon().start(steps);
    }

    /** How many addresses the targets take turns on. */
    static int addresses(int size) {
        return size + 4 * IN_TRANSITION;
    }

    private Target target(int number, boolean draining, boolean healthy) {
        return new Target("task" + number, Haproxy.address(number % addresses(size)), port, true, draining, healthy);
    }

    private boolean run() throws IOException, InterruptedException {
        int first = IN_TRANSITION;
        KeyedList<Target> targets = KeyedList.of(
                IntStream.range(first, first + size)
                        .mapToObj(number -> target(number, false, true))
                        .toList(),
                Target::key);
        long next = System.nanoTime();
        for (int oldest = first; !stopped; oldest++) {
            for (Target changed : new Target[] {
                target(oldest + size, false, false),
                target(oldest + size - Math.min(size, IN_TRANSITION), false, true),
                target(oldest, true, true)
            }) {
                targets = targets.with(changed.key(), changed);
            }
            targets = targets.without(target(oldest - IN_TRANSITION, true, true).key());
            dataPlane.forwardTo(targets);
            next += Duration.ofSeconds(1).toNanos() / REPLACEMENTS_PER_SECOND;
            Thread.sleep(Duration.ofNanos(Math.max(0, next - System.nanoTime())));
        }
        return true;
    }

    /** Fails if a step has failed. */
    void stop() throws ExecutionException, InterruptedException {
        stopped = true;
        steps.get();
    }
}
