package io.gantry.worker.volume;

import io.gantry.common.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The worker's settings for volumes.
 *
 * @param directory holds the volumes of this worker alone
 * @param freezeLimit how long a snapshot may block the writes to a volume
 * @param ceph null if all its volumes are on its own disk
 */
public record VolumeSettings(
        Path directory, Duration freezeLimit, @Nullable CephSettings ceph) {
    public static VolumeSettings from(Settings settings, Path dataDirectory) {
        Duration limit = settings.duration("VOLUME_FREEZE_LIMIT", Duration.ofSeconds(30));
        if (limit.toMillis() < 1) {
            settings.refuse("VOLUME_FREEZE_LIMIT", "expected more than 0");
        }
        return new VolumeSettings(
                settings.path("VOLUME_DIR", defaultDirectory(dataDirectory)).toAbsolutePath(),
                limit,
                CephSettings.from(settings));
    }

    /** The size of the file system that holds the directory, which need not exist yet. */
    public long capacityGib() {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing.toFile().getTotalSpace() >> 30;
    }

    public static Path defaultDirectory(Path dataDirectory) {
        return dataDirectory.resolve("volumes");
    }
}
