package io.gantry.worker.process;

import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.OutputReader;
import io.gantry.worker.runtime.ProcessGroup;
import io.gantry.worker.runtime.StreamPeer;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the logs of processes from their output files, and executes commands in the same directory and environment.
 */
final class ProcessStreams implements ContainerStreams {
    private static final Logger log = LoggerFactory.getLogger(ProcessStreams.class);
    private static final Duration STEP = Duration.ofMillis(200);
    private static final Duration GRACE = Duration.ofSeconds(3);
    private static final Duration LATE_OUTPUT = Duration.ofSeconds(1);
    private static final int PART_BYTES = 32 << 10;

    private final Path directory;
    private final boolean terminals;

    ProcessStreams(Path directory) {
        this(directory, Terminal.works());
    }

    /**
     * For the processes below a directory.
     *
     * @param terminals whether this machine can make some
     */
    ProcessStreams(Path directory, boolean terminals) {
        this.directory = directory;
        this.terminals = terminals;
    }

    @Override
    public boolean terminals() {
        return terminals;
    }

    private static ProcessSpec spec(ProcessDirectory place) throws IOException {
        ProcessSpec spec = place.spec();
        if (spec == null) {
            throw new IOException("The container has been removed from the machine.");
        }
        return spec;
    }

    @Override
    public void logs(String runtimeId, LogsRequest request, StreamPeer other) throws IOException {
        var place = new ProcessDirectory(directory.resolve(runtimeId));
        ProcessSpec spec = spec(place);
        if (request.timestamps() || request.sinceSeconds() != null) {
            throw new IOException(
                    "The output of plain processes has no timestamps; ask without --timestamps and --since.");
        }
        List<OutputFile> files = Stream.of(Output.STDOUT, Output.STDERR)
                .map(output -> new OutputFile(place, output))
                .toList();
        try {
            for (OutputFile file : files) {
                file.begin(request.tail(), other);
            }
            while (request.follow() && !other.hasLeft()) {
                boolean runs = runs(place, spec);
                boolean copied = false;
                for (OutputFile file : files) {
                    copied |= file.copyNew(other);
                }
                if (!copied && !runs) {
                    return;
                }
                if (!copied) {
                    LockSupport.parkNanos(STEP.toNanos());
                }
            }
        } catch (IOException failure) {
            if (!other.hasLeft()) {
                throw failure;
            }
        }
    }

    @Override
    public OutputReader output(String runtimeId, Map<Output, OutputReader.Position> from) throws IOException {
        var place = new ProcessDirectory(directory.resolve(runtimeId));
        ProcessSpec spec = place.spec();
        if (spec != null) {
            place.markShipped();
        }
        return new ProcessOutputReader(place, from, () -> spec != null && runs(place, spec));
    }

    private static boolean runs(ProcessDirectory place, ProcessSpec spec) {
        ProcStat began = place.began();
        return place.exit() == null && (began == null || new WatchedProcess(place, spec, began).runs());
    }

    @Override
    public int exec(String runtimeId, ExecRequest request, StreamPeer other) throws IOException, InterruptedException {
        var place = new ProcessDirectory(directory.resolve(runtimeId));
        ProcessSpec spec = spec(place);
        if (request.tty() && !terminals) {
            throw new IOException("The worker lacks the program script of util-linux to make a terminal; ask without.");
        }
        if (!place.launched() || !runs(place, spec)) {
            throw new IOException("The container does not run.");
        }
        Process process = start(place, spec, request);
        if (request.tty()) {
            other.onResize((columns, rows) -> Terminal.resize(process, columns, rows));
        }
        other.onLeft(() -> hangUp(process));
        Thread.startVirtualThread(() -> type(other, process.getOutputStream()));
        Thread errors = Thread.startVirtualThread(() -> copy(process.getErrorStream(), Output.STDERR, other));
        Thread output = Thread.startVirtualThread(() -> copy(process.getInputStream(), Output.STDOUT, other));
        int code = await(process, () -> runs(place, spec));
        // What the command has left behind may hold its output open for ever.
        output.join(LATE_OUTPUT);
        errors.join(LATE_OUTPUT);
        return code;
    }

    /** The exit code, also of a command that is ended because its container has. */
    private static int await(Process process, BooleanSupplier runs) throws InterruptedException {
        while (!process.waitFor(STEP.toMillis(), TimeUnit.MILLISECONDS)) {
            if (!runs.getAsBoolean()) {
                hangUp(process);
            }
        }
        return process.exitValue();
    }

    /** In a session of its own, so that all of it can be ended. */
    private static Process start(ProcessDirectory place, ProcessSpec spec, ExecRequest request) throws IOException {
        List<String> command = request.tty()
                ? Terminal.command(request.command(), request.columns(), request.rows())
                : request.command();
        String chosen = spec.workingDirectory();
        Path work = chosen == null ? place.path().resolve("work") : Path.of(chosen);
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(Stream.of("setsid"), spec.inNamespace(command))
                        .toList())
                .directory(work.toFile());
        builder.environment().clear();
        if (request.tty()) {
            builder.environment().put("TERM", "xterm-256color");
        }
        builder.environment().putAll(spec.environment());
        builder.environment().putAll(ProcessSecrets.ofRunning(place));
        return builder.start();
    }

    private static void copy(InputStream from, Output output, StreamPeer other) {
        byte[] part = new byte[PART_BYTES];
        try {
            int length = from.read(part);
            while (length >= 0) {
                other.write(output, part, length);
                length = from.read(part);
            }
        } catch (IOException ended) {
            log.atDebug().setCause(ended).log("output of a command ended early");
        }
    }

    private static void type(StreamPeer other, OutputStream into) {
        byte[] part = new byte[PART_BYTES];
        InputStream input = other.input();
        try (into) {
            int length = input.read(part);
            while (length >= 0) {
                into.write(part, 0, length);
                into.flush();
                length = input.read(part);
            }
        } catch (IOException ended) {
            log.atDebug().setCause(ended).log("a command takes no more input");
        }
    }

    private static void hangUp(Process process) {
        try {
            signal("HUP", process);
            if (!process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                signal("KILL", process);
            }
        } catch (IOException failure) {
            log.atInfo().addKeyValue("error", failure.getMessage()).log("a command may run on");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        if (!process.isAlive()) {
            return;
        }
        ProcessGroup.signal(process.pid(), name);
    }
}
