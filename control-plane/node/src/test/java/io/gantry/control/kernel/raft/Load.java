package io.gantry.control.kernel.raft;

import io.gantry.common.model.Resources;
import io.gantry.common.time.Await;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.state.Footprint;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/**
 * Threads that write one command after the other through whichever node is up, and keep account. Each command registers
 * the first revision of a family of its own, so applying it twice shows.
 */
final class Load {
    final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    final AtomicInteger unknown = new AtomicInteger();

    private final Supplier<List<RaftNode>> nodes;
    private final List<Thread> threads;
    private volatile boolean stopping;

    Load(Nodes nodes, int writers) {
        this(nodes::running, writers);
    }

    /** Writes through these nodes only. */
    Load(Supplier<List<RaftNode>> nodes, int writers) {
        this.nodes = nodes;
        this.threads = IntStream.range(0, writers)
                .mapToObj(i -> Thread.ofPlatform().daemon().start(() -> write(i)))
                .toList();
    }

    private void write(int writer) {
        for (int i = 0; !stopping; i++) {
            String family = "w" + writer + '-' + i;
            List<RaftNode> up = nodes.get();
            try {
                up.get(i % up.size()).submit(register(family)).get(10, TimeUnit.SECONDS);
                acknowledged.add(family);
            } catch (ExecutionException failed) {
                if (!(failed.getCause() instanceof LogUnavailable)) {
                    throw new AssertionError(failed);
                }
                unknown.incrementAndGet();
            } catch (InterruptedException | TimeoutException failed) {
                throw new AssertionError(failed);
            }
        }
    }

    private static Command register(String family) {
        return new DefinitionCommand.RegisterTaskDefinition(
                TaskDefinition.builder().family(family).build(),
                List.of(),
                new Footprint(Resources.NONE, List.of(), List.of()));
    }

    /** Waits for {@code more} acknowledgements from now on. */
    void await(int more) {
        int wanted = acknowledged.size() + more;
        Await.THREADS.until("writes go on", () -> acknowledged.size() >= wanted);
    }

    void stop() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
