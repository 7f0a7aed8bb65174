package io.gantry.launcher.local;

import io.gantry.launcher.text.Patience;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a slow start from a stalled one. A starting process takes memory or writes data; its CPU time says nothing,
 * because on a slow machine an idle process uses much of it, too.
 *
 * @param progressAt the elapsed time of the latest progress
 * @param sizeMib the process's memory and written data at that time
 */
public record StartWait(Duration elapsed, Duration progressAt, long sizeMib) {
    static final StartWait BEGUN = new StartWait(Duration.ZERO, Duration.ZERO, 0);

    static final Duration MAX_STALL = Duration.ofSeconds(90);
    private static final int MIN_GROWTH_MIB = 4;

    StartWait at(Duration now, long sizeNowMib) {
        return sizeNowMib >= sizeMib + MIN_GROWTH_MIB
                ? new StartWait(now, now, sizeNowMib)
                : new StartWait(now, progressAt, sizeMib);
    }

    boolean isStalled() {
        return elapsed.minus(progressAt).compareTo(MAX_STALL) > 0;
    }

    /** Frequent polls would take a slow machine's CPU from the process. */
    int pauseMillis() {
        return Math.clamp(elapsed.toMillis() / 20, 100, 5_000);
    }

    /** Measures the starting process. */
    public interface Probe<E extends Exception> {
        /** The process's size in MiB; empty if it has ended for good. */
        OptionalLong sizeMib() throws E;
    }

    /** Polls for an answer; null once the process has stalled or ended. */
    public static <T, E extends Exception> @Nullable T await(
            Supplier<@Nullable T> poll, Probe<E> probe, Runnable everyMinute) throws E {
        long begun = System.nanoTime();
        StartWait wait = BEGUN;
        while (true) {
            T answer = poll.get();
            if (answer != null) {
                return answer;
            }
            OptionalLong size = probe.sizeMib();
            StartWait next = wait.at(Duration.ofNanos(System.nanoTime() - begun), size.orElse(0));
            if (size.isEmpty() || next.isStalled()) {
                return null;
            }
            if (next.elapsed.toMinutes() > wait.elapsed.toMinutes()) {
                everyMinute.run();
            }
            wait = next;
            Patience.rest(wait.pauseMillis());
        }
    }
}
