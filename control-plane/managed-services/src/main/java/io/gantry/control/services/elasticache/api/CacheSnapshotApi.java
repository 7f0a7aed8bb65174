package io.gantry.control.services.elasticache.api;

import static io.gantry.control.services.elasticache.api.CacheResources.CLUSTERS;
import static io.gantry.control.services.elasticache.api.CacheResources.GROUPS;
import static io.gantry.control.services.elasticache.api.CacheResources.SNAPSHOTS;
import static io.gantry.control.services.engines.api.RowKind.COMBINATION;
import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.elasticache.core.Cache;
import io.gantry.control.services.elasticache.core.CacheSnapshot;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerSnapshots;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.kms.api.KeyMembers;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.CreateSnapshotRequest;
import software.amazon.awssdk.services.elasticache.model.DeleteSnapshotRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeSnapshotsRequest;
import software.amazon.awssdk.services.elasticache.model.NodeSnapshot;
import software.amazon.awssdk.services.elasticache.model.Snapshot;

/** Serves the snapshots of caches. */
final class CacheSnapshotApi {
    private static final int MAX_NAME_LENGTH = 255;
    private static final int MAX_RETENTION_DAYS = 35;

    private CacheSnapshotApi() {}

    static void declare(ServiceApi service) {
        var snapshot = SNAPSHOTS.resource();
        KeyMembers.onlyManaged(service.write(CreateSnapshotRequest.class, CacheSnapshotApi::create), "KmsKeyId")
                .creates(snapshot)
                .on(CLUSTERS.resource())
                .on(GROUPS.resource());
        service.read(DescribeSnapshotsRequest.class, CacheSnapshotApi::describe)
                .on(snapshot)
                .withoutEffect("ShowNodeGroupConfig");
        service.write(DeleteSnapshotRequest.class, CacheSnapshotApi::delete).on(snapshot);
    }

    /** Validates a cache's settings for daily snapshots. */
    static void validate(RequestContext context, CreateReplicationGroupRequest settings) {
        int days = settings.snapshotRetentionLimit();
        INVALID.unless(days >= 0 && days <= MAX_RETENTION_DAYS, "SnapshotRetentionLimit must be from 0 to 35.");
        if (days > 0) {
            INVALID.unless(
                    settings.snapshotWindow() == null || ServerSnapshots.isWindow(settings.snapshotWindow()),
                    "SnapshotWindow must have the form hh24:mi-hh24:mi.");
        }
    }

    /** The snapshot from which a request restores; null for none. */
    static @Nullable CacheSnapshot source(RequestContext context, SdkPojo request) {
        if (SNAPSHOTS.nameIn(request).isEmpty()) {
            return null;
        }
        Resource<CacheSnapshot> row = SNAPSHOTS.resource().get(context, request);
        String status = CacheState.SNAPSHOT_RULES.status(context.state(), row);
        SNAPSHOTS
                .invalidState()
                .unless(
                        status.equals(ServerView.AVAILABLE),
                        "The snapshot cannot be restored, because its status is " + status + '.');
        return row.model();
    }

    /** Adds the command that stores the final snapshot of a cache, and returns its id. */
    static String addFinal(
            RequestContext context, RowKind<Cache> kind, Resource<Cache> source, String name, List<Command> commands) {
        SNAPSHOTS.requireAbsent(context, RowKind.identifier("FinalSnapshotIdentifier", name, MAX_NAME_LENGTH));
        Resource<CacheSnapshot> row = manual(context, kind, source, name).withTags(source.tags());
        commands.add(new ResourceCommands.PutResource(row));
        return row.id();
    }

    private static Resource<CacheSnapshot> manual(
            RequestContext context, RowKind<Cache> kind, Resource<Cache> source, String name) {
        kind.invalidState()
                .unless(
                        CacheState.hasData(CacheState.server(context.state(), source))
                                && !source.model().intent().deleting(),
                        "There can be no snapshot, because the cache is not available.");
        return CacheSnapshot.row(
                context.state(), source, false, name, context.node().clock().nowMillis());
    }

