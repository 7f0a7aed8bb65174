package io.gantry.control.kernel.raft.transport;

import io.gantry.common.time.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.netty.util.NetUtil;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.NetUtils;

/**
 * Resolves the {@code host:port} of peers in the background and keeps each last known address, so
 * that a DNS outage does not stop elections or replication. Such an address may be another node's
 * by now, so each request must name its recipient.
 */
public final class PeerAddresses {
    /** One for the process, like the JVM's DNS cache behind it. */
    public static final PeerAddresses SYSTEM =
            new PeerAddresses(NetUtils::createSocketAddr, Clock.system());

    /** The latest lookup of a name, and when the first one began. */
    private record Lookup(CompletableFuture<?> done, long firstStartNanos) {}

    /** Not virtual threads, whose carriers a lookup would block in native code. */
    private final Executor threads =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("raft-resolver-", 0).factory());

    private final Function<String, InetSocketAddress> resolver;
    private final Clock clock;
    private final Map<String, InetSocketAddress> known = new ConcurrentHashMap<>();
    private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();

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
     * Refreshes the address. Waits only if it is not known yet, and only until {@code timeout}
     * after the first lookup began.
     */
    public InetSocketAddress resolve(String address, Duration timeout) throws IOException {
        if (isLiteral(address)) {
            return resolver.apply(address);
        }
        Lookup lookup = startLookup(address);
        if (!known.containsKey(address)) {
            await(lookup, address, timeout);
        }
        InetSocketAddress resolved = known.get(address);
        if (resolved == null) {
            throw unresolved(address);
        }
        return resolved;
    }

    private static UnknownHostException unresolved(String address) {
        return new UnknownHostException("cannot resolve " + address);
    }

    private static boolean isLiteral(String address) {
        return NetUtil.createByteArrayFromIpAddressString(
                        address.substring(0, address.lastIndexOf(':')))
                != null;
    }

    private Lookup startLookup(String address) {
        return lookups.compute(
                address,
                (_, last) -> {
                    if (last != null && !last.done().isDone()) {
                        return last;
                    }
                    return new Lookup(
                            CompletableFuture.runAsync(() -> lookUp(address), threads),
                            last == null ? clock.nanoTime() : last.firstStartNanos());
                });
    }

    private void lookUp(String address) {
        InetSocketAddress result = resolver.apply(address);
        if (!result.isUnresolved()) {
            known.put(address, result);
        }
    }

    private void await(Lookup lookup, String address, Duration timeout) throws IOException {
        try {
            long elapsed = clock.nanoTime() - lookup.firstStartNanos();
            var _ = lookup.done().get(timeout.toNanos() - elapsed, TimeUnit.NANOSECONDS);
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
