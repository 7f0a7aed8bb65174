package io.gantry.system;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waiting for what other containers do. */
final class Patiently {
    /** Far longer than anything takes on a busy machine. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

    private Patiently() {}

    /** Looks until something is seen. */
    static <T> T await(String what, Supplier<@Nullable T> look) {
        return await(what, LIMIT, BETWEEN_LOOKS, look);
    }

    /** For virtual machines, from which frequent looks would take the CPU. */
    static void awaitSlowly(String what, Duration limit, BooleanSupplier look) {
        await(what, limit, Duration.ofSeconds(8), () -> look.getAsBoolean() ? Boolean.TRUE : null);
    }

    private static <T> T await(
            String what, Duration limit, Duration pause, Supplier<@Nullable T> look) {
        long deadline = System.nanoTime() + limit.toNanos();
        while (true) {
            T seen = look.get();
            if (seen != null) {
                return seen;
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not within %s: %s".formatted(limit, what));
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    static void awaitTrue(String what, BooleanSupplier look) {
        await(what, () -> look.getAsBoolean() ? Boolean.TRUE : null);
    }
}
