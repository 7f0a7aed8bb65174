package io.gantry.worker.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The kernel's estimate of the machine's clock, which a time daemon maintains.
 *
 * @param maxErrorMicros the bound of its difference from UTC
 */
public record ClockAccuracy(boolean isSynchronized, long maxErrorMicros, Instant readAt) {
    private static final int TIME_ERROR = 5;
    private static final int TIMEX_BYTES = 208;
    private static final int MAX_ERROR_OFFSET = 24;

    /** Null if the kernel does not tell. */
    public static @Nullable ClockAccuracy read() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment timex = arena.allocate(TIMEX_BYTES, Long.BYTES);
            int state = Syscalls.adjtimex(timex);
            return new ClockAccuracy(
                    state != TIME_ERROR, timex.get(ValueLayout.JAVA_LONG, MAX_ERROR_OFFSET), Instant.now());
        } catch (Syscalls.ErrnoException forbidden) {
            return null;
        }
    }
}
