package io.gantry.common.http;

import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Runs one lookup at a time for each name, and keeps its last successful result. Nothing is evicted, so the names must
 * be few.
 */
public final class BackgroundLookups<A> {
    /** A lookup that may block. */
    public interface Resolver<A> {
        A resolve(String name) throws UnknownHostException;
    }

    /** Not virtual threads, whose carriers a lookup would block in native code. */
    private static final Executor THREADS = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("resolver-", 0).factory());

    private final Resolver<A> resolver;
    private final Map<String, A> known = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<A>> lookups = new ConcurrentHashMap<>();

    public BackgroundLookups(Resolver<A> resolver) {
        this.resolver = resolver;
    }

    /** Starts a lookup unless one is in progress. Callers share the future: do not complete it. */
    public CompletableFuture<A> refresh(String name) {
        return lookups.compute(
                name,
                (_, last) -> last != null && !last.isDone()
                        ? last
                        : CompletableFuture.supplyAsync(() -> lookUp(name), THREADS));
    }

    public @Nullable A lastKnown(String name) {
        return known.get(name);
    }

    private A lookUp(String name) {
        try {
            A result = resolver.resolve(name);
            known.put(name, result);
            return result;
        } catch (UnknownHostException unknown) {
            // The JDK's message for a cached failure is only the name.
            throw new CompletionException(new UnknownHostException("cannot resolve " + name).initCause(unknown));
        }
    }
}
