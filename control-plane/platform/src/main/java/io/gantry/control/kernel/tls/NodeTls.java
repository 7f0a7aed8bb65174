package io.gantry.control.kernel.tls;

import io.gantry.common.check.Check;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.tls.CertificateAuthority.Issued;
import io.gantry.control.kernel.tls.CertificateAuthority.Use;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A node's TLS identity and mode. The node's certificate exists only in memory and is renewed when it is used after a
 * third of its lifetime. Safe for use by many threads.
 */
public final class NodeTls {
    /**
     * A name in every node's certificate. A peer sends it as the server name to the API port, to get this certificate
     * rather than the operator's. It is never resolved.
     */
    public static final String PEER_NAME = "node.gantry.internal";

    private static final Duration LIFETIME = Duration.ofDays(90);

    private record Current(Issued issued, SSLContext context, Instant issuedAt) {}

    private final String node;
    private final List<String> hosts;
    private final Clock clock;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Map<Object, CompletableFuture<?>> plainConnections = new ConcurrentHashMap<>();
    private volatile TlsMode mode = TlsMode.OFF;
    private volatile @Nullable CertificateAuthority authority;
    private @Nullable Current current;

    /**
     * A node in mode OFF.
     *
     * @param hosts the names and addresses under which peers and clients reach the node
     */
    public NodeTls(String node, List<String> hosts, Clock clock) {
        this.node = node;
        this.hosts = Stream.concat(hosts.stream(), Stream.of(PEER_NAME)).toList();
        this.clock = clock;
    }

    /** A node that never uses TLS, for tests and tools. */
    public static NodeTls off() {
        return new NodeTls("none", List.of("localhost"), Clock.system());
    }

    /** Takes the authority and the mode from a node's files. */
    public NodeTls load(TlsFiles files) throws IOException {
        CertificateAuthority stored = files.readAuthority();
        TlsMode storedMode = files.readMode();
        if (stored != null) {
            update(stored, storedMode);
        } else if (storedMode != TlsMode.OFF) {
            throw new IOException(
                    "TLS is on, but %s has no ca-key.pem; copy it from another node".formatted(files.directory()));
        }
        return this;
    }

    /** Changes the mode and tells the listeners. */
    public void update(CertificateAuthority newAuthority, TlsMode newMode) {
        synchronized (this) {
            if (!newAuthority.equals(authority)) {
                current = null;
            }
            authority = newAuthority;
            mode = newMode;
        }
        listeners.forEach(Runnable::run);
    }

    /** Calls a listener after each {@link #update}, for example to close connections without TLS. */
    public void onUpdate(Runnable listener) {
        listeners.add(listener);
    }

    /** Registers a Raft connection without TLS, and returns what to run when it closes. */
    public Runnable registerPlainConnection() {
        var closed = new CompletableFuture<Boolean>();
        var key = new Object();
        plainConnections.put(key, closed);
        return () -> {
            plainConnections.remove(key);
            closed.complete(true);
        };
    }

    /** Completes once the connections that are registered now have closed. */
    public CompletableFuture<Boolean> plainConnectionsClosed() {
        return CompletableFuture.allOf(plainConnections.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> true);
    }

    /** The names and addresses under which the node is reached. */
    public List<String> hosts() {
        return hosts;
    }

    public TlsMode mode() {
        return mode;
    }

    /** The authority; null only in mode OFF. */
    public @Nullable CertificateAuthority authority() {
        return authority;
    }

    /** The node's current certificate and key. Needs an authority. */
    public Issued certificate() {
        return current().issued();
    }

    /** Presents the node's certificate and trusts only peers. Ask again for each connection. */
    public SSLContext peerContext() {
        return current().context();
    }

    /** An engine for one connection between peers, with mutual authentication. */
    public SSLEngine peerEngine(boolean client) {
        SSLEngine engine = peerContext().createSSLEngine();
        engine.setUseClientMode(client);
        engine.setNeedClientAuth(true);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        return engine;
    }

    private synchronized Current current() {
        Instant now = clock.now();
        Current known = current;
        if (known == null
                || now.isBefore(known.issuedAt().minus(Duration.ofHours(1)))
                || now.isAfter(known.issuedAt().plus(LIFETIME.dividedBy(3)))) {
            CertificateAuthority issuer = Check.present(authority, "certificate authority");
            Issued issued = issuer.issue(Use.NODE, node, hosts, now, LIFETIME);
            known = new Current(issued, context(issuer, issued), now);
            current = known;
        }
        return known;
    }

    private static SSLContext context(CertificateAuthority issuer, Issued issued) {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry(
                    "node", issued.key(), new char[0], new Certificate[] {issued.certificate(), issuer.certificate()});
            var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, new char[0]);
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(keys.getKeyManagers(), new TrustManager[] {PeerTrust.of(issuer.certificate())}, null);
            return context;
        } catch (IOException | GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
