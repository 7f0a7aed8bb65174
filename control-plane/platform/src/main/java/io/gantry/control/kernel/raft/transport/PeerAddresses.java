package io.gantry.control.kernel.raft.transport;

import io.gantry.common.http.BackgroundLookups;
import io.gantry.common.time.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.netty.util.NetUtil;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.NetUtils;

/**
 * Resolves the {@code host:port} of peers in the background and keeps each last known address, so that a DNS outage
 * does not stop elections or replication. Such an address may be another node's by now, so each request must name its
 * recipient.
 */
public final class PeerAddresses {
    /** One for the process, like the JVM's DNS cache behind it. */
    public static final PeerAddresses SYSTEM = new PeerAddresses(NetUtils::createSocketAddr, Clock.system());

    private final Function<String, InetSocketAddress> resolver;
    private final Clock clock;
    private final BackgroundLookups<InetSocketAddress> lookups = new BackgroundLookups<>(this::lookUp);
    private final Map<String, Long> firstStartNanos = new ConcurrentHashMap<>();

    /** The resolver may block; it returns an unresolved address if the lookup fails. */
    PeerAddresses(Function<String, InetSocketAddress> resolver, Clock clock) {
        this.clock = clock;
        this.resolver = resolver;
    }

    /** Starts a lookup unless one is in progress, and does not wait for it. */
    public void refresh(String address) {
        if (!isLiteral(address)) {
            var _ = startLookup(address);
        }
    }

    /**
     * Refreshes the address. Waits only if it is not known yet, and only until {@code timeout} after the first lookup
     * began.
     */
    public InetSocketAddress resolve(String address, Duration timeout) throws IOException {
        if (isLiteral(address)) {
            return resolver.apply(address);
        }
        CompletableFuture<?> lookup = startLookup(address);
        if (lookups.lastKnown(address) == null) {
            await(lookup, address, timeout);
        }
        InetSocketAddress resolved = lookups.lastKnown(address);
        if (resolved == null) {
            throw unresolved(address);
        }
        return resolved;
    }

    private static UnknownHostException unresolved(String address) {
        return new UnknownHostException("cannot resolve " + address);
    }

    private static boolean isLiteral(String address) {
        return NetUtil.createByteArrayFromIpAddressString(address.substring(0, address.lastIndexOf(':'))) != null;
    }

    private CompletableFuture<?> startLookup(String address) {
        firstStartNanos.putIfAbsent(address, clock.nanoTime());
        return lookups.refresh(address);
    }

    private InetSocketAddress lookUp(String address) throws UnknownHostException {
        InetSocketAddress result = resolver.apply(address);
        if (result.isUnresolved()) {
            throw unresolved(address);
        }
        return result;
    }

    private void await(CompletableFuture<?> lookup, String address, Duration timeout) throws IOException {
        try {
            long elapsed = clock.nanoTime() - Objects.requireNonNull(firstStartNanos.get(address));
            var _ = lookup.get(timeout.toNanos() - elapsed, TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw unresolved(address);
        } catch (ExecutionException failed) {
            throw IOUtils.toIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw IOUtils.toInterruptedIOException("resolving " + address, interrupted);
        }
    }
}
