package io.gantry.control.admin.backup;

import io.gantry.common.config.Amount;
import io.gantry.common.config.Settings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When the control plane is backed up, and for how long backups are kept.
 *
 * @param interval null if backups are made only on request
 */
public record BackupConfig(@Nullable Duration interval, Duration retention) {
    public static final BackupConfig DEFAULT = new BackupConfig(null, Duration.ofDays(7));

    private static final Duration MIN_DURATION = Duration.ofSeconds(10);
    private static final Duration MAX_DURATION = Duration.ofDays(3650);
    private static final int MAX_BACKUPS = 1_000;

    /** Reads the settings. Only an external store gets scheduled backups by default. */
    public static BackupConfig from(Settings settings, boolean externalStore) {
        Duration retention = settings.duration("BACKUP_RETENTION", DEFAULT.retention);
        if (!isInRange(retention)) {
            settings.refuse("BACKUP_RETENTION", "must be from 10s to 3650d");
            return DEFAULT;
        }
        String text = settings.text("BACKUP_INTERVAL", externalStore ? "6h" : "never");
        if (text.equalsIgnoreCase("never")) {
            return new BackupConfig(null, retention);
        }
        Duration interval = Amount.duration(text);
        if (interval == null || !isInRange(interval)) {
            settings.refuse("BACKUP_INTERVAL", "must be never, or from 10s to 3650d");
        } else if (retention.dividedBy(interval) > MAX_BACKUPS) {
            settings.refuse("BACKUP_RETENTION", "may be at most %d times backup-interval".formatted(MAX_BACKUPS));
        }
        return new BackupConfig(interval, retention);
    }

    private static boolean isInRange(Duration duration) {
        return duration.compareTo(MIN_DURATION) >= 0 && duration.compareTo(MAX_DURATION) <= 0;
    }
}
