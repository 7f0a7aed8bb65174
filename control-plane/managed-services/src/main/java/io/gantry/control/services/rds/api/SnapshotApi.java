package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.rds.core.Backups;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DatabaseServers;
import io.gantry.control.services.rds.core.DbSnapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Serves the snapshots of DB instances, or those of DB clusters. */
record SnapshotApi(RowKind<DbSnapshot> kind, RowKind<Database> sources) {
    static final int MAX_NAME_LENGTH = 255;

    void declare(
            ServiceApi service,
            Class<? extends SdkPojo> create,
            Class<? extends SdkPojo> describe,
            Class<? extends SdkPojo> attributes,
            Class<? extends SdkPojo> delete) {
        service.write(create, this::create).creates(kind.resource()).on(sources.resource());
        service.read(describe, this::describe).on(kind.resource()).withoutEffect("IncludeShared", "IncludePublic");
        service.read(attributes, (context, request) -> {
                    Map<String, Object> members =
                            kind.identity(context.scope(), kind.resource().get(context, request));
                    members.put(
                            kind.noun() + "Attributes",
                            List.of(Map.of("AttributeName", "restore", "AttributeValues", List.of())));
                    return SdkModels.response(request.getClass(), Map.of(kind.noun() + "AttributesResult", members));
                })
                .on(kind.resource());
        service.write(delete, this::delete).on(kind.resource());
    }

    private SdkPojo create(RequestContext context, SdkPojo request) {
        boolean ofBackup = kind.nameIn(request).matches("awsbackup:job-[0-9a-fA-F-]{36}");
        String name = ofBackup ? kind.nameIn(request) : kind.newName(request, MAX_NAME_LENGTH);
        var stored = kind.create(context, request, commands -> {
            Resource<Database> source = sources.resource().get(context, request);
            INVALID.unless(source.model().data() != null, "Take a snapshot of the DB cluster instead.");
            ServerView server = DatabaseServers.of(context.state(), source);
            String obstacle = source.model().intent().deleting() ? "It is being deleted." : server.snapshotObstacle();
            sources.invalidState().unless(obstacle == null, String.valueOf(obstacle));
            var row = Backups.row(
                    source,
                    ofBackup ? "awsbackup" : "manual",
                    name,
                    context.node().clock().nowMillis());
            commands.add(Backups.SNAPSHOTS.start(server, row));
            return RequestMembers.tags(request).isEmpty() ? row : row.withTags(Map.of());
        });
        return kind.respond(request, DatabaseViews.snapshot(context.scope(), kind, stored));
    }

    private SdkPojo describe(RequestContext context, SdkPojo request) {
        Map<String, Function<Resource<DbSnapshot>, @Nullable String>> filters = new HashMap<>();
        Stream.of("db-instance-id", "db-cluster-id")
                .forEach(name -> filters.put(name, row -> row.model().sourceName()));
        Stream.of("db-snapshot-id", "db-cluster-snapshot-id").forEach(name -> filters.put(name, RowIds::name));
        filters.put("dbi-resource-id", row -> row.model().source().resourceId());
        filters.put("snapshot-type", row -> row.model().type());
        filters.put("engine", row -> row.model().source().settings().engine());
        return kind.describe(
                context,
                request,
                RdsResources.filter(request, filters).and(row -> isRequested(request, row)),
                row -> DatabaseViews.snapshot(context.scope(), kind, row));
    }

    private boolean isRequested(SdkPojo request, Resource<DbSnapshot> row) {
        return matches(sources.nameIn(request), row.model().sourceName())
                && matches(
                        RequestMembers.text(request, "SnapshotType"),
                        row.model().type())
                && matches(
                        RequestMembers.text(request, "DbiResourceId", "DbClusterResourceId"),
                        row.model().source().resourceId());
    }

    private static boolean matches(String wanted, String value) {
        return wanted.isEmpty() || wanted.equalsIgnoreCase(value);
    }

    private SdkPojo delete(RequestContext context, SdkPojo request) {
        Reply earlier = context.earlierReply();
        Resource<?> row = ((ResourceCommands.Stored)
                        (earlier != null
                                ? earlier
                                : kind.withOwnErrors(() -> context.commit(Backups.SNAPSHOTS.deletion(
                                        context.state(), kind.resource().get(context, request))))))
                .resource();
        Map<String, Object> view = DatabaseViews.snapshot(
                context.scope(),
                kind,
                new Resource<>(
                        row.id(),
                        row.version(),
                        row.createdAtMillis(),
                        0,
                        (DbSnapshot) row.model(),
                        row.tags(),
                        List.of()));
        view.put("Status", "deleted");
        return kind.respond(request, view);
    }
}
