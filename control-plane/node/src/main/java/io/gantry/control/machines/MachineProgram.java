package io.gantry.control.machines;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the program of a provider, without a shell, and with a time limit. */
record MachineProgram(List<String> command, Duration timeout) {
    private static final int MAX_MESSAGE_BYTES = 600;

    /**
     * Waits for the program.
     *
     * @param secret its standard input
     * @throws IOException with the end of its output, unless it exits with 0 in time
     */
    void run(String action, String instanceId, Map<String, String> variables, String secret)
            throws IOException, InterruptedException {
        // A file, as a pipe would stay open for as long as a process that the program leaves
        // running.
        Path output = Files.createTempFile("gantry-machine", ".out");
        try {
            var builder = new ProcessBuilder(Stream.concat(command.stream(), Stream.of(action, instanceId))
                            .toList())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            // The node's settings include secrets.
            builder.environment()
                    .keySet()
                    .removeIf(name -> name.startsWith("GANTRY_") && !name.equals("GANTRY_JAVA_OPTS"));
            builder.environment().putAll(variables);
            Process process = builder.start();
            String outcome = await(process, secret);
            if (outcome != null) {
                String text = tail(output, secret.length());
                text = (secret.isEmpty() ? text : text.replace(secret, "(redacted)"))
                        .replaceAll("[\\p{C}\\s]+", " ")
                        .strip();
                throw new IOException("The provider's %s %s: %s"
                        .formatted(action, outcome, text.substring(Math.max(0, text.length() - MAX_MESSAGE_BYTES))));
            }
        } finally {
            Files.deleteIfExists(output);
        }
    }

    /** How the program failed; null if it did not. */
    private @Nullable String await(Process process, String secret) throws InterruptedException {
        try (OutputStream input = process.getOutputStream()) {
            input.write((secret + '\n').getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // The program need not read its input; its exit status decides.
        }
        if (process.waitFor(timeout)) {
            return process.exitValue() == 0 ? null : "exited with status " + process.exitValue();
        }
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        return "did not finish within " + timeout.toSeconds() + " seconds";
    }

    private static String tail(Path file, int extra) throws IOException {
        try (var input = Files.newInputStream(file)) {
            input.skipNBytes(Math.max(0, Files.size(file) - MAX_MESSAGE_BYTES - extra));
            return new String(input.readNBytes(MAX_MESSAGE_BYTES + extra), StandardCharsets.UTF_8);
        }
    }
}
