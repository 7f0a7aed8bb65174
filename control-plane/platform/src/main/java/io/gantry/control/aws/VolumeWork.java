package io.gantry.control.aws;

import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.VolumeJob;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import java.util.List;

/**
 * The volumes and jobs that one service assigns to workers. Agent sessions call it for each account and region; no
 * method may block. If one throws {@code KeyUnavailableException}, the session sends nothing and tries again.
 */
public interface VolumeWork {
    /**
     * One worker, and one account and region.
     *
     * @param home whether that is the installation's home
     */
    record Scope(WorkerId worker, AccountRegion region, State state, boolean home) {}

    /**
     * Whether the assignments may differ between two states of one region. Called on the apply thread, so it only
     * compares tables.
     */
    boolean changed(State before, State after);

    default List<DesiredVolume> volumes(Scope scope) {
        return List.of();
    }

    /** A number, if the worker should list its Ceph pool. */
    default List<Long> poolRequests(Scope scope) {
        return List.of();
    }

    /** The unfinished jobs. The worker cancels a job that is no longer listed. */
    List<VolumeJob> jobs(Scope scope);

    /**
     * The commands that store what is new in a report, which also covers other services and regions. Reports are
     * repeated, so a command that fails is made again.
     */
    List<Command> reported(Scope scope, GantryVolumeStatusMessage report);
}
