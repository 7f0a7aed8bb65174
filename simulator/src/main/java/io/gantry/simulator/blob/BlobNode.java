package io.gantry.simulator.blob;

import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.blob.ReplicatedBlobStore;
import io.gantry.control.peer.BlobCopy;
import io.gantry.control.peer.DataSync.Progress;
import io.gantry.simulator.net.Network;
import io.gantry.simulator.time.Coroutines;
import io.gantry.simulator.time.EventQueue;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A node with the real rules of the embedded store and of its copy, and with models of its disk and its calls. */
final class BlobNode {
    private static final long CALL_TIMEOUT_SECONDS = 5;
    private static final byte[] CONTENT = {1};

    private final String id;
    private final Cluster cluster;
    private final MemoryBlobStore disk = new MemoryBlobStore();
    private final ReplicatedBlobStore store;
    private Program program;

    /** What the nodes share. The members change on all nodes at once. */
    record Cluster(
            EventQueue events,
            Coroutines coroutines,
            Network network,
            SplittableRandom random,
            List<BlobNode> members,
            Consumer<Throwable> bugs) {
        Program newProgram(String host) {
            return new Program(new Host(host, events, random.split()), bugs);
        }
    }

    /** Work that may wait. */
    interface Work<T> {
        T run() throws IOException;
    }

    BlobNode(String id, Cluster cluster) {
        this.id = id;
        this.cluster = cluster;
        program = cluster.newProgram(id);
        store = new ReplicatedBlobStore(
                disk, () -> others().<ReplicatedBlobStore.Peer>map(Remote::new).toList(), cluster.coroutines());
    }

    String id() {
        return id;
    }

    boolean runs() {
        return program.alive();
    }

    void kill() {
        program.kill();
    }

    void start() {
        if (!runs()) {
            program = cluster.newProgram(id);
        }
    }

    boolean holds(String blob) {
        return disk.contains(blob);
    }

    CompletableFuture<String> put(String blob) {
        return begin(() -> {
            store.put(blob, CONTENT);
            return blob;
        });
    }

    CompletableFuture<byte[]> read(String blob) {
        return begin(() -> store.read(blob, 0, CONTENT.length));
    }

    /** Runs a pass of {@code DataSync}, without the encryption keys. */
    CompletableFuture<Progress> sync(List<String> used) {
        return begin(() -> new BlobCopy(store, this::listOthers).run(used.stream(), 0, Set::forEach))
                .exceptionally(failed -> Progress.failed(String.valueOf(failed.getMessage())));
    }

    private Stream<BlobNode> others() {
        return List.copyOf(cluster.members()).stream().filter(node -> !node.equals(this));
    }

    private Set<String> listOthers(List<String> silent) {
        var ids = new TreeSet<String>();
        for (BlobNode other : others().toList()) {
            try {
                ids.addAll(await(call(other, () -> other.disk.list(""))));
            } catch (IOException failed) {
                silent.add(other.id);
            }
        }
        return ids;
    }

    /** Runs work in this node's process. It fails if that does not run, or dies meanwhile. */
    private <T> CompletableFuture<T> begin(Work<T> work) {
        Program process = program;
        var result = new CompletableFuture<T>();
        if (!process.alive()) {
            return CompletableFuture.failedFuture(new IOException("connection refused"));
        }
        cluster.coroutines().begin(process, () -> {
            try {
                T value = work.run();
                if (process.alive()) {
                    result.complete(value);
                }
            } catch (IOException failed) {
                result.completeExceptionally(failed);
            }
            result.completeExceptionally(new IOException("connection reset"));
        });
        return result;
    }

    private <T> CompletableFuture<T> call(BlobNode other, Work<T> work) {
        var answer = new CompletableFuture<T>();
        cluster.network().stream(id, other.id).send(() -> {
            var _ = other.begin(work)
                    .whenComplete((value, failure) -> cluster.network().stream(other.id, id)
                            .send(() -> {
                                if (failure == null) {
                                    answer.complete(value);
                                } else {
                                    answer.completeExceptionally(failure);
                                }
                            }));
        });
        return answer;
    }

    private <T> T await(CompletableFuture<T> answer) throws IOException {
        try {
            return cluster.coroutines().await(answer, CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
        } catch (TimeoutException | InterruptedException late) {
            throw new IOException(late);
        }
    }

    /** Models {@code BlobPeers}. */
    private final class Remote implements ReplicatedBlobStore.Peer {
        private final BlobNode other;

        Remote(BlobNode other) {
            this.other = other;
        }

        @Override
        public CompletableFuture<?> replicate(String blob) {
            return call(other, () -> {
                if (!cluster.members().contains(BlobNode.this)) {
                    throw new IOException("The node is not a member.");
                }
                other.disk.put(blob, other.new Remote(BlobNode.this).fetch(blob));
                return blob;
            });
        }

        @Override
        public byte[] fetch(String blob) throws IOException {
            return await(call(other, () -> other.disk.read(blob, 0, CONTENT.length)));
        }
    }
}