    private static SdkPojo create(RequestContext context, CreateSnapshotRequest request) {
        String name = SNAPSHOTS.newName(request, MAX_NAME_LENGTH);
        RowKind<Cache> kind = CLUSTERS.nameIn(request).isEmpty() ? GROUPS : CLUSTERS;
        COMBINATION.unless(
                CLUSTERS.nameIn(request).isEmpty() != GROUPS.nameIn(request).isEmpty(),
                "Give either CacheClusterId or ReplicationGroupId.");
        Resource<CacheSnapshot> stored = SNAPSHOTS.create(context, request, commands -> {
            Resource<Cache> named = kind.resource().get(context, request);
            Resource<Cache> source = CacheState.holder(context.state(), named);
            Resource<CacheSnapshot> row = manual(context, kind, source, name);
            commands.add(CacheState.SNAPSHOT_RULES.start(CacheState.server(context.state(), source), row));
            CacheSnapshot taken = row.model();
            // Users look for it under the member that they have named.
            return CacheState.isGroup(named)
                    ? row
                    : row.withModel(new CacheSnapshot(
                            false, RowIds.name(named), taken.settings(), taken.serverId(), taken.ebsId()));
        });
        return SNAPSHOTS.respond(request, view(context.scope(), stored).build());
    }

    private static SdkPojo describe(RequestContext context, DescribeSnapshotsRequest request) {
        return SNAPSHOTS.describe(
                context,
                request,
                row -> matches(request.cacheClusterId(), row.model().cluster())
                        && matches(
                                request.replicationGroupId(),
                                row.model().settings().replicationGroupId())
                        && (matches(request.snapshotSource(), source(row.model()))
                                || matches(request.snapshotSource(), row.model().automated() ? "system" : "user")),
                row -> view(context.scope(), row).build());
    }

    private static boolean matches(@Nullable String wanted, @Nullable String value) {
        return wanted == null || wanted.isEmpty() || wanted.equalsIgnoreCase(value);
    }

    private static SdkPojo delete(RequestContext context, DeleteSnapshotRequest request) {
        Reply reply = Objects.requireNonNullElseGet(
                context.earlierReply(),
                () -> SNAPSHOTS.withOwnErrors(() -> context.commit(CacheState.SNAPSHOT_RULES.deletion(
                        context.state(), SNAPSHOTS.resource().get(context, request)))));
        Resource<?> row = ((ResourceCommands.Stored) reply).resource();
        var deleted = new Resource<>(
                row.id(), row.version(), row.createdAtMillis(), 0, (CacheSnapshot) row.model(), row.tags(), List.of());
        return SNAPSHOTS.respond(
                request,
                view(context.scope(), deleted).snapshotStatus("deleting").build());
    }

    private static String source(CacheSnapshot snapshot) {
        return snapshot.automated() ? "automated" : "manual";
    }

    private static Snapshot.Builder view(Scope scope, Resource<CacheSnapshot> row) {
        CacheSnapshot snapshot = row.model();
        String group = snapshot.settings().replicationGroupId();
        return ModelCopy.into(Snapshot.builder(), snapshot.settings())
                .snapshotName(RowIds.name(row))
                .arn(SNAPSHOTS.resource().arn(scope, row))
                .snapshotStatus(CacheState.SNAPSHOT_RULES.status(scope.state(), row))
                .snapshotSource(source(snapshot))
                .replicationGroupId(group == null ? null : group.toLowerCase(Locale.ROOT))
                .cacheClusterId(snapshot.cluster())
                .numCacheNodes(1)
                .nodeSnapshots(NodeSnapshot.builder()
                        .cacheClusterId(snapshot.cluster())
                        .cacheNodeId(CacheState.NODE_ID)
                        .snapshotCreateTime(Instant.ofEpochMilli(row.createdAtMillis()))
                        .build());
    }
}
