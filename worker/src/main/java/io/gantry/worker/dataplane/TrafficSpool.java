package io.gantry.worker.dataplane;

import io.gantry.common.acs.TcsMessage.GantryTrafficMessage;
import io.gantry.common.traffic.TrafficCounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Passes traffic counts from the data plane to the worker, in one file for each interval. They are differences with
 * their own time, so that a restart of either process causes no spike.
 */
final class TrafficSpool {
    /** Five minutes. Older intervals are dropped. */
    private static final int MAX_FILES = 60;

    private static final int COUNTS_PER_MESSAGE = 20;

    record Interval(long atMillis, List<TrafficCounts> counts) {}

    private final Path directory;

    TrafficSpool(Path directory) {
        this.directory = directory;
    }

    void add(Interval interval) throws IOException {
        Files.createDirectories(directory);
        List<Path> files = files();
        for (Path old : files.subList(0, Math.max(0, files.size() + 1 - MAX_FILES))) {
            Files.deleteIfExists(old);
        }
        DataPlaneFiles.write(directory.resolve(interval.atMillis() + ".json"), interval);
    }

    /** Deletes each file before it is sent, so that no interval counts twice. */
    void drain(long nowMillis, Consumer<GantryTrafficMessage> send) throws IOException {
        for (Path file : files()) {
            Interval interval;
            try {
                interval = DataPlaneFiles.read(file, Interval.class);
            } finally {
                Files.deleteIfExists(file);
            }
            if (interval != null) {
                long age = nowMillis - interval.atMillis();
                interval.counts().stream()
                        .gather(java.util.stream.Gatherers.windowFixed(COUNTS_PER_MESSAGE))
                        .forEach(counts -> send.accept(new GantryTrafficMessage(age, counts)));
            }
        }
    }

    private List<Path> files() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        }
    }
}
