package io.gantry.worker.dataplane;

import io.gantry.worker.dns.Forwarder;
import io.gantry.worker.dns.NameServer;
import io.gantry.worker.dns.Zones;
import io.gantry.worker.network.WiredNameServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.ResolverConfig;

/** Keeps the name servers in step with the desired state. Called on the main thread, except {@link #bindReleased}. */
final class ServedNames implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServedNames.class);
    private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");

    /** The namespace is identified by its inode, as a recreated router has the same path. */
    private record Endpoint(@Nullable Object namespace, String address, int port) {}

    private record Running(NameServer server, String resolvConfVersion) {}

    private final Map<Endpoint, Running> running = new HashMap<>();
    private final Map<Endpoint, NameServer> boundEarly = new ConcurrentHashMap<>();
    private volatile List<WiredNameServer> failed = List.of();
    private Set<String> errors = Set.of();

    /** A server that fails does not affect the others, and is tried again at the next call. */
    void reconcile(List<WiredNameServer> desired) {
        var current = new HashSet<Endpoint>();
        var failures = new TreeSet<String>();
        var unserved = new ArrayList<WiredNameServer>();
        for (WiredNameServer wired : desired) {
            try {
                Endpoint endpoint = endpoint(wired);
                current.add(endpoint);
                reconcile(endpoint, wired);
            } catch (IOException | RuntimeException failure) {
                failures.add(wired.address() + ':' + wired.port() + ": " + failure);
                unserved.add(wired);
            }
        }
        failed = unserved;
        boundEarly.forEach((endpoint, server) -> {
            if (!current.contains(endpoint) && boundEarly.remove(endpoint, server)) {
                server.close();
            }
        });
        running.forEach((endpoint, each) -> {
            if (!current.contains(endpoint)) {
                each.server().close();
            }
        });
        running.keySet().retainAll(current);
        if (!failures.isEmpty() && !failures.equals(errors)) {
            log.atWarn().addKeyValue("errors", failures).log("name servers not started, retrying");
        }
        errors = failures;
    }

    /** Binds the ports that were taken at the last reconcile. Queries wait in the sockets until the next one. */
    void bindReleased() {
        for (WiredNameServer wired : failed) {
            try {
                Endpoint endpoint = endpoint(wired);
                if (!boundEarly.containsKey(endpoint)) {
                    boundEarly.put(endpoint, bind(wired));
                }
            } catch (IOException | RuntimeException stillTaken) {
                // The next reconcile logs the cause.
            }
        }
    }

    private static Endpoint endpoint(WiredNameServer wired) throws IOException {
        String path = wired.namespace();
        Object inode = path == null
                ? null
                : Files.readAttributes(Path.of(path), BasicFileAttributes.class).fileKey();
        return new Endpoint(inode, wired.address(), wired.port());
    }

    private void reconcile(Endpoint endpoint, WiredNameServer wired) throws IOException {
        Running old = running.get(endpoint);
        String resolvConf = DataPlaneFiles.version(RESOLV_CONF);
        NameServer bound = old == null ? boundEarly.remove(endpoint) : old.server();
        NameServer server = bound == null ? bind(wired) : bound;
        running.put(endpoint, new Running(server, resolvConf));
        try {
            Zones zones = server.zones();
            if (wired.namespace() == null) {
                zones = zones.with(wired.publicZones(), List.of());
            } else {
                zones = zones.with(wired.privateZones(), wired.publicZones());
                if (old == null || !old.resolvConfVersion().equals(resolvConf)) {
                    zones = zones.forwardingTo(new Forwarder(new ResolverConfig().servers()));
                }
            }
            zones.checks().reconcile(wired.checks());
            server.serve(zones);
        } finally {
            if (old == null) {
                server.start();
            }
        }
    }

    private static NameServer bind(WiredNameServer wired) throws IOException {
        var address = new InetSocketAddress(wired.address(), wired.port());
        if (wired.namespace() == null) {
            return new NameServer(address);
        }
        try (var namespace = new NetworkNamespace(wired.namespace())) {
            return namespace.call(() -> {
                try {
                    return new NameServer(address);
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        }
    }

    @Override
    public void close() {
        reconcile(List.of());
    }
}
