package io.gantry.control.services.rds.api;

import static io.gantry.control.services.engines.api.RowKind.COMBINATION;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.rds.core.Backups;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.DbSnapshot;
import io.gantry.control.services.rds.core.RdsState;
import io.gantry.control.services.rds.core.RestoreWindows;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Serves the restores of DB instances to a point in time, or those of DB clusters. */
record PointInTimeApi(DatabaseApi targets, RowKind<Database> sources) {

    private static final ErrorType NOT_ENABLED = new ErrorType("PointInTimeRestoreNotEnabled");
    private static final ErrorType INVALID_RESTORE = new ErrorType("InvalidRestoreFault");

    /** The name of the source, also of a deleted one that is named by its resource id. */
    List<String> sourceName(Scope scope, SdkPojo request) {
        Resource<Database> source = findByResourceId(scope, request);
        return source != null
                ? List.of(RowIds.name(source))
                : RequestMembers.texts(request, "SourceDBInstanceIdentifier", "SourceDBClusterIdentifier");
    }

    private static String resourceId(SdkPojo request) {
        return RequestMembers.text(request, "SourceDbiResourceId", "SourceDbClusterResourceId");
    }

    /** A deleted database is known from the daily snapshots that it has kept. */
    private @Nullable Resource<Database> findByResourceId(Scope scope, SdkPojo request) {
        String id = resourceId(request);
        Stream<Resource<Database>> deleted = RdsState.SNAPSHOTS
                .list(scope.state(), "")
                .filter(row -> row.model().type().equals(DbSnapshot.AUTOMATED))
                .sorted(Comparator.comparingLong(row -> -row.createdAtMillis()))
                .map(row -> Resource.of(row.model().sourceId(), row.model().source()));
        return id.isEmpty()
                ? null
                : Stream.concat(RdsState.DATABASES.list(scope.state(), ""), deleted)
                        .filter(row -> row.model().resourceId().equalsIgnoreCase(id)
                                && row.id().equals(sources.id(RowIds.name(row))))
                        .findFirst()
                        .orElse(null);
    }

    SdkPojo restore(RequestContext context, SdkPojo request) {
        return targets.restore(context, request, () -> {
            Resource<Database> source = source(context.scope(), request);
            RestoreWindows.Restore restore = plan(context.state(), request, source);
            return new DatabaseApi.Origin(source.model(), restore.ebsId(), restore.recovery());
        });
    }

    private Resource<Database> source(Scope scope, SdkPojo request) {
        String name = RequestMembers.text(request, "SourceDBInstanceIdentifier", "SourceDBClusterIdentifier");
        String id = resourceId(request);
        COMBINATION.unless(
                name.isEmpty() != id.isEmpty(), "Name the source by either its identifier or its resource id.");
        Resource<Database> found = findByResourceId(scope, request);
        Resource<Database> source = found != null
                ? found
                : sources.resource().get(scope, name.isEmpty() ? "of the resource id " + id : name);
        Database database = source.model();
        COMBINATION.unless(database.data() != null, "Restore the DB cluster instead.");
        COMBINATION.unless(
                database.engine().program() == Engine.POSTGRES,
                "Gantry restores only PostgreSQL to a point in time, not %s. Restore a snapshot instead."
                        .formatted(database.engine().id()));
        NOT_ENABLED.unless(database.retentionDays(scope.state()) > 0, "The source has a BackupRetentionPeriod of 0.");
        return source;
    }

    private static RestoreWindows.Restore plan(View view, SdkPojo request, Resource<Database> source) {
        Instant time = (Instant) Optional.ofNullable(RequestMembers.valueOf(request, "RestoreTime"))
                .orElse(RequestMembers.valueOf(request, "RestoreToTime"));
        COMBINATION.unless(
                (time == null) == Boolean.TRUE.equals(RequestMembers.valueOf(request, "UseLatestRestorableTime")),
                "Specify either a time or UseLatestRestorableTime.");
        RestoreWindows all = RestoreWindows.of(view, source.model(), Backups.automated(view, source));
        List<RestoreWindows.Window> windows = all.windows();
        INVALID_RESTORE.unless(
                !all.archive().unverified(),
                "The control plane was restored, and is still reading the archive. Please try again.");
        INVALID_RESTORE.unless(
                !windows.isEmpty(),
                ("The source has no complete daily snapshot with archived WAL after it. "
                                + Objects.toString(all.archive().problem(), ""))
                        .strip());
        RestoreWindows.Restore restore =
                all.restore(time == null ? windows.getLast().toMillis() : time.toEpochMilli());
        if (restore == null) {
            throw INVALID_RESTORE.apply("The source cannot be restored to %s, only to the times %s."
                    .formatted(time, windows.stream().map(String::valueOf).collect(Collectors.joining(", and "))));
        }
        return restore;
    }
}
