package io.gantry.launcher.lab.journal;

import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** The active faults of one experiment: a directory with a file for each change to undo. */
public record Journal(Path directory) {
    private static final String SUFFIX = ".json";

    /**
     * A change that a fault is about to make.
     *
     * @param fault its position in the experiment
     * @param endMillis since the epoch
     */
    public record Entry(
            int fault, String kind, String region, String cluster, long endMillis, Map<String, String> values) {}

    /** The directory of this process; its name says whose it is. */
    public static Journal create(Path parent) {
        try {
            Files.createDirectories(parent);
            ProcessId self =
                    Objects.requireNonNull(ProcessId.of(ProcessHandle.current().pid()));
            return new Journal(
                    Files.createTempDirectory(parent, "experiment-%d-%d-".formatted(self.pid(), self.startTicks())));
        } catch (IOException failed) {
            throw new Failure("Cannot write to %s: %s".formatted(parent, failed), failed);
        }
    }

    /** The journals whose commands are gone. */
    public static List<Journal> abandoned(Path parent) {
        return list(parent).stream()
                .filter(path -> path.getFileName().toString().matches("experiment-[0-9]+-[0-9]+-[0-9]+"))
                .map(Journal::new)
                .filter(journal -> !journal.ownerRuns())
                .toList();
    }

    public boolean ownerRuns() {
        String[] parts = directory.getFileName().toString().split("-", -1);
        return new ProcessId(Long.parseLong(parts[1]), Long.parseLong(parts[2])).runs();
    }

    public synchronized void add(Entry entry) {
        Layout.write(
                directory.resolve("%020d%s".formatted(System.nanoTime(), SUFFIX)),
                JsonMapper.shared().writeValueAsString(entry));
    }

    /**
     * Heals and removes the chosen entries, the latest first. If one fails, it stays, and the others are still healed.
     *
     * @return the kinds of the healed entries
     */
    public List<String> heal(Predicate<Entry> chosen, Consumer<Entry> healer) {
        // A file lock excludes only other processes.
        synchronized (Journal.class) {
            try (FileChannel lock = FileChannel.open(
                            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock _ = lock.lock()) {
                return healLocked(chosen, healer);
            } catch (NoSuchFileException deleted) {
                return List.of();
            } catch (IOException failed) {
                throw new Failure("Cannot use %s: %s".formatted(directory, failed), failed);
            }
        }
    }

    private List<String> healLocked(Predicate<Entry> chosen, Consumer<Entry> healer) throws IOException {
        var healed = new ArrayList<String>();
        var problems = new ArrayList<String>();
        for (Path file : list(directory).reversed()) {
            if (!file.toString().endsWith(SUFFIX)) {
                continue;
            }
            try {
                Entry entry = JsonMapper.shared().readValue(Files.readString(file), Entry.class);
                if (chosen.test(entry)) {
                    healer.accept(entry);
                    Files.deleteIfExists(file);
                    healed.add(entry.kind());
                }
            } catch (RuntimeException failed) {
                problems.add("Cannot heal the fault in %s: %s".formatted(file, failed.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            throw new Failure(String.join("\n", problems));
        }
        return healed;
    }

    /** Heals all entries and deletes the journal. */
    public List<String> close(Consumer<Entry> healer) {
        List<String> healed = heal(_ -> true, healer);
        try {
            for (Path file : list(directory)) {
                Files.deleteIfExists(file);
            }
            Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException _) {
            // Another process has just created the lock file, and will delete the directory.
        } catch (IOException failed) {
            throw new Failure("Cannot delete %s: %s".formatted(directory, failed), failed);
        }
        return healed;
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        } catch (IOException failed) {
            throw new Failure("Cannot read %s: %s".formatted(directory, failed), failed);
        }
    }
}
