package io.gantry.launcher.task;

import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The terminal that this command was called from, by way of {@code stty}. */
final class Terminal {

    private Terminal() {}

    /** How many characters fit. */
    record Size(int columns, int rows) {

        /** Reads what {@code stty size} prints; null if that says nothing. */
        static @Nullable Size parse(String text) {
            String[] parts = text.strip().split(" ", -1);
            try {
                if (parts.length == 2) {
                    int rows = Integer.parseInt(parts[0]);
                    int columns = Integer.parseInt(parts[1]);
                    return rows > 0 && columns > 0 ? new Size(columns, rows) : null;
                }
            } catch (NumberFormatException noSize) {
                return null;
            }
            return null;
        }
    }

    /** Gives a terminal its settings back. */
    interface Restore extends AutoCloseable {
        @Override
        void close();
    }

    /** Whether the standard output is one. */
    static boolean showsOutput() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString().matches("/dev/(pts/|tty|console).*");
        } catch (IOException closed) {
            return false;
        }
    }

    /** Whether both input and output are one. */
    static boolean isThere() {
        return run(List.of("sh", "-c", "test -t 0 && test -t 1")) != null;
    }

    static @Nullable Size size() {
        String text = run(List.of("stty", "size"));
        return text == null ? null : Size.parse(text);
    }

    /** Hands every key on as it is pressed, until it is closed or this process ends. */
    static Restore raw() {
        String before = run(List.of("stty", "-g"));
        if (before == null) {
            throw new Failure("The terminal does not tell its settings; call with --no-tty.");
        }
        Runnable restore = () -> run(List.of("stty", before.strip()));
        Thread hook = Thread.ofPlatform().unstarted(restore);
        Runtime.getRuntime().addShutdownHook(hook);
        run(List.of("stty", "raw", "-echo"));
        return restore::run;
    }

    /** What a command prints that works on this process's input, or null if it fails. */
    private static @Nullable String run(List<String> command) {
        boolean asksForOutput = command.getFirst().equals("sh");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectInput(Redirect.INHERIT)
                    .redirectOutput(asksForOutput ? Redirect.INHERIT : Redirect.PIPE)
                    .redirectError(Redirect.DISCARD)
                    .start();
            byte[] output = process.getInputStream().readAllBytes();
            return process.waitFor() == 0 ? new String(output, StandardCharsets.UTF_8) : null;
        } catch (IOException missing) {
            return null;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
