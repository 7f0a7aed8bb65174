package io.gantry.common.time;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class SystemClock implements Clock {
    static final SystemClock INSTANCE = new SystemClock();

    private volatile long offsetMillis;

    private SystemClock() {}

    @Override
    public long nowMillis() {
        return System.currentTimeMillis() + offsetMillis;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long suspendedMillis() {
        try {
            String uptime = Files.readString(Path.of("/proc/uptime"));
            return (long) (Double.parseDouble(uptime.substring(0, uptime.indexOf(' '))) * 1000)
                    - nanoTime() / 1_000_000;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    void shift(long millis) {
        offsetMillis = millis;
    }
}
