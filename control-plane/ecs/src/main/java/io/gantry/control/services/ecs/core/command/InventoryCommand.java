package io.gantry.control.services.ecs.core.command;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import org.jspecify.annotations.Nullable;

/** The commands that add to the state what workers have, after a restore or a recovery. */
public interface InventoryCommand extends Command {
    /** Marks all workers of an account and region as unverified. */
    record ExpectInventories() implements InventoryCommand {}

    /** Lets a worker whose registration is lost register under its id, as an unverified one. */
    record ExpectWorker(WorkerId worker) implements InventoryCommand {}

    /** Gives each known volume the newer copy that an unverified worker has. */
    record AdoptVolumes(WorkerId worker) implements InventoryCommand {}

    /**
     * Adds a task that runs on an unverified worker to its service, if the service could place it there.
     *
     * @param lane as in a plan
     */
    record AdoptTask(
            ServiceKey service,
            long lane,
            long deployment,
            TaskCommand.Launch launch,
            TaskCommand.Start start,
            Existing existing)
            implements InventoryCommand {}

    /** The private address and the volume that a task already has, if it has any. */
    record Existing(@Nullable String address, VolumeCopy.@Nullable Key volume) {}

    /** Records that the state has all that it can adopt of a worker. */
    record VerifyWorker(WorkerId worker) implements InventoryCommand {}
}
