package io.gantry.worker.docker.image;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.acs.ImagePull.Phase;
import io.gantry.common.acs.ImagePull.Status;
import io.gantry.common.disk.DiskHeadroom;
import io.gantry.common.time.Clock;
import io.gantry.worker.linux.DiskSpace;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls images before their tasks arrive, by the rules of a task's own pull. Urgent pulls start at once. The others run
 * one at a time, and start only while nothing else is pulled. No task shares or waits for any of them.
 */
public final class ImagePrefetcher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ImagePrefetcher.class);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** How often the engine is asked whether it still has an image. */
    private static final Duration RECHECK = Duration.ofMinutes(10);

    private static final Duration FIRST_RETRY = Duration.ofMinutes(1);
    private static final Duration MAX_RETRY = Duration.ofHours(6);
    private static final int MAX_RESULTS = 1_000;
    private static final int MAX_ERROR_LENGTH = 300;

    private final DockerImages ofTasks;
    private final DockerImages own;
    private final ContainerImages images;
    private final Supplier<@Nullable DiskSpace> disk;
    private final Clock clock;
    private final Set<Key> running = new HashSet<>();

    /** Outlive the list, so that a pull which leaves it and returns does not call the registry again. */
    private final SequencedMap<Key, Result> results = new LinkedHashMap<>();

    private List<ImagePull> wanted = List.of();
    private Consumer<List<Status>> reports = _ -> {};
    private @Nullable Thread poller;
    private volatile boolean closed;

    /** The images of a deployment change once, when they are pinned to digests. */
    private record Key(String arn, List<String> images) {
        static Key of(ImagePull pull) {
            return new Key(
                    pull.task().arn(),
                    pull.task().containers().stream()
                            .map(each -> String.valueOf(each.image()))
                            .toList());
        }
    }

    /**
     * The end of a pull.
     *
     * @param names the engine's names or ids for the images that are here, by container
     * @param error null if all were
     * @param pause until the next attempt or check
     */
    private record Result(
            Map<String, String> names, @Nullable String error, long atNanos, Duration pause) {}

    /** Pulls nothing while {@code disk}, that of the engine's images, is nearly full or unknown. */
    public ImagePrefetcher(
            DockerImages ofTasks, ContainerNeeds needs, Supplier<@Nullable DiskSpace> disk, Clock clock) {
        this.ofTasks = ofTasks;
        this.disk = disk;
        this.clock = clock;
        own = ofTasks.separate(this::requireRoom);
        images = new ContainerImages(own, needs, own.mirrors());
    }

    /** See {@link io.gantry.worker.runtime.ContainerRuntime#prefetch}. */
    public synchronized void update(List<ImagePull> pulls, Consumer<List<Status>> receiver) {
        wanted = List.copyOf(pulls);
        reports = receiver;
        for (ImagePull pull : pulls) {
            if (pull.urgent() && !results.containsKey(Key.of(pull))) {
                start(pull);
            }
        }
        report();
        if (poller == null && !closed) {
            poller = Thread.ofVirtual().name("prefetch").start(this::poll);
        }
        notifyAll();
    }

    /** The images that the cleaner keeps: none while the disk is nearly full. */
    public List<String> images() {
        return hasRoom(1) ? names() : List.of();
    }

    private synchronized List<String> names() {
        var names = new ArrayList<String>();
        for (ImagePull pull : wanted) {
            Key key = Key.of(pull);
            Result result = results.get(key);
            names.addAll(result == null ? key.images() : result.names().values());
        }
        return names;
    }

    private void poll() {
        try {
            while (!closed) {
                // The margin keeps an image that the cleaner has removed for room from being pulled again.
                startNextAndWait(hasRoom(1.5) && ofTasks.underWay().isEmpty());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void startNextAndWait(boolean mayStart) throws InterruptedException {
        if (mayStart && running.isEmpty()) {
            wanted.stream()
                    .filter(pull -> !pull.urgent() && isDue(pull))
                    .findFirst()
                    .ifPresent(this::start);
        }
        TimeUnit.MILLISECONDS.timedWait(this, POLL.toMillis());
    }

    private boolean isDue(ImagePull pull) {
        Result last = results.get(Key.of(pull));
        return last == null || clock.nanoTime() - last.atNanos() >= last.pause().toNanos();
    }

    private void start(ImagePull pull) {
        Key key = Key.of(pull);
        if (!closed && running.add(key)) {
            Result last = results.get(key);
            Thread.ofVirtual().name("prefetch").start(() -> ended(key, attempt(pull.task(), last)));
        }
    }

    private Result attempt(AcsTask task, @Nullable Result last) {
        var names = new HashMap<String, String>();
        String error = null;
        for (AcsContainer container : task.containers()) {
            try {
                String known = last == null ? null : last.names().get(container.name());
                names.put(container.name(), known != null && own.has(known) ? known : images.prefetch(task, container));
            } catch (IOException | RuntimeException failure) {
                error = PullErrors.errorText(failure);
                log.atInfo()
                        .addKeyValue("image", container.image())
                        .addKeyValue("error", error)
                        .log("image not pulled ahead of its tasks");
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                error = "the pull was interrupted";
            }
        }
        return new Result(names, error, clock.nanoTime(), error == null ? RECHECK : retryAfter(last));
    }

    private static Duration retryAfter(@Nullable Result last) {
        return last == null || last.error() == null
                ? FIRST_RETRY
                : Collections.min(List.of(last.pause().multipliedBy(4), MAX_RETRY));
    }

    private synchronized void ended(Key key, Result result) {
        running.remove(key);
        results.putLast(key, result);
        if (results.size() > MAX_RESULTS) {
            results.pollFirstEntry();
        }
        if (wanted.stream().anyMatch(ImagePull::urgent)) {
            report();
        }
        notifyAll();
    }

    private void report() {
        reports.accept(
                wanted.stream().filter(ImagePull::urgent).map(this::status).toList());
    }

    private Status status(ImagePull pull) {
        String arn = pull.task().arn();
        Result result = results.get(Key.of(pull));
        if (result == null) {
            return new Status(arn, Phase.PULLING, null);
        }
        String error = result.error();
        return error == null
                ? new Status(arn, Phase.DONE, null)
                : new Status(arn, Phase.FAILED, error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)));
    }

    /** An image's size is unknown before its pull, so this is checked all along. */
    private void requireRoom() {
        if (closed || !hasRoom(1)) {
            throw new NamedFailureException(
                    "CannotPullContainerError", closed ? "the worker is stopping" : "the disk is nearly full");
        }
    }

    /** Whether the free space is a multiple of that at which operators are warned. */
    private boolean hasRoom(double factor) {
        DiskSpace space = disk.get();
        return space != null && space.freeBytes() >= factor * DiskHeadroom.thresholdBytes(space.bytes());
    }

    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
    }
}
