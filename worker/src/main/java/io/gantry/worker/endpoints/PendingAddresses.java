package io.gantry.worker.endpoints;

import io.gantry.common.time.LoopThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Addresses to listen on that no interface has yet. Podman creates its bridge, and with it the gateway address, only
 * while it starts the first container.
 */
final class PendingAddresses {
    private static final Duration FAST_INTERVAL = Duration.ofMillis(10);
    private static final Duration SLOW_INTERVAL = Duration.ofSeconds(2);
    private static final Duration FAST_PERIOD = Duration.ofMinutes(1);

    private final LoopThread loop;
    private final Set<Pending> pending = new LinkedHashSet<>();
    private long fastUntilNanos = System.nanoTime();
    private long generation;

    private record Pending(String address, Consumer<String> listener) {}

    PendingAddresses(LoopThread loop) {
        this.loop = loop;
    }

    static boolean exists(String address) {
        try {
            InetAddress parsed = InetAddress.getByName(address);
            return parsed.isLoopbackAddress() || NetworkInterface.getByInetAddress(parsed) != null;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Calls {@code listener} once, on the loop, when the address exists. */
    void add(String address, Consumer<String> listener) {
        loop.run(() -> {
            pending.add(new Pending(address, listener));
            poll(++generation);
        });
    }

    /** A container is about to start, and may send its first request at once. */
    void expectSoon() {
        loop.run(() -> {
            fastUntilNanos = System.nanoTime() + FAST_PERIOD.toNanos();
            poll(++generation);
        });
    }

    private void poll(long scheduled) {
        if (scheduled != generation) {
            return;
        }
        for (Pending one : Set.copyOf(pending)) {
            if (exists(one.address())) {
                pending.remove(one);
                one.listener().accept(one.address());
            }
        }
        if (!pending.isEmpty()) {
            boolean fast = System.nanoTime() - fastUntilNanos < 0;
            loop.after(fast ? FAST_INTERVAL : SLOW_INTERVAL, () -> poll(scheduled));
        }
    }
}
