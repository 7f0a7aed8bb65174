package io.gantry.worker.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives commands a pseudo-terminal, with the program {@code script} of util-linux. */
final class Terminal {
    private static final Logger log = LoggerFactory.getLogger(Terminal.class);
    private static final int LIMIT_SECONDS = 5;
    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final Path TERMINALS = Path.of("/dev/pts");

    /**
     * Quietly, without buffers, with echo even without a user, and with the exit code. Signals that this worker was
     * started to ignore, as by nohup, are not ignored in a terminal.
     */
    private static final List<String> SCRIPT =
            List.of("env", "--default-signal", "script", "-q", "-f", "-E", "always", "-e", "-c");

    private static final String TRANSCRIPT = "/dev/null";

    private Terminal() {}

    /** Whether this machine has a {@code script} that can do this; tries it. */
    static boolean works() {
        try {
            return run(around("true")) == 0;
        } catch (IOException missing) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static List<String> around(String line) {
        return Stream.of(SCRIPT, List.of(line, TRANSCRIPT))
                .flatMap(List::stream)
                .toList();
    }

    private static int run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            return -1;
        }
        return process.exitValue();
    }

    /** The command, to be started in place of {@code words} and given a terminal of this size. */
    static List<String> command(List<String> words, int columns, int rows) {
        String line = words.stream()
                .map(word -> '\'' + word.replace("'", "'\\''") + '\'')
                .collect(Collectors.joining(" ", "exec ", ""));
        return around(columns > 0 && rows > 0 ? "stty cols %d rows %d; %s".formatted(columns, rows, line) : line);
    }

    /** Gives the terminal of a command that was started so another size. */
    static void resize(Process script, int columns, int rows) {
        if (columns <= 0 || rows <= 0) {
            return;
        }
        try {
            Path terminal = terminal(script);
            if (terminal != null) {
                run(List.of(
                        "stty",
                        "-F",
                        terminal.toString(),
                        "cols",
                        Integer.toString(columns),
                        "rows",
                        Integer.toString(rows)));
            }
        } catch (IOException ended) {
            log.atDebug().setCause(ended).log("terminal not resized");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** What the command reads from, a moment after its start; null if there is none. */
    private static @Nullable Path terminal(Process script) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        while (script.isAlive() && System.nanoTime() < end) {
            ProcessHandle inside = script.children().findFirst().orElse(null);
            if (inside != null) {
                Path input = Files.readSymbolicLink(Path.of("/proc/" + inside.pid() + "/fd/0"));
                if (input.startsWith(TERMINALS)) {
                    return input;
                }
            }
            Thread.sleep(PAUSE);
        }
        return null;
    }
}
