package io.gantry.worker.efs;

import io.gantry.common.acs.AcsMessage.GantryFileSystemListMessage;
import io.gantry.common.model.FileSystemKey;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports whether the shared file system is mounted and which file systems it holds, and removes deleted file systems
 * from it.
 */
public final class SharedDirectoryMonitor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SharedDirectoryMonitor.class);
    private static final long PERIOD_SECONDS = 5;
    private static final long RETRY_SECONDS = 60;
    private static final int MAX_PER_MESSAGE = 500;

    private final SharedDirectory shared;
    private final BiConsumer<String, Boolean> capabilityChanged;
    private final Consumer<GantryFileSystemListMessage> reports;
    private final ScheduledExecutorService checks = executor("efs-check");
    private final ScheduledExecutorService deletions = executor("efs-delete");
    private Map<String, Boolean> reported = Map.of();

    /** Threads start on first use, so a worker without the directory has none. */
    public SharedDirectoryMonitor(
            SharedDirectory shared,
            BiConsumer<String, Boolean> capabilityChanged,
            Consumer<GantryFileSystemListMessage> reports) {
        this.shared = shared;
        this.capabilityChanged = capabilityChanged;
        this.reports = reports;
    }

    private static ScheduledExecutorService executor(String name) {
        return Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
    }

    public void start() {
        if (shared.root() != null) {
            var _ = checks.scheduleWithFixedDelay(this::check, 0, PERIOD_SECONDS, TimeUnit.SECONDS);
            var _ = checks.scheduleWithFixedDelay(
                    this::list, PERIOD_SECONDS, GantryFileSystemListMessage.PERIOD.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private void list() {
        try {
            shared.list().stream()
                    .gather(Gatherers.windowFixed(MAX_PER_MESSAGE))
                    .map(GantryFileSystemListMessage::new)
                    .forEach(reports);
        } catch (IOException failure) {
            log.atDebug().setCause(failure).log("cannot list the file systems");
        }
    }

    private void check() {
        Map<String, Boolean> now = shared.capabilities();
        if (!now.equals(reported)) {
            reported = now;
            if (!now.getOrDefault(FileSystemKey.CAPABILITY, false)) {
                log.atWarn()
                        .addKeyValue("path", shared.root())
                        .log("efs-dir has no file "
                                + FileSystemKey.MARKER
                                + ", so it counts as not mounted and the worker gets no tasks with EFS volumes");
            }
            now.forEach(capabilityChanged);
        }
    }

    /** Deletes the data of file systems in the background, and retries until it is gone. */
    public void delete(List<FileSystemKey> fileSystems) {
        fileSystems.forEach(key -> deletions.execute(() -> deleteOrRetry(key)));
    }

    private void deleteOrRetry(FileSystemKey key) {
        try {
            shared.delete(key);
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("file_system", key.id())
                    .addKeyValue("error", failure.getMessage())
                    .log("cannot delete the data of a file system, retrying");
            var _ = deletions.schedule(() -> deleteOrRetry(key), RETRY_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        checks.shutdownNow();
        deletions.shutdownNow();
    }
}
