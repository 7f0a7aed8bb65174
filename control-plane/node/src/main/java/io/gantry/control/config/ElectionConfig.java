package io.gantry.control.config;

import io.gantry.common.config.Settings;
import io.gantry.control.kernel.log.LogTiming;
import java.time.Duration;

/** Reads the settings that say when a leader is replaced. */
final class ElectionConfig {
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration MIN_HEARTBEAT = Duration.ofMillis(10);
    private static final int MIN_HEARTBEATS_PER_TIMEOUT = 5;

    private ElectionConfig() {}

    static LogTiming from(Settings settings) {
        Duration timeout = settings.duration("ELECTION_TIMEOUT", LogTiming.DEFAULT.election());
        if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
            settings.refuse("ELECTION_TIMEOUT", "must be from 100ms to 1m");
            return LogTiming.DEFAULT;
        }
        Duration max = timeout.dividedBy(MIN_HEARTBEATS_PER_TIMEOUT);
        Duration standard = LogTiming.DEFAULT.heartbeat();
        Duration heartbeat = settings.duration("HEARTBEAT_INTERVAL", max.compareTo(standard) < 0 ? max : standard);
        if (heartbeat.compareTo(MIN_HEARTBEAT) < 0 || heartbeat.compareTo(max) > 0) {
            settings.refuse(
                    "HEARTBEAT_INTERVAL",
                    "must be from 10ms to %dms, a fifth of the election timeout".formatted(max.toMillis()));
        }
        return new LogTiming(timeout, heartbeat, LogTiming.DEFAULT.submit());
    }
}
