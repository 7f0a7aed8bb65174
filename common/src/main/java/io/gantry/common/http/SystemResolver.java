package io.gantry.common.http;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.resolver.NameResolver;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Makes Vert.x resolve the names of nodes through the operating system, off its event loops. If a lookup fails or is
 * slow, the last known addresses are used.
 *
 * <p>The default resolver of Vert.x reads {@code /etc/hosts} and {@code resolv.conf} only once, and falls back to
 * public name servers. Its alternative blocks the event loop.
 */
public final class SystemResolver extends AddressResolverGroup<InetSocketAddress> {
    private static final long MAX_REFRESH_WAIT_MILLIS = 500;

    private final BackgroundLookups<List<InetAddress>> lookups;

    private SystemResolver(BackgroundLookups.Resolver<List<InetAddress>> resolver) {
        lookups = new BackgroundLookups<>(resolver);
    }

    /** Must be called before {@code vertx} is first used. Returns it. */
    public static Vertx install(Vertx vertx) {
        return install(vertx, host -> List.of(InetAddress.getAllByName(host)));
    }

    /** Uses reflection, because Vert.x has no resolver hook that applies to WebSockets. */
    public static Vertx install(Vertx vertx, BackgroundLookups.Resolver<List<InetAddress>> resolver) {
        try {
            Field group = NameResolver.class.getDeclaredField("resolverGroup");
            group.setAccessible(true);
            group.set(((VertxInternal) vertx).nameResolver(), new SystemResolver(resolver));
            return vertx;
        } catch (ReflectiveOperationException failure) {
            throw new LinkageError("cannot replace the resolver of Vert.x", failure);
        }
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor eventLoop) {
        return new InetNameResolver(eventLoop) {
            @Override
            protected void doResolve(String host, Promise<InetAddress> promise) {
                complete(promise, addresses(host).thenApply(List::getFirst));
            }

            @Override
            protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
                complete(promise, addresses(host));
            }
        }.asAddressResolver();
    }

    private CompletableFuture<List<InetAddress>> addresses(String host) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(List.of(literal));
        }
        List<InetAddress> known = lookups.lastKnown(host);
        CompletableFuture<List<InetAddress>> lookup = lookups.refresh(host);
        return known == null
                ? lookup
                : lookup.exceptionally(_ -> known)
                        .completeOnTimeout(known, MAX_REFRESH_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static <T> void complete(Promise<T> promise, CompletableFuture<T> result) {
        var _ = result.handle((value, failure) -> failure == null
                ? promise.trySuccess(value)
                : promise.tryFailure(Objects.requireNonNullElse(failure.getCause(), failure)));
    }
}
