package io.gantry.simulator.volume;

import io.gantry.simulator.rule.InvariantViolation;
import io.gantry.simulator.time.Coroutines;
import io.gantry.simulator.time.EventQueue;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import io.gantry.worker.volume.WriterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One volume in Ceph, which is given to random workers far more often than they can attach it. Each runs the worker's
 * own {@link WriterRegistry}. Its calls are slow or fail, before or after they take effect; it pauses between any two,
 * and learns late that it has lost the volume.
 */
public final class SharedVolumeSimulation {

    public static final Duration LENGTH = Duration.ofMinutes(10);

    private static final int WORKERS = 3;

    private final SplittableRandom random;
    private final EventQueue events = new EventQueue();
    private final Coroutines coroutines = new Coroutines(events);
    private final Map<String, String> metadata = new TreeMap<>();
    private final Set<String> connected = new TreeSet<>();
    private final Set<String> blocklist = new HashSet<>();
    private final Set<String> mounted = new TreeSet<>();
    private final List<Worker> workers =
            IntStream.range(0, WORKERS).mapToObj(_ -> new Worker()).toList();
    private @Nullable Throwable failure;
    private long epochs;
    private int clients;
    private int attachments;

    public SharedVolumeSimulation(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns how many attachments succeeded, or throws {@link InvariantViolation}. */
    public int run() {
        var program = new Program(
                new Host("workers", events, random.split()), bug -> failure = failure == null ? bug : failure);
        workers.forEach(worker -> coroutines.begin(program, worker::run));
        assign();
        while (failure == null && events.next(LENGTH.toNanos())) {
            List<String> writers = mounted.stream()
                    .filter(client -> !blocklist.contains(client))
                    .toList();
            if (writers.size() > 1) {
                failure = new InvariantViolation(writers + " can all write").named("OneWriter");
            }
        }
        Throwable first = failure;
        program.kill();
        if (first != null) {
            throw first instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(first);
        }
        return attachments;
    }

    private void assign() {
        long epoch = ++epochs;
        Worker worker = workers.get(random.nextInt(WORKERS));
        events.after(delayNanos(), () -> worker.granted = Math.max(worker.granted, epoch));
        events.after(delayNanos() * 4, this::assign);
    }

    /** One in ten is a pause. */
    private long delayNanos() {
        return Duration.ofMillis(random.nextInt(10) == 0 ? random.nextInt(5_000) : 1 + random.nextInt(100))
                .toNanos();
    }

    private final class Worker implements WriterRegistry.Image {
        long granted;
        private long attached;
        private @Nullable String client;
        private List<String> addresses = List.of();

        void run() {
            try {
                while (true) {
                    try {
                        pause();
                        step();
                    } catch (IOException failed) {
                        // As on a worker, a client that has not been confirmed is closed before the next attempt.
                        if (attached == 0) {
                            close();
                        }
                    }
                }
            } catch (InterruptedException ended) {
                Thread.currentThread().interrupt();
            }
        }

        private void step() throws IOException, InterruptedException {
            if (attached != 0 && random.nextInt(20) == 0) {
                long epoch = attached;
                close();
                // Without this, it is a reboot.
                if (random.nextBoolean()) {
                    new WriterRegistry(this, epoch).release();
                }
            } else if (granted > attached) {
                long epoch = granted;
                addresses = new WriterRegistry(this, epoch).acquire(addresses, this::connect);
                attached = epoch;
                mounted.add(String.valueOf(client));
                attachments++;
            }
        }

        private List<String> connect() throws IOException, InterruptedException {
            clients++;
            String address = "client" + clients;
            client = address;
            call(() -> connected.add(address));
            return call(() -> List.copyOf(connected));
        }

        private void close() {
            connected.remove(String.valueOf(client));
            mounted.remove(String.valueOf(client));
            client = null;
            addresses = List.of();
            attached = 0;
        }

        private <T> T call(Supplier<T> effect) throws IOException, InterruptedException {
            pause();
            mayTimeOut();
            T result = effect.get();
            pause();
            mayTimeOut();
            return result;
        }

        private void mayTimeOut() throws IOException {
            if (random.nextInt(100) == 0) {
                throw new IOException("timed out");
            }
        }

        private void pause() throws InterruptedException {
            var over = new CompletableFuture<Boolean>();
            events.after(delayNanos(), () -> over.complete(true));
            try {
                coroutines.await(over, 1, TimeUnit.HOURS);
            } catch (ExecutionException | TimeoutException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        @Override
        public Map<String, String> metadata() throws IOException, InterruptedException {
            return call(() -> new TreeMap<>(metadata));
        }

        @Override
        public void set(String key, String value) throws IOException, InterruptedException {
            call(() -> metadata.put(key, value) == null);
        }

        @Override
        public void remove(String key) throws IOException, InterruptedException {
            call(() -> metadata.remove(key) == null);
        }

        @Override
        public void blocklist(String address) throws IOException, InterruptedException {
            call(() -> blocklist.add(address));
        }
    }
}
