package io.gantry.control.services.engines.plan;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fills the volume of a new standby of MySQL or MariaDB from a snapshot of the primary. Their dumps are no exact
 * copies: they round each {@code FLOAT}, for example.
 */
final class StandbySeeds {
    private static final String TAG = "aws:gantry:standby-seed";
    private static final long RETRY_MILLIS = 300_000;

    private StandbySeeds() {}

    private static boolean areUsed(ServerView view) {
        Engine engine = view.spec().version().engine();
        return engine == Engine.MYSQL || engine == Engine.MARIADB;
    }

    /** Whether a member must not start yet. */
    static boolean isAwaited(ServerView view, ServerCopy member) {
        EbsVolume volume = member.volume();
        return areUsed(view)
                && member.number() == view.server().roles().standby()
                && volume != null
                && member.isEmpty()
                && volume.data().source() == null;
    }

    /** Whether the standby has its snapshot, and waits for a worker. */
    static boolean isReady(ServerView view) {
        EbsVolume volume = view.standby().volume();
        return volume != null && view.standby().isEmpty() && volume.data().source() != null;
    }

    /** Whether the standby's data can never follow the primary, so that it needs a new volume. */
    static boolean isUseless(ServerView view, Observation seen) {
        return areUsed(view) && (seen.standby().is("outdated") || seen.standby().lacksData());
    }

    /** The next step for a standby that {@linkplain #isAwaited awaits} its data. */
    static Optional<Command> next(ServerView view) {
        ServerCopy standby = view.standby();
        Resource<EbsSnapshot> snapshot = find(view);
        if (snapshot == null) {
            boolean serves = view.server().roles().replication() != Roles.Replication.UNVERIFIED
                    && view.spec().intent().goal() == Intent.Goal.RUNNING
                    && isPrimaryUp(view)
                    && !view.primary().isLost(Long.MAX_VALUE);
            return serves
                    ? Optional.of(new Snapshots.Start(
                            Ec2Ids.derive(
                                    "snap",
                                    standby.key().name() + '/' + view.state().sequence()),
                            view.primary().volumeId(),
                            standby.key().name(),
                            Map.of(TAG, "true")))
                    : Optional.empty();
        }
        EbsSnapshot seed = snapshot.model();
        return Optional.ofNullable(EbsState.VOLUMES.find(view.state(), standby.volumeId()))
                .filter(_ -> seed.completed())
                .map(row -> new ResourceCommands.PutResource(
                        row.withModel(EbsVolume.of(row.model().spec(), seed))));
    }

    private static boolean isPrimaryUp(ServerView view) {
        String fault = view.server().status().fault();
        return fault == null || fault.equals(ServerView.INCOMPATIBLE);
    }

    /** Deletes the snapshot of a standby a while after it has failed, so that another one starts. */
    static Optional<Command> expiry(ServerView view, long nowMillis) {
        Resource<EbsSnapshot> snapshot = find(view);
        boolean isDue = snapshot != null
                && snapshot.model().failed()
                && nowMillis - snapshot.model().spec().completionTime().toEpochMilli() >= RETRY_MILLIS;
        return Optional.ofNullable(snapshot).filter(_ -> isDue).map(row -> new Snapshots.Delete(row.id()));
    }

    /** Deletes the snapshots of a member's volume that the present standby does not need. */
    static List<Command> tidy(ServerView view, ServerCopy member) {
        EbsVolume volume = view.standby().volume();
        boolean isNeeded = view.spec().intent().goal() != Intent.Goal.DELETED
                && volume != null
                && volume.data().status() != EbsVolume.Status.READY;
        Resource<EbsSnapshot> needed = isNeeded ? find(view) : null;
        return of(member)
                .filter(row -> !row.equals(needed))
                .<Command>map(row -> new Snapshots.Delete(row.id()))
                .toList();
    }

    /** Why the standby has no data yet; null if it has. */
    static @Nullable String obstacle(ServerView view) {
        Resource<EbsSnapshot> snapshot = find(view);
        String failure = snapshot == null ? null : snapshot.model().spec().stateMessage();
        if (!isAwaited(view, view.standby())) {
            return null;
        }
        if (snapshot == null && !isPrimaryUp(view)) {
            return "It waits until the primary serves.";
        }
        return failure == null
                ? "It waits for a snapshot of the primary."
                : "The snapshot of the primary has failed, and is tried again: " + failure;
    }

    private static @Nullable Resource<EbsSnapshot> find(ServerView view) {
        return of(view.primary())
                .filter(row ->
                        view.standby().key().name().equals(row.model().spec().description()))
                .min(Comparator.comparingLong(Resource::createdAtMillis))
                .orElse(null);
    }

    private static Stream<Resource<EbsSnapshot>> of(ServerCopy source) {
        return EbsState.snapshotsOf(source.state(), source.volumeId())
                .filter(row -> row.tags().containsKey(TAG));
    }
}
