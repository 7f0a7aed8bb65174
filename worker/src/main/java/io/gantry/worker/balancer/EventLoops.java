package io.gantry.worker.balancer;

import io.netty.channel.EventLoop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The event loops of one balancer. Each has its own connections and its own copy of the target groups. The first one
 * also checks the targets, reports on them, and serves UDP.
 */
final class EventLoops {
    final List<Balancer> all;

    /** The client connections and UDP flows of all loops. */
    final AtomicInteger clients = new AtomicInteger();

    EventLoops(BalancerServer.Environment environment, ContextInternal first) {
        Stream<ContextInternal> others = StreamSupport.stream(
                        first.owner().nettyEventLoopGroup().spliterator(), false)
                .filter(loop -> !loop.equals(first.nettyEventLoop()))
                .map(loop -> first.owner()
                        .contextBuilder()
                        .withEventLoop((EventLoop) loop)
                        .build());
        all = Stream.concat(Stream.of(first), others)
                .limit(environment.maxEventLoops())
                .map(context -> new Balancer(this, environment, context))
                .toList();
    }

    Balancer first() {
        return all.getFirst();
    }

    /**
     * Runs an action on each of these loops, at once on the caller's own. A loop runs the actions of one caller in
     * order. The result completes on the first loop.
     */
    <T> Future<List<T>> call(List<Balancer> loops, Function<Balancer, Future<T>> action) {
        Promise<List<T>> results = first().context.promise();
        Future.join(loops.stream()
                        .map(loop -> loop.context.succeededFuture().compose(_ -> action.apply(loop)))
                        .toList())
                .map(joined -> joined.<T>list())
                .onComplete(results);
        return results.future();
    }
}
