package io.gantry.worker.volume;

import io.gantry.common.config.Settings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The Ceph pool that holds a worker's new volumes. */
public record CephSettings(Path config, String pool) {

    public static final String POOL_FORM = "up to 80 letters, digits, dots, hyphens and underscores";

    /** Null without Ceph. */
    static @Nullable CephSettings from(Settings settings) {
        String config = settings.text("CEPH_CONFIG", "");
        String pool = settings.text("CEPH_POOL", "");
        if (config.isEmpty() != pool.isEmpty()) {
            settings.refuse(config.isEmpty() ? "CEPH_POOL" : "CEPH_CONFIG", "needs both ceph-config and ceph-pool");
        } else if (!pool.isEmpty() && !isPoolName(pool)) {
            settings.refuse("CEPH_POOL", "expected " + POOL_FORM);
        }
        return config.isEmpty()
                ? null
                : new CephSettings(settings.path("CEPH_CONFIG", Path.of(config)).toAbsolutePath(), pool);
    }

    public static boolean isPoolName(String pool) {
        return pool.matches("\\w[\\w.-]{0,79}");
    }
}
