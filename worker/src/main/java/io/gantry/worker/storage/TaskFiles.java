package io.gantry.worker.storage;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Measures and deletes what a task has written. du and find follow no link that it swaps in. */
final class TaskFiles {
    private TaskFiles() {}

    static long bytes(Collection<Path> directories) throws IOException, InterruptedException {
        // du fails for a file that vanishes meanwhile, and still prints the total.
        String output = run(List.of("du", "-skxc"), directories, List.of());
        List<String> lines = output.lines().toList();
        if (lines.isEmpty()) {
            throw new IOException("du printed no total");
        }
        return Long.parseLong(lines.getLast().split("\t", -1)[0]) << 10;
    }

    static void deleteContents(Collection<Path> directories)
            throws IOException, InterruptedException {
        var _ = run(List.of("find"), directories, List.of("-xdev", "-mindepth", "1", "-delete"));
    }

    private static String run(List<String> before, Collection<Path> directories, List<String> after)
            throws IOException, InterruptedException {
        if (directories.isEmpty()) {
            throw new IllegalArgumentException(
                    "without a directory, the working directory is used");
        }
        List<String> command = new ArrayList<>(before);
        directories.forEach(directory -> command.add(directory.toAbsolutePath().toString()));
        command.addAll(after);
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try {
            process.waitFor();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    /** The size of the files that containers have deleted and still hold open, which du misses. */
    static long deletedBytes(Collection<String> containerIds, Collection<Path> directories) {
        Map<Object, Long> sizes = new HashMap<>();
        for (Path process :
                children(Path.of("/proc"))
                        .filter(each -> Character.isDigit(each.getFileName().toString().charAt(0)))
                        .toList()) {
            if (belongsTo(process, containerIds)) {
                Set<Object> devices = new HashSet<>();
                Stream.concat(directories.stream(), Stream.of(process.resolve("root")))
                        .forEach(directory -> devices.add(attributes(directory).get("dev")));
                children(process.resolve("fd"))
                        .filter(TaskFiles::isDeleted)
                        .map(TaskFiles::attributes)
                        .filter(file -> !file.isEmpty() && devices.contains(file.get("dev")))
                        .forEach(
                                file ->
                                        sizes.put(
                                                file.get("fileKey"),
                                                (Long) file.getOrDefault("size", 0L)));
            }
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Stream<Path> children(Path directory) {
        return Stream.of(Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]))
                .map(File::toPath);
    }

    private static boolean belongsTo(Path process, Collection<String> containerIds) {
        try {
            return containerIds.stream()
                    .anyMatch(Files.readString(process.resolve("cgroup"))::contains);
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

    private static Map<String, Object> attributes(Path file) {
        try {
            return Files.readAttributes(file, "unix:dev,size,fileKey");
        } catch (IOException gone) {
            return Map.of();
        }
    }
}
