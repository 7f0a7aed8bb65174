package io.gantry.control.services.rds.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerSpec;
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
 * @param reader null unless it joined a cluster that had an instance
 * @param pending null unless changes wait for the maintenance window
 */
public record Database(
        String resourceId,
        CreateDbInstanceRequest settings,
        @Nullable DBCluster cluster,
        @Nullable Data data,
        Intent intent,
        @Nullable Deletion deletion,
        @Nullable Reader reader,
        @Nullable PendingChanges pending) {
    /**
     * What belongs to its server.
     *
     * @param domain follows its name in its host name
     * @param secret the name of the secret with the managed password, if any
     * @param restoredFrom the id of the EBS snapshot, if any
     * @param recovery what follows that snapshot, for a restore to a point in time
     */
    public record Data(
            String domain,
            Passwords passwords,
            @Nullable String secret,
            @Nullable String restoredFrom,
            @Nullable Recovery recovery) {}

    /**
     * The archived WAL that a new server replays.
     *
     * @param server the source
     * @param sinceMillis the start of the snapshot
     */
    public record Recovery(String server, int span, long sinceMillis, ServerSpec.Target target) {}

    /**
     * How an instance joined its cluster.
     *
     * @param second which of the cluster's two places it has
     * @param sequence higher than that of the other instance
     * @param epoch that of the server's roles then
     */
    public record Reader(boolean second, int sequence, int epoch) {}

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

    /** Null unless it is the instance of a cluster. */
    @Nullable String slot() {
        String of = settings.dbClusterIdentifier();
        return of == null ? null : ClusterMembers.slot(of, reader != null && reader.second());
    }

    /** For how long its backups are kept. A single copy is backed up whatever it asks for. */
    public int retentionDays(View view) {
        Resource<Server> server = EngineState.SERVERS.find(view, serverId());
        return Math.max(
                settings.backupRetentionPeriod(),
                server != null && server.model().status().singleCopy() ? 1 : 0);
    }

    /** Whether its WAL is to be archived. */
    public boolean archives(View view) {
        return engine().program() == Engine.POSTGRES && retentionDays(view) > 0;
    }

    /** Null unless its server has yet to reach a point in time. */
    public @Nullable Recovery recovery(View view) {
        Resource<Server> server = EngineState.SERVERS.find(view, serverId());
        return data == null || (server != null && server.model().initialized()) ? null : data.recovery();
    }

    public Database with(Intent next) {
        return new Database(resourceId, settings, cluster, data, next, deletion, reader, pending);
    }

    /** Its settings with the pending changes. */
    public CreateDbInstanceRequest wantedSettings() {
        return pending == null ? settings : pending.appliedTo(settings);
    }

    /** Keeps what the server runs with, and makes this database's own values pending if they differ. */
    public Database deferring(PendingChanges running) {
        PendingChanges wanted = PendingChanges.of(settings);
        return new Database(
                resourceId,
                running.appliedTo(settings),
                cluster,
                data,
                intent,
                deletion,
                reader,
                wanted.equals(running) ? null : wanted);
    }

    Database modified(CreateDbInstanceRequest next, @Nullable PendingChanges left) {
        return new Database(
                resourceId, next, cluster, data, intent.to(intent.goal(), "modifying"), deletion, reader, left);
    }
}
