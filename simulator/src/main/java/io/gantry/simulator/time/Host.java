package io.gantry.simulator.time;

import io.gantry.common.time.Clock;
import java.util.SplittableRandom;

/** A machine's clock, which can be skewed. */
public final class Host {
    private final String name;
    private final Agenda agenda;
    private final SplittableRandom random;
    private long skewMillis;

    public Host(String name, Agenda eventQueue, SplittableRandom random) {
        this.name = name;
        this.agenda = eventQueue;
        this.random = random;
    }

    public String name() {
        return name;
    }

    Agenda agenda() {
        return agenda;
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
                return agenda.nowMillis() + skewMillis;
            }

            @Override
            public long nanoTime() {
                return agenda.nowNanos();
            }
        };
    }
}
