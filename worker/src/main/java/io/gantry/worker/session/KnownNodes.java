package io.gantry.worker.session;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * A worker's configured endpoints, followed by the other nodes that the control plane has named. A worker whose
 * endpoints include no node's own address is behind a proxy, and learns nothing.
 */
public final class KnownNodes {
    private static final Logger log = LoggerFactory.getLogger(KnownNodes.class);

    /** The nodes are valid only with the endpoints through which they were learned. */
    private record Stored(List<URI> configured, List<URI> nodes) {}

    private final Path file;
    private final List<URI> configured;
    private final CopyOnWriteArrayList<URI> endpoints;
    private volatile List<URI> stored;

    public KnownNodes(List<URI> configured, Path file) {
        this.file = file;
        this.configured = List.copyOf(configured);
        endpoints = new CopyOnWriteArrayList<>(configured);
        stored = read();
        add(stored);
    }

    private List<URI> read() {
        try {
            Stored found = AcsJson.mapper().readValue(Files.readAllBytes(file), Stored.class);
            return found.configured().equals(configured) ? found.nodes() : List.of();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException | JacksonException unreadable) {
            log.atWarn().addKeyValue("path", file).log("the list of nodes is unreadable; ignored");
            return List.of();
        }
    }

    /**
     * A view that only grows, so an index stays valid on any thread. A removed node leaves it at the worker's next
     * start.
     */
    public List<URI> endpoints() {
        return Collections.unmodifiableList(endpoints);
    }

    /** The nodes that the control plane has named last; else the configured endpoints. */
    public List<URI> current() {
        List<URI> nodes = stored;
        return nodes.isEmpty() ? configured : nodes;
    }

    /** Takes the HOST:PORT of all current nodes. Blocks. */
    public synchronized void update(List<String> addresses) throws IOException {
        URI direct = endpoints.stream()
                .filter(endpoint -> addresses.contains(endpoint.getAuthority()))
                .findFirst()
                .orElse(null);
        if (direct == null) {
            return;
        }
        List<URI> nodes = addresses.stream()
                .map(address -> URI.create(direct.getScheme() + "://" + address))
                .toList();
        add(nodes);
        if (!nodes.equals(stored)) {
            WholeFile.write(file, AcsJson.mapper().writeValueAsBytes(new Stored(configured, nodes)));
            stored = nodes;
        }
    }

    private void add(List<URI> nodes) {
        for (URI node : nodes) {
            if (endpoints.stream().noneMatch(each -> each.getAuthority().equals(node.getAuthority()))) {
                endpoints.add(node);
            }
        }
    }
}
