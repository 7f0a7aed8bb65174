package io.gantry.control.aws.core;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.kernel.state.Table;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one worker: an access key that acts only as the container instance it registers.
 *
 * @param name what operators call the worker
 * @param cluster the only cluster in which it may register
 * @param otherAccounts whether it may offer to run the Fargate tasks of other accounts
 * @param instance null until it has registered
 * @param revokedAtMillis 0 while the key is valid
 */
public record WorkerKey(
        AccessKey key,
        String name,
        AccountRegion region,
        String cluster,
        boolean otherAccounts,
        @Nullable WorkerId instance,
        long createdAtMillis,
        long revokedAtMillis) {
    /**
     * By access key id. A revoked key stays, so that its worker can be told why it is rejected; that of a terminated
     * machine only for a while.
     */
    public static final Table<String, WorkerKey> TABLE =
            Table.of("workerKeys", WorkerKey.class, WorkerKey::id, Table.Scope.INSTALLATION);

    public String id() {
        return key.id();
    }

    public boolean revoked() {
        return revokedAtMillis != 0;
    }

    public WorkerKey boundTo(WorkerId registered) {
        return new WorkerKey(key, name, region, cluster, otherAccounts, registered, createdAtMillis, revokedAtMillis);
    }

    public WorkerKey revokedAt(long nowMillis) {
        return new WorkerKey(key, name, region, cluster, otherAccounts, instance, createdAtMillis, nowMillis);
    }
}
