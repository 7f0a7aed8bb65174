package io.gantry.worker.storage;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures and deletes what a task has written. du and find follow no link that it swaps in. */
final class TaskFiles {
    private TaskFiles() {}

    /** The allocated bytes, with those of files that the containers have deleted and hold open. */
    static long bytes(Collection<String> containerIds, Collection<Path> directories) throws IOException {
        // du fails for a file that vanishes meanwhile, and still prints the total.
        List<String> sizes = output(directories, "du", "-Dskxc", "--files0-from=-");
        if (sizes.isEmpty()) {
            throw new IOException("du printed no total");
        }
        return (Long.parseLong(sizes.getLast().split("\t", -1)[0]) << 10)
                + unlinkedBytes(deletedFiles(containerIds, directories));
    }

    /** Checks the link count again, as a descriptor may have been reused for another file. */
    private static long unlinkedBytes(List<Path> descriptors) throws IOException {
        return descriptors.isEmpty()
                ? 0
                : output(descriptors, "xargs", "-0", "stat", "-Lc", "%h %b %B %d %i").stream()
                        .distinct()
                        .map(line -> line.split(" ", -1))
                        .filter(fields -> fields[0].equals("0"))
                        .mapToLong(fields -> Long.parseLong(fields[1]) * Long.parseLong(fields[2]))
                        .sum();
    }

    /** Runs a command that reads paths from its input. */
    private static List<String> output(Collection<Path> paths, String... command) throws IOException {
        Process process = start(List.of(command));
        Thread.ofPlatform().daemon().start(() -> send(paths, process));
        try (BufferedReader output = process.inputReader()) {
            return output.lines().toList();
        }
    }

    private static void send(Collection<Path> paths, Process process) {
        try (Writer input = process.outputWriter()) {
            for (Path path : paths) {
                input.write(path + "\0");
            }
        } catch (IOException exited) {
            process.destroy();
        }
    }

    static void deleteContents(Collection<Path> directories) throws IOException, InterruptedException {
        for (Path directory : directories) {
            start(List.of("find", directory.toString(), "-xdev", "-mindepth", "1", "-delete"))
                    .waitFor();
        }
    }

    private static Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** The descriptors of deleted files in a container's root or on the disk of its volumes. */
    private static List<Path> deletedFiles(Collection<String> containerIds, Collection<Path> directories) {
        List<Path> files = new ArrayList<>();
        for (Path process : children(Path.of("/proc"))
                .filter(each -> Character.isDigit(each.getFileName().toString().charAt(0)))
                .toList()) {
            if (belongsTo(process, containerIds)) {
                Set<Object> devices = new HashSet<>();
                Stream.concat(directories.stream(), Stream.of(process.resolve("root")))
                        .map(TaskFiles::device)
                        .filter(Objects::nonNull)
                        .forEach(devices::add);
                children(process.resolve("fd"))
                        .filter(descriptor -> isDeleted(descriptor) && devices.contains(device(descriptor)))
                        .forEach(files::add);
            }
        }
        return files;
    }

    private static Stream<Path> children(Path directory) {
        return Stream.of(Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]))
                .map(File::toPath);
    }

    private static boolean belongsTo(Path process, Collection<String> containerIds) {
        try {
            return containerIds.stream().anyMatch(Files.readString(process.resolve("cgroup"))::contains);
        } catch (IOException exited) {
            return false;
        }
    }

    /** Reads only the link, as the file may be on a network file system that hangs. */
    private static boolean isDeleted(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().endsWith(" (deleted)");
        } catch (IOException closed) {
            return false;
        }
    }

    private static @Nullable Object device(Path file) {
        try {
            return Files.getAttribute(file, "unix:dev");
        } catch (IOException gone) {
            return null;
        }
    }
}
