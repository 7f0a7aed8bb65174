package io.gantry.control.services.ecs.stream;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects a session's output in an unnamed file, off the event loop that calls its methods. */
final class Transcript {
    private static final Logger log = LoggerFactory.getLogger(Transcript.class);
    private static final long MAX_BYTES = 32L << 20;

    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
    private final Path directory;
    private final String header;
    private final boolean required;
    private final Consumer<FileChannel> upload;
    private @Nullable FileChannel file;
    /** Why no further output is recorded. */
    private @Nullable String stopped;

    Transcript(Path directory, String header, boolean required, Consumer<FileChannel> upload) {
        this.required = required;
        this.directory = directory;
        this.header = header;
        this.upload = upload;
    }

    /** Calls {@code done} on any thread, with null or with the reason why the session must end. */
    synchronized void append(byte[] output, Consumer<@Nullable String> done) {
        if (!writer.isShutdown()) {
            writer.execute(() -> {
                if (stopped == null) {
                    stopped = write(output);
                }
                done.accept(required ? stopped : null);
            });
        }
    }

    private @Nullable String write(byte[] output) {
        try {
            if (file == null) {
                file = FileChannel.open(
                        Files.createTempFile(directory, "session", ".tmp"),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
                Channels.newOutputStream(file).write(header.getBytes(StandardCharsets.UTF_8));
            }
            Channels.newOutputStream(file).write(output);
            if (file.size() <= MAX_BYTES) {
                return null;
            }
            String full = "log has reached %d MiB.".formatted(MAX_BYTES >> 20);
            Channels.newOutputStream(file)
                    .write(("\nNo more is recorded, as the " + full).getBytes(StandardCharsets.UTF_8));
            return "The session has ended, as its " + full;
        } catch (IOException failure) {
            log.atWarn().setCause(failure).log("a session cannot be recorded");
            return "The session has ended, as the node cannot record it.";
        }
    }

    /** Uploads the output, unless nothing was appended. */
    synchronized void close() {
        writer.execute(() -> {
            try (FileChannel written = file) {
                if (written != null) {
                    upload.accept(written);
                }
            } catch (IOException failure) {
                log.atWarn().setCause(failure).log("a session's file was not closed");
            }
        });
        writer.shutdown();
    }
}
