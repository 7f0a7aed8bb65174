package io.gantry.simulator.time;

import io.gantry.common.time.Clock;
import java.util.SplittableRandom;

/** A machine's clock, which can be skewed. */
public final class Host {
    private final String name;
    private final EventQueue eventQueue;
    private final SplittableRandom random;
    private long skewMillis;

    public Host(String name, EventQueue eventQueue, SplittableRandom random) {
        this.name = name;
        this.eventQueue = eventQueue;
        this.random = random;
    }

    public String name() {
        return name;
    }

    EventQueue eventQueue() {
        return eventQueue;
    }

    SplittableRandom random() {
        return random;
    }

    /**
     * Sets the wall clock.
     *
     * @param millis ahead of the right time; may be negative
     */
    public void skew(long millis) {
        skewMillis = millis;
    }

    /** The clock that programs on this machine read. */
    public Clock clock() {
        return new Clock() {
            @Override
            public long nowMillis() {
                return eventQueue.nowMillis() + skewMillis;
            }

            @Override
            public long nanoTime() {
                return eventQueue.nowNanos();
            }
        };
    }
}
