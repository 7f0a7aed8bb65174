package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.check.Check;
import io.gantry.common.model.FileSystemKey;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.efs.core.FileSystemDeletions;
import io.gantry.control.services.efs.core.FileSystemDeletions.Deletion;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/** Tells a worker with the shared directory of each deleted file system, once in a session. */
final class FileSystemDeletionUpdates {
    private static final int MAX_PER_MESSAGE = 500;

    private long nextNumber;

    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    static boolean changed(State before, State after) {
        return before.get(FileSystemDeletions.TABLE) != after.get(FileSystemDeletions.TABLE);
    }

    /** The messages to send. Only the home account's workers learn of other accounts' deletions. */
    List<AcsMessage> next(State root, ClusterState own, Worker worker) {
        if (!worker.attributes().containsKey(FileSystemKey.CAPABILITY)) {
            return List.of();
        }
        List<Deletion> unsent = root.get(FileSystemDeletions.TABLE)
                .streamFrom(nextNumber)
                .map(Map.Entry::getValue)
                .toList();
        if (unsent.isEmpty()) {
            return List.of();
        }
        nextNumber = unsent.getLast().number() + 1;
        String account = Check.present(own.realm(), "realm").account();
        boolean home = account.equals(Check.present(root.realm(), "realm").account());
        return unsent.stream()
                .map(Deletion::key)
                .filter(key -> home || key.account().equals(account))
                .gather(Gatherers.windowFixed(MAX_PER_MESSAGE))
                .<AcsMessage>map(AcsMessage.GantryFileSystemDeletionMessage::new)
                .toList();
    }
}
