package io.gantry.control.aws.blob;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.ContentState;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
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
        Set<Content> used =
                root.everywhere()
                        .flatMap(
                                region ->
                                        modules.stream().flatMap(module -> module.contents(region)))
                        .collect(Collectors.toSet());
        node.storage().limits().measured(used.stream().mapToLong(Content::size).sum());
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
                } catch (IOException | RuntimeException | AssertionError failed) {
                    log.atWarn()
                            .setCause(failed)
                            .log("sweeping the object store failed and will be retried");
                }
                Thread.sleep(PERIOD);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sweeps once, if this installation has ever written content. */
    public void sweep() throws IOException {
        if (ContentState.key(node.replica().state()) != null) {
            sweeper.sweep();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
