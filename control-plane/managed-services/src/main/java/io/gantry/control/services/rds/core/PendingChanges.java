package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;

/**
 * The values that a database gets in its next maintenance window, because they restart it.
 *
 * @param instanceClass null for a cluster
 */
public record PendingChanges(@Nullable String instanceClass, List<String> logExports) {
    public PendingChanges {
        logExports = List.copyOf(logExports);
    }

    /** The values that some settings have. */
    public static PendingChanges of(CreateDbInstanceRequest settings) {
        return new PendingChanges(settings.dbInstanceClass(), settings.enableCloudwatchLogsExports());
    }

    public CreateDbInstanceRequest appliedTo(CreateDbInstanceRequest settings) {
        return settings.toBuilder()
                .dbInstanceClass(instanceClass)
                .enableCloudwatchLogsExports(logExports)
                .build();
    }

    /** Release 0.4.0 stored any text as a window. One that is not valid counts as the default. */
    static boolean isInWindow(Database database, long nowMillis) {
        MaintenanceWindow window =
                MaintenanceWindow.parse(Objects.toString(database.settings().preferredMaintenanceWindow(), ""));
        return (window == null || window.length().isZero()
                        ? Check.present(MaintenanceWindow.parse(MaintenanceWindow.DEFAULT), "window")
                        : window)
                .contains(nowMillis);
    }
}
