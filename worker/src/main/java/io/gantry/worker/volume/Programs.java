package io.gantry.worker.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.worker.runtime.Executables;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Runs programs. They may take any time, but are killed when they stop reading and writing. */
final class Programs {
    private static final Duration MAX_IDLE_TIME = Duration.ofMinutes(3);

    /** An idle Go program still reads a few bytes from its own pipes. */
    private static final long MIN_PROGRESS_BYTES = 16 << 10;

    /** Lets restic remove its lock. */
    private static final Duration ABORT_GRACE = Duration.ofSeconds(5);

    private static final int MAX_OUTPUT_BYTES = 16 << 20;
    private static final Map<String, String> PACKAGES = Map.ofEntries(
            Map.entry("mkfs.ext3", "e2fsprogs"),
            Map.entry("mkfs.ext4", "e2fsprogs"),
            Map.entry("resize2fs", "e2fsprogs"),
            Map.entry("e2fsck", "e2fsprogs"),
            Map.entry("mkfs.xfs", "xfsprogs"),
            Map.entry("xfs_growfs", "xfsprogs"),
            Map.entry("cryptsetup", "cryptsetup-bin"),
            Map.entry("restic", "restic"),
            Map.entry("tar", "tar"),
            Map.entry("rbd", "ceph-common"),
            Map.entry("ceph", "ceph-common"));

    private Programs() {}

    /**
     * How programs ended.
     *
     * @param status the first that is not 0
     */
    record Result(int status, String output, String errors) {}

    /** A command that inherits none of the worker's variables, as they hold its keys. */
    static ProcessBuilder command(String program, Object... arguments) throws VolumeException {
        Path found = Executables.find(program);
        if (found == null) {
            throw new VolumeException("%s is not installed on the worker; install the package %s"
                    .formatted(program, PACKAGES.getOrDefault(program, "util-linux")));
        }
        var builder = new ProcessBuilder(Stream.concat(Stream.of(found), Stream.of(arguments))
                .map(Object::toString)
                .toList());
        builder.environment().clear();
        builder.environment().putAll(Map.of("LC_ALL", "C", "PATH", Executables.PATH));
        return builder;
    }

    /** Returns the output; throws with the program's message if it fails. */
    static String run(String program, Object... arguments) throws IOException, InterruptedException {
        return runWithInput("", program, arguments);
    }

    /** The same with an input that fits into a pipe. */
    static String runWithInput(String input, String program, Object... arguments)
            throws IOException, InterruptedException {
        Result result = feed(out -> out.write(input.getBytes(UTF_8)), command(program, arguments));
        if (result.status() != 0) {
            throw new VolumeException(program + " failed: " + result.errors().strip());
        }
        return result.output().strip();
    }

    /** Runs commands as a pipeline. None of them runs any more when this returns or throws. */
    static Result pipe(ProcessBuilder... commands) throws IOException, InterruptedException {
        return pipe(_ -> false, commands);
    }

    /** The same, but a program is stopped once it prints an error line that {@code aborts}. */
    static Result pipe(Predicate<String> aborts, ProcessBuilder... commands) throws IOException, InterruptedException {
        return pipe(_ -> {}, aborts, commands);
    }

    /** Writes a program's standard input. */
    interface Input {
        void writeTo(OutputStream out) throws IOException;
    }

    static Result feed(Input input, ProcessBuilder command) throws IOException, InterruptedException {
        return pipe(input, _ -> false, command);
    }

    private static Result pipe(Input input, Predicate<String> aborts, ProcessBuilder... commands)
            throws IOException, InterruptedException {
        List<Process> processes = ProcessBuilder.startPipeline(List.of(commands));
        try {

            CompletableFuture<String> output = read(processes.getLast().getInputStream());
            List<CompletableFuture<String>> errors = new ArrayList<>();
            processes.forEach(process -> errors.add(readErrors(process, aborts)));
            write(processes.getFirst(), input);
            int status = 0;
            for (Process process : processes) {
                if (!await(process, processes)) {
                    return new Result(-1, "", "timeout: no progress for " + MAX_IDLE_TIME.toMinutes() + " minutes");
                }
                status = status == 0 ? process.exitValue() : status;
            }
            return new Result(
                    status,
                    output.join(),
                    String.join("", errors.stream().map(CompletableFuture::join).toList()));
        } finally {
            processes.forEach(Programs::terminate);
        }
    }

    private static void write(Process process, Input input) throws IOException {
        try (OutputStream stream = process.getOutputStream()) {
            input.writeTo(stream);
        } catch (IOException unread) {
            // The status and the errors of a program that has ended say more.
            if (process.onExit()
                    .completeOnTimeout(process, 1, TimeUnit.SECONDS)
                    .join()
                    .isAlive()) {
                throw unread;
            }
        }
    }

    /** False if the programs have stalled. */
    private static boolean await(Process process, List<Process> all) throws InterruptedException {
        long before = 0;
        while (!process.waitFor(MAX_IDLE_TIME)) {
            long now = all.stream()
                    .flatMap(each -> Stream.concat(Stream.of(each.toHandle()), each.descendants()))
                    .mapToLong(Programs::transferredBytes)
                    .sum();
            if (Math.abs(now - before) < MIN_PROGRESS_BYTES) {
                return false;
            }
            before = now;
        }
        return true;
    }

    private static long transferredBytes(ProcessHandle process) {
        try {
            return Files.readAllLines(Path.of("/proc/" + process.pid() + "/io")).stream()
                    .filter(line -> line.startsWith("rchar: ") || line.startsWith("wchar: "))
                    .mapToLong(line -> Long.parseLong(line.substring("rchar: ".length())))
                    .sum();
        } catch (IOException ended) {
            return 0;
        }
    }

    private static void terminate(Process process) {
        process.destroy();
        if (process.onExit()
                .completeOnTimeout(process, 1, TimeUnit.MINUTES)
                .join()
                .isAlive()) {
            process.destroyForcibly();
        }
    }

    private static CompletableFuture<String> readErrors(Process process, Predicate<String> aborts) {
        return CompletableFuture.supplyAsync(
                () -> {
                    var text = new StringBuilder();
                    try (BufferedReader lines = process.errorReader(UTF_8)) {
                        for (String line; (line = lines.readLine()) != null; ) {
                            if (text.length() < MAX_OUTPUT_BYTES) {
                                text.append(line).append('\n');
                            }
                            if (aborts.test(line)) {
                                abort(process.toHandle());
                            }
                        }
                        return text.toString();
                    } catch (IOException terminated) {
                        return text.toString();
                    }
                },
                Thread.ofPlatform().daemon()::start);
    }

    /** Unlike {@link Process#destroy}, this leaves the output readable. */
    private static void abort(ProcessHandle process) {
        process.destroy();
        CompletableFuture.delayedExecutor(ABORT_GRACE.toMillis(), TimeUnit.MILLISECONDS)
                .execute(process::destroyForcibly);
    }

    private static CompletableFuture<String> read(InputStream stream) {
        // Reading a pipe blocks its carrier thread, so these are platform threads.
        return CompletableFuture.supplyAsync(
                () -> {
                    try (stream) {
                        byte[] bytes = stream.readNBytes(MAX_OUTPUT_BYTES);
                        stream.transferTo(OutputStream.nullOutputStream());
                        return new String(bytes, UTF_8);
                    } catch (IOException terminated) {
                        return "";
                    }
                },
                Thread.ofPlatform().daemon()::start);
    }
}
