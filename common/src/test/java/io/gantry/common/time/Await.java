package io.gantry.common.time;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Waits in real time. It polls in the caller's thread, the first time at once, and throws an {@link AssertionError}
 * after the limit. An exception of the condition ends the wait, unless it is ignored.
 */
public record Await(Duration limit, Duration interval, List<Class<?>> ignored) {
    /** For other threads of this JVM. */
    public static final Await THREADS = seconds(30).everyMillis(2);

    /** For other processes and containers, on a busy machine. */
    public static final Await PROCESSES = seconds(120);

    /** Polls every 100 ms. */
    public static Await atMost(Duration limit) {
        return new Await(limit, Duration.ofMillis(100), List.of());
    }

    public static Await seconds(long limit) {
        return atMost(Duration.ofSeconds(limit));
    }

    /** For virtual machines, from which frequent polls would take the CPU. */
    public static Await slowly(Duration limit) {
        return atMost(limit).everyMillis(8_000);
    }

    public Await everyMillis(long millis) {
        return new Await(limit, Duration.ofMillis(millis), ignored);
    }

    /** Polls again after these exceptions and their subclasses. */
    public Await ignoring(Class<?>... exceptions) {
        return new Await(limit, interval, List.of(exceptions));
    }

    public void until(String what, Callable<Boolean> condition) {
        value(what, condition, Boolean::booleanValue);
    }

    /** The first result that is not null. */
    public <T> T value(String what, Callable<@Nullable T> poll) {
        return value(what, poll, Objects::nonNull);
    }

    /** The first result that is wanted. */
    public <T> T value(String what, Callable<T> poll, Predicate<T> wanted) {
        var last = new AtomicReference<T>();
        var met = new AtomicBoolean();
        try {
            Awaitility.await(what)
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(interval)
                    // One more interval, so that a poll sees what happens just before the limit.
                    .atMost(limit.plus(interval))
                    .ignoreExceptionsMatching(thrown -> ignored.stream().anyMatch(type -> type.isInstance(thrown)))
                    .until(() -> {
                        last.set(poll.call());
                        met.set(wanted.test(last.get()));
                        return met.get();
                    });
        } catch (ConditionTimeoutException late) {
            // Awaitility also rejects a successful poll that ends after the limit.
            if (!met.get()) {
                throw new AssertionError("not within %s: %s; last result: %s".formatted(limit, what, last.get()), late);
            }
        }
        return last.get();
    }
}
