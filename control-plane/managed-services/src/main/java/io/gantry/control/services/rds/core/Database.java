package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Passwords;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DBCluster;

/**
 * A DB instance or a DB cluster.
 *
 * @param settings also those of a cluster, as far as an instance has them; without password and tags
 * @param cluster the other settings of a cluster; null for an instance
 * @param data null for the instance of a cluster
 */
public record Database(
        String resourceId,
        CreateDbInstanceRequest settings,
        @Nullable DBCluster cluster,
        @Nullable Data data,
        Intent intent,
        @Nullable Deletion deletion) {
    /**
     * What belongs to its server.
     *
     * @param domain follows its name in its host name
     * @param secret the name of the secret with the managed password, if any
     * @param restoredFrom the id of the EBS snapshot, if any
     */
    public record Data(
            String domain,
            Passwords passwords,
            @Nullable String secret,
            @Nullable String restoredFrom) {}

    /** What a deletion keeps. The final snapshot is the id of a row. */
    public record Deletion(@Nullable String finalSnapshot, boolean keepsBackups) {}

    public RdsEngine engine() {
        return Check.present(RdsEngine.find(settings.engine()), resourceId);
    }

    public String majorVersion() {
        return Check.present(engine().program().majorOf(settings.engineVersion()), resourceId);
    }

    /** Short enough for the name of a load balancer. */
    public String serverId() {
        return resourceId.replace("cluster-", "db-").toLowerCase(Locale.ROOT);
    }

    public Database with(Intent next) {
        return new Database(resourceId, settings, cluster, data, next, deletion);
    }
}
