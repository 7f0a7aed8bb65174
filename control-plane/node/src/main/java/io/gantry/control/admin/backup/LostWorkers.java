package io.gantry.control.admin.backup;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Edits a snapshot whose workers no longer exist, so that their tasks are replaced at once. */
public final class LostWorkers {
    private LostWorkers() {}

    /** Rewrites a snapshot file with all workers deregistered and their keys revoked. */
    public static void deregisterIn(Path snapshot) throws IOException {
        State state = deregister(Backup.read(snapshot));
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            SnapshotImage.beginningWith(state).writeTo(out);
        }
    }

    static State deregister(State saved) {
        State state = saved;
        for (WorkerKey key : saved.get(WorkerKey.TABLE).values().toList()) {
            if (key.instance() != null) {
                state = apply(state, key.region(), new WorkerKeyCommand.Revoke(key.id()));
            }
        }
        for (State region : state.everywhere().toList()) {
            AccountRegion owner = Check.present(region.realm(), "identity").home();
            for (Worker worker : ClusterState.of(region).workers().values().toList()) {
                if (worker.status() != Worker.Status.INACTIVE && !FargatePool.isProxy(worker)) {
                    state = apply(state, owner, new InstanceCommand.DeregisterWorker(worker.id(), true));
                }
            }
        }
        return state;
    }

    private static State apply(State state, AccountRegion region, Command command) {
        Command addressed = state.isHome(region) ? command : new Command.Within(region, command);
        return Transitions.apply(state, addressed, state.nowMillis()).state();
    }
}
