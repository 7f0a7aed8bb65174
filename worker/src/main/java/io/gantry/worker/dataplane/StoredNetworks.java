package io.gantry.worker.dataplane;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.MalformedMessageException;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.PatchLog;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.worker.migration.NetworksFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest desired state of VPCs, balancers, zones and Service Connect, for a worker that restarts while no node
 * answers. Applying an outdated one would disconnect newer tasks, so the file is written before its state is applied,
 * or else deleted. It is a {@link PatchLog} whose header is the boot id, and needs no fsync: no task outlives the
 * machine.
 */
final class StoredNetworks {
    private static final Logger log = LoggerFactory.getLogger(StoredNetworks.class);

    private final Path file;
    private final String bootId;
    private final PatchLog.Writer<GantryNetworkMessage> writer;
    private List<?> balancerNodes = List.of();

    StoredNetworks(Path file, String bootId) {
        this.file = file;
        this.bootId = bootId;
        writer = new PatchLog.Writer<>(file);
    }

    void write(GantryNetworkMessage message) {
        List<?> ids = message.balancers().stream().map(BalancerNode::identity).toList();
        try {

            if (!ids.equals(balancerNodes) || !writer.append(message)) {
                writer.rewrite(bootId, message);
            }
            balancerNodes = ids;
        } catch (IOException failure) {
            if (file.toFile().delete()) {
                log.atWarn().addKeyValue("error", failure.toString()).log("networks not stored");
            }
        }
    }

    /**
     * Null if there is none of this boot, or if it lacks one of the running {@code awsvpc} tasks, which it would
     * disconnect.
     */
    @Nullable GantryNetworkMessage read(Set<String> taskIds) {
        try {
            GantryNetworkMessage message = new PatchLog.Reader<>(file, GantryNetworkMessage.class).read(bootId);
            message = message == null ? NetworksFile.read(file, bootId) : message;
            return message != null && tasksOf(message).containsAll(taskIds) ? message : null;
        } catch (NoSuchFileException none) {
            return null;
        } catch (IOException | MalformedMessageException unreadable) {
            log.atWarn().addKeyValue("path", file).log("stored networks cannot be read, ignored");
            return null;
        }
    }

    private static Set<String> tasksOf(GantryNetworkMessage message) {
        return message.vpcs().stream()
                .flatMap(vpc -> vpc.interfaces().stream())
                .map(VpcNetwork.Interface::task)
                .collect(Collectors.toSet());
    }
}
