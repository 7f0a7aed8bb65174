package io.gantry.worker.firelens;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.WholeFile;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Delivers a container's output to its router at least once, from a checkpoint until it exits. */
final class Forwarder {
    private static final Logger log = LoggerFactory.getLogger(Forwarder.class);
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(500);
    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(2);

    private final ContainerStreams streams;
    private final LogLosses losses;
    private final ForwardBatch.Origin origin;
    private final Path socket;
    private final Path checkpoint;
    private final boolean acknowledged;

    /** What the router has received. */
    record Checkpoint(Map<Output, OutputReader.Position> positions) {}

    /** A step that is repeated until it succeeds. */
    private interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    Forwarder(
            ContainerStreams streams,
            LogLosses losses,
            ForwardBatch.Origin origin,
            Path socket,
            Path checkpoint,
            boolean acknowledged) {
        this.losses = losses;
        this.acknowledged = acknowledged;
        this.streams = streams;
        this.origin = origin;
        this.socket = socket;
        this.checkpoint = checkpoint;
    }

    void run() throws InterruptedException {
        retry("cannot read container output, retrying", this::forward);
    }

    private void forward() throws IOException, InterruptedException {
        Map<Output, OutputReader.Position> from = Files.exists(checkpoint)
                ? AcsJson.mapper()
                        .readValue(Files.readAllBytes(checkpoint), Checkpoint.class)
                        .positions()
                : Map.of();
        var batch = new ForwardBatch(origin, from);
        try (OutputReader reader = streams.output(origin.containerId(), from)) {
            while (!reader.ended()) {
                fill(batch, reader);
                if (batch.size() > 0) {
                    String chunkId = acknowledged ? UUID.randomUUID().toString() : null;
                    byte[] messages = batch.take(chunkId);
                    retry(
                            "cannot deliver to the log router, retrying",
                            () -> RouterSocket.send(socket, messages, chunkId));
                    byte[] saved = AcsJson.mapper().writeValueAsBytes(new Checkpoint(batch.positions()));
                    retry("cannot write the log checkpoint, retrying", () -> WholeFile.write(checkpoint, saved));
                }
            }
        }
    }

    private void fill(ForwardBatch batch, OutputReader reader) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + BATCH_INTERVAL.toNanos();
        while (!reader.ended() && batch.size() < MAX_BATCH_BYTES && System.nanoTime() - deadline < 0) {
            OutputReader.Chunk chunk = reader.poll(Duration.ofNanos(deadline - System.nanoTime()));
            if (chunk != null) {
                if (chunk.followsGap()) {
                    log.atWarn().addKeyValue("tag", origin.tag()).log("output deleted before it was forwarded");
                    losses.gaps().increment();
                }
                batch.accept(chunk);
            }
        }
        if (reader.ended()) {
            batch.finish();
        }
    }

    /** Warns once, and not while a router may just be starting. */
    private void retry(String warning, Attempt attempt) throws InterruptedException {
        Duration delay = MIN_RETRY_DELAY;
        while (true) {
            try {
                attempt.run();
                return;
            } catch (IOException | RuntimeException failure) {
                Thread.sleep(delay);
                if (delay.compareTo(MAX_RETRY_DELAY) < 0) {
                    delay = delay.multipliedBy(2);
                    if (delay.compareTo(MAX_RETRY_DELAY) >= 0) {
                        delay = MAX_RETRY_DELAY;
                        log.atWarn()
                                .addKeyValue("tag", origin.tag())
                                .addKeyValue("error", failure.getMessage())
                                .log(warning);
                    }
                }
            }
        }
    }
}
