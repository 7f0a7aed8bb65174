package io.gantry.worker.endpoints;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.disk.WholeFile;
import io.gantry.worker.core.AgentState;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Keeps a {@link CredentialStore} in a file with mode 0600, for a worker that restarts while no node answers. A
 * background thread writes, so a slow or full disk delays no task; it also drops the credentials of removed tasks.
 */
public final class StoredCredentials implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StoredCredentials.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private record Content(List<CredentialStore.Entry> entries) {}

    private final Path directory;
    private final Path file;
    private final Supplier<AgentState> state;
    private final Semaphore changes = new Semaphore(0);
    private final CredentialStore store;
    private final Thread writer;
    private volatile boolean closed;

    /** Reads what an earlier worker stored; only the holder of the data directory may call it. */
    public StoredCredentials(Path directory, Supplier<AgentState> state) {
        this.state = state;
        this.directory = directory;
        file = directory.resolve("credentials.json");
        List<CredentialStore.Entry> stored = read();
        store = new CredentialStore(stored, changes::release);
        writer = Thread.ofVirtual().name("credentials").start(() -> writeChanges(stored));
    }

    public CredentialStore store() {
        return store;
    }

    private List<CredentialStore.Entry> read() {
        try (DirectoryStream<Path> interrupted = Files.newDirectoryStream(directory, "*.new")) {
            for (Path partial : interrupted) {
                Files.delete(partial);
            }
            return AcsJson.mapper()
                    .readValue(Files.readAllBytes(file), Content.class)
                    .entries();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException | JacksonException unreadable) {
            // The message of a parser may quote a key.
            log.atWarn()
                    .addKeyValue("path", file)
                    .addKeyValue("error", unreadable.getClass().getSimpleName())
                    .log("stored role credentials ignored; the control plane sends them again");
            return List.of();
        }
    }

    private void writeChanges(List<CredentialStore.Entry> stored) {
        List<CredentialStore.Entry> written = stored;
        boolean failing = false;
        boolean last = false;
        try {
            while (!last) {
                var _ = changes.tryAcquire(INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                store.retain(arn -> state.get().has(arn));
                changes.drainPermits();
                last = closed;
                List<CredentialStore.Entry> entries = store.entries();
                failing = !entries.equals(written) && !write(entries, failing);
                written = failing ? written : entries;
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean write(List<CredentialStore.Entry> entries, boolean warned) {
        try {
            PrivateDirectory.ensure(directory);
            WholeFile.writePrivate(file, AcsJson.mapper().writeValueAsBytes(new Content(entries)));
            return true;
        } catch (IOException failure) {
            if (!warned) {
                log.atWarn().addKeyValue("error", failure.toString()).log("role credentials not stored, retrying");
            }
            return false;
        }
    }

    /** Writes the latest changes. */
    @Override
    public void close() {
        closed = true;
        changes.release();
        try {
            var _ = writer.join(CLOSE_TIMEOUT);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
