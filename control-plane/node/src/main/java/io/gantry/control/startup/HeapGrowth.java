package io.gantry.control.startup;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Gives a process that has become busy, or has much to keep, a larger young generation. Nodes begin with a small one
 * ({@code jvm/control-plane.args}), since garbage fills whatever there is. The serial collector changes its size only
 * in a full collection, and has none before the old generation has reached its limit; so this asks for it, once, while
 * little is alive and it is short.
 */
public final class HeapGrowth {
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);

    /** Collections between two looks; a start has fewer, also one without a cache of classes. */
    private static final int BUSY = 40;

    /** With more bytes in use, waiting for work would only make the pause longer. */
    private static final long LARGE = 64L << 20;

    private static final AtomicBoolean WATCHING = new AtomicBoolean();

    private HeapGrowth() {}

    /** Watches this process from now on, unless that is done already. */
    public static void whenBusy() {
        if (WATCHING.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("heap-growth").start(HeapGrowth::watch);
        }
    }

    private static void watch() {
        long before;
        long now = 0;
        do {
            before = now;
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            now = collections();
        } while (now - before < BUSY && used() < LARGE);
        System.gc();
        // If the old generation was full, the first collection left objects in the young one, which
        // is resized only when it is empty.
        System.gc();
    }

    private static long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
