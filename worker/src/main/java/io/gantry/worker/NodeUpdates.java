package io.gantry.worker;

import io.gantry.worker.docker.image.RegistryTrust;
import io.gantry.worker.session.KnownNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the list of nodes in each heartbeat to the endpoints and the container engine, off the loop. */
final class NodeUpdates implements Consumer<List<String>> {
    private static final Logger log = LoggerFactory.getLogger(NodeUpdates.class);

    private final KnownNodes nodes;
    private final @Nullable Path caFile;
    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile List<String> applied = List.of();

    NodeUpdates(KnownNodes nodes, @Nullable Path caFile) {
        this.nodes = nodes;
        this.caFile = caFile;
    }

    @Override
    public void accept(List<String> addresses) {
        if (!addresses.isEmpty() && !addresses.equals(applied) && !busy.getAndSet(true)) {
            Thread.startVirtualThread(() -> apply(addresses));
        }
    }

    private void apply(List<String> addresses) {
        try {
            nodes.update(addresses);
            if (caFile != null) {
                for (Path file : new RegistryTrust(Path.of("/")).extend(nodes.endpoints(), caFile)) {
                    log.atInfo().addKeyValue("path", file).log("the engine trusts another node");
                }
            }
            applied = addresses;
        } catch (IOException | IllegalArgumentException failure) {
            log.atWarn().addKeyValue("error", failure.toString()).log("the list of nodes is not applied, retrying");
        } finally {
            busy.set(false);
        }
    }
}
