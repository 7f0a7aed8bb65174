package io.gantry.control.services.ebs.core;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the {@link UnknownCopies} in Ceph. Only a restore leaves any, so each worker lists its pool once after each.
 */
public final class UnknownImages {
    /** The last request that a worker has answered. */
    public record Listed(WorkerId worker, long request) {}

    /** Identifies a copy without its worker. */
    public record Name(String volumeId, long generation) {}

    /** Adds the images that no other worker of the pool has reported. */
    public record Report(WorkerId worker, long request, List<UnknownCopies.Found> images) implements Command {}

    public static final Table<WorkerId, Listed> LISTED =
            Table.of("ebs.listedPools", Listed.class, Listed::worker, Table.Scope.INSTALLATION);

    private UnknownImages() {}

    static void declare(Schema.Builder schema) {
        schema.tables(LISTED).command("ebs.reportImages", FeatureLevel.V5, Report.class, UnknownImages::report);
    }

    /** Identifies the latest restore, unless the worker has listed its pool since. */
    public static Optional<Long> request(View view, WorkerId worker) {
        long restore = LostHistory.lastBeginMillis(view);
        return restore == 0 || new Listed(worker, restore).equals(view.get(LISTED, worker))
                ? Optional.empty()
                : Optional.of(restore);
    }

    /** The copies that the state has, whichever worker they are assigned to. */
    public static Set<Name> known(View view) {
        return Stream.concat(
                        view.get(EbsState.COPIES).values().map(VolumeCopy::key),
                        view.get(UnknownCopies.TABLE).values().map(UnknownCopies.UnknownCopy::key))
                .map(UnknownImages::nameOf)
                .collect(Collectors.toSet());
    }

    private static Name nameOf(VolumeCopy.Key key) {
        return new Name(key.volumeId(), key.generation());
    }

    private static Reply report(Tx tx, Report report) {
        Set<Name> known = known(tx);
        for (UnknownCopies.Found image : report.images()) {
            if (!known.contains(nameOf(image.key()))) {
                tx.put(UnknownCopies.TABLE, new UnknownCopies.UnknownCopy(image, tx.nowMillis()));
            }
        }
        tx.put(LISTED, new Listed(report.worker(), report.request()));
        return Reply.DONE;
    }
}
