package io.gantry.worker.fence;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the lease in a file, so that the guard sees it, and the next worker after a restart. */
public final class FileFence implements Fence {
    private static final Logger log = LoggerFactory.getLogger(FileFence.class);

    /** Longer than any lease. */
    private static final long NEVER_MILLIS = Long.MAX_VALUE / 2;

    private static final String RENEWED = "renewed";

    private final Path directory;
    private final BootTime time;
    private final Guard guard;
    private final Set<String> covered = new TreeSet<>();

    /** In hundredths of a second since the machine began to run; 0 for not since then. */
    private long renewedCentis;

    /**
     * Keeps its files in {@code directory}, where a worker before may have left some.
     *
     * @param guard that watches the same directory
     */
    public FileFence(Path directory, BootTime time, Guard guard) {
        this.directory = directory;
        this.time = time;
        this.guard = guard;
        try {
            Files.createDirectories(tasks());
            restore();
            try (Stream<Path> files = Files.list(tasks())) {
                files.forEach(file -> covered.add(file.getFileName().toString()));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The file that tells when the lease was renewed, beneath the directory of a fence. */
    public static Path renewed(Path directory) {
        return directory.resolve(RENEWED);
    }

    /** The lease under which the guard of {@code directory} keeps a container; null for none. */
    public static @Nullable Long leaseMillis(Path directory, String name) throws IOException {
        try {
            String line = Files.readString(directory.resolve("tasks").resolve(name));
            return Long.parseLong(line.substring(0, line.indexOf(' '))) * 10;
        } catch (NoSuchFileException uncovered) {
            return null;
        }
    }

    /** Stops the guard of {@code directory}, after its worker and all its containers have gone. */
    public static void release(Path directory) throws IOException {
        Path tasks = directory.resolve("tasks");
        if (!Files.isDirectory(tasks)) {
            return;
        }
        try (Stream<Path> files = Files.list(tasks)) {
            for (Path file : files.toList()) {
                Files.deleteIfExists(file);
            }
        }
        String argument = directory.toRealPath().toString();
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            if (isGuard(process, argument)) {
                process.destroyForcibly();
            }
        }
        Files.deleteIfExists(directory.resolve("guard"));
    }

    private static boolean isGuard(ProcessHandle process, String directory) {
        try {
            String[] arguments = Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                    .split("\0", -1);
            // sh -c SCRIPT gantry-guard DIRECTORY
            return arguments.length == 6
                    && arguments[3].equals("gantry-guard")
                    && Path.of(arguments[4]).toRealPath().toString().equals(directory);
        } catch (IOException gone) {
            return false;
        }
    }

    private Path tasks() {
        return directory.resolve("tasks");
    }

    /** Of an earlier run of the machine nothing holds any more, and nothing runs. */
    private void restore() throws IOException {
        Path boot = directory.resolve("boot");
        boolean same = Files.exists(boot)
                && Files.exists(renewed(directory))
                && Files.readString(boot, StandardCharsets.ISO_8859_1).strip().equals(time.boot());
        if (same) {
            String text = Files.readString(renewed(directory)).strip();
            renewedCentis = text.matches("[0-9]{1,15}") ? Long.parseLong(text) : 0;
            return;
        }
        try (Stream<Path> files = Files.list(tasks())) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.deleteIfExists(directory.resolve("guard"));
        write(0);
        Files.writeString(boot, time.boot() + "\n");
    }

    @Override
    public long stamp() {
        return time.centis();
    }

    @Override
    public void renew(long stamp) {
        if (stamp <= renewedCentis) {
            return;
        }
        try {
            write(stamp);
        } catch (IOException failure) {
            // What the guard does not see does not hold.
            log.atError().setCause(failure).log("the lease could not be renewed");
        }
    }

    /** In place and always as long, so that a full disk does not keep it from being renewed. */
    private void write(long stamp) throws IOException {
        byte[] text = "%-15d%n".formatted(stamp).getBytes(StandardCharsets.US_ASCII);
        try (FileChannel file =
                FileChannel.open(renewed(directory), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(text), 0);
        }
        renewedCentis = stamp;
    }

    @Override
    public long ageMillis() {
        return renewedCentis == 0 ? NEVER_MILLIS : (time.centis() - renewedCentis) * 10;
    }

    @Override
    public void cover(String name, long leaseMillis, String target) throws IOException {
        Path fresh = directory.resolve("task.new");
        Files.writeString(fresh, leaseMillis / 10 + " " + target + "\n");
        Files.move(fresh, tasks().resolve(name), StandardCopyOption.ATOMIC_MOVE);
        covered.add(name);
        guard.ensure();
    }

    @Override
    public void uncover(String name) {
        if (covered.remove(name)) {
            try {
                Files.deleteIfExists(tasks().resolve(name));
            } catch (IOException failure) {
                log.atWarn().setCause(failure).addKeyValue("container", name).log("still guarded");
            }
        }
    }

    @Override
    public void retain(Set<String> known) {
        List.copyOf(covered).stream().filter(name -> !known.contains(name)).forEach(this::uncover);
    }

    @Override
    public void watch() {
        if (covered.isEmpty()) {
            return;
        }
        try {
            guard.ensure();
        } catch (IOException failure) {
            log.atError().setCause(failure).log("there is no guard");
        }
    }
}
