package io.gantry.control.aws.blob;

import io.gantry.common.check.Check;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.ContentState;
import io.gantry.control.aws.core.UnknownBlobs;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the content that no service uses, and measures the rest for the quota. */
public final class ContentSweeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ContentSweeper.class);
    private static final Duration PERIOD = Duration.ofSeconds(30);

    private final NodeContext node;
    private final List<ServiceModule> modules;
    private final BlobSweeper sweeper;
    private final Thread thread = Thread.ofVirtual().name("content-sweeper").unstarted(this::run);

    public ContentSweeper(NodeContext node, List<ServiceModule> modules) {
        this.node = node;
        this.modules = modules;
        this.sweeper = new BlobSweeper(node, Content.IDS, this::measureBlobs);
    }

    private Stream<String> measureBlobs(State root) {
        var used = new HashSet<Content>();
        var bytesByAccount = new HashMap<String, Long>();
        for (State region : root.everywhere().toList()) {
            long bytes = modules.stream()
                    .flatMap(module -> module.contents(region))
                    .filter(used::add)
                    .mapToLong(Content::size)
                    .sum();
            bytesByAccount.merge(Check.present(region.realm(), "realm").account(), bytes, Long::sum);
        }
        node.storage().limits().measured(bytesByAccount);
        return used.stream().flatMap(Content::blobs);
    }

    /** Sweeps periodically. */
    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                try {
                    sweep();
                } catch (IOException | RuntimeException | Error failed) {
                    log.atWarn().setCause(failed).log("sweeping the object store failed and will be retried");
                }
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sweeps once, if this installation may have written content. */
    public void sweep() throws IOException {
        State state = node.replica().state();
        if (ContentState.key(state) != null || UnknownBlobs.find(state) != null) {
            sweeper.sweep(root -> root.everywhere()
                    .anyMatch(region -> modules.stream().anyMatch(module -> module.mayAdoptContent(region))));
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
