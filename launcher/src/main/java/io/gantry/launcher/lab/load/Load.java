package io.gantry.launcher.lab.load;

import java.time.Duration;

/**
 * The requests of an experiment.
 *
 * @param rate requests a second
 * @param insecure whether any TLS certificate is accepted
 */
public record Load(int rate, Duration timeout, int seconds, boolean insecure) {
    public static final int MAX_RATE = 1_000;

    /** Bounds the connections that wait for an answer: the rate times the timeout. */
    public static final int MAX_OPEN_REQUESTS = 2_000;

    /** Bounds the recording, which takes five bytes for each. */
    public static final int MAX_REQUESTS = 1_000_000;

    public int requests() {
        return rate * seconds;
    }
}
