package io.gantry.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Files and processes of one benchmark, which go when it ends, however it ends. */
final class Scratch implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(20);

    private final Path directory;
    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final List<Runnable> endings = new ArrayList<>();
    private final Thread hook = new Thread(this::clear);
    private List<String> wrapper = List.of();
    private @Nullable Path distribution;

    private Scratch(Path directory) {
        this.directory = directory;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    static Scratch in(Path parent) throws IOException {
        Files.createDirectories(parent);
        return new Scratch(Files.createTempDirectory(parent, "bench"));
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Creates a directory on another disk, which is also deleted at the end. */
    Path directoryIn(Path parent) throws IOException {
        Path created = Files.createTempDirectory(parent.toAbsolutePath(), "bench");
        atTheEnd(() -> delete(created));
        return created;
    }

    /** Does that before the files go, and before whatever was to be done at the end so far. */
    void atTheEnd(Runnable ending) {
        endings.add(ending);
    }

    /** Delays each fsync of the processes that are started from now on, and of their children. */
    void delayFsyncs(Duration delay) {
        String calls = "fsync,fdatasync";
        // A thread's other system calls are free only after its first traced one, so the calls with
        // which glibc and Go start a thread are traced too. -DDD keeps the tracee our child.
        wrapper = List.of(
                "strace",
                "-DDD",
                "-f",
                "-qq",
                "--seccomp-bpf",
                "-o",
                "/dev/null",
                "-e",
                "trace=set_robust_list,sigaltstack," + calls,
                "-e",
                "inject=%s:delay_enter=%dms".formatted(calls, delay.toMillis()));
    }

    /** Starts nodes and workers from another distribution; null for this program. */
    void use(@Nullable Path other) {
        distribution = other;
    }

    /** What a command prints; an exception if it fails. What it says beside that is shown. */
    String output(List<String> command) throws IOException {
        Process process = start(command, Redirect.INHERIT);
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed:\n" + said);
        }
        return said;
    }

    /** Starts a process whose complaints go to a file of its name. */
    Process start(String name, List<String> command) throws IOException {
        return start(command, Redirect.to(file(name + ".err").toFile()));
    }

    private Process start(List<String> command, Redirect complaints) throws IOException {
        var builder = new ProcessBuilder(
                        Stream.concat(wrapper.stream(), command.stream()).toList())
                .redirectError(complaints);
        if (hook.isAlive() && !hook.equals(Thread.currentThread())) {
            leaveItToTheHook();
        }
        // It is told all that it needs; the rest is about another installation.
        builder.environment().keySet().removeIf(variable -> variable.startsWith("GANTRY_"));
        // Benchmarks size the heap for their load themselves.
        builder.environment().put("GANTRY_STATE_BUDGET", "1000g");
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    /**
     * Starts a node or worker of this very program.
     *
     * @param options for the JVM, beside those that nodes have anyway
     */
    Process program(String name, List<String> options, String kind, Path settings) throws IOException {
        return start(name, command(name, options, kind, settings));
    }

    /** The command that {@link #program} starts. */
    List<String> command(String name, List<String> options, String kind, Path settings) throws IOException {
        var all = new ArrayList<>(options);
        all.add(logTo(name));
        List<String> command = Program.command(kind, all);
        command.addAll(List.of(kind, "--config", settings.toString()));
        return distribution == null ? command : Program.from(distribution, command);
    }

    private String logTo(String name) {
        return "-Dgantry.log=" + file(name + ".log");
    }

    /**
     * Starts a class of this program with the same options as this process.
     *
     * @param options more of them, for the JVM
     */
    Child start(String name, Class<?> main, List<String> options, List<String> arguments) throws IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(options);
        command.add(logTo(name));
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), ChildMain.class.getName(), main.getName()));
        command.addAll(arguments);
        return new Child(name, start(name, command));
    }

    /** The first of some ports in a row that nobody listens on. */
    static int freePorts(int count) {
        var random = new SplittableRandom();
        return await("free ports", () -> {
            // Below those that the system gives to connections.
            int first = random.nextInt(10_000, 30_000);
            return IntStream.range(first, first + count).allMatch(Scratch::isFree) ? first : null;
        });
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port)) {
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    /** Asks again and again until there is an answer. */
    static <T> T await(String what, Supplier<@Nullable T> question) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() - end < 0) {
            T answer = question.get();
            if (answer != null) {
                return answer;
            }
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
        throw new IllegalStateException("waited in vain for " + what);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            leaveItToTheHook();
        }
        clear();
    }

    /** A signal ends the program. Whatever else was to be done or said does not matter any more. */
    private static void leaveItToTheHook() {
        while (true) {
            LockSupport.park();
        }
    }

    private void clear() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        if (!endings.isEmpty()) {
            try {
                endings.removeLast().run();
            } finally {
                clear();
            }
            return;
        }
        delete(directory);
    }

    private static void delete(Path tree) {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (IOException left) {
            throw new UncheckedIOException(left);
        }
    }
}
