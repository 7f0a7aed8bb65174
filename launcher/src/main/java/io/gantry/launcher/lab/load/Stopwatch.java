package io.gantry.launcher.lab.load;

import io.gantry.launcher.text.Failure;
import java.time.Duration;

/** The time since the start of the load. */
public final class Stopwatch {
    private final long startNanos = System.nanoTime();

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Rounded down to milliseconds. */
    public double seconds() {
        return secondsAt(System.nanoTime());
    }

    /** The same for a time of {@link System#nanoTime}. */
    public double secondsAt(long nanos) {
        return Duration.ofNanos(nanos - startNanos).toMillis() / 1_000.0;
    }

    public void sleepUntil(Duration time) {
        try {
            Thread.sleep(time.minus(elapsed()));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure("Interrupted.", interrupted);
        }
    }
}
