package io.gantry.launcher.local;

import io.gantry.common.config.Settings;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.worker.WorkerConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Reads the settings of a node or worker in a command that does not run it. */
public final class NodeSettings {
    private NodeSettings() {}

    public static ControlPlaneConfig read(Settings settings) {
        return ControlPlaneConfig.from(skipProcessSettings(settings));
    }

    public static WorkerConfig readWorker(Path file) {
        return WorkerConfig.from(skipProcessSettings(Settings.of(file, Map.of())));
    }

    /** The process reads these; unread, they would be reported as unknown. */
    private static Settings skipProcessSettings(Settings settings) {
        List.of("LOG_LEVEL", "CLOCK_OFFSET_FILE").forEach(settings::raw);
        return settings;
    }
}
