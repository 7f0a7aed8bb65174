package io.gantry.worker.network;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.runtime.Executables;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs the network tools in one network namespace.
 *
 * @param namespace null for that of this process
 */
public record Shell(@Nullable Path namespace) {
    static final Shell HOST = new Shell(null);
    private static final long TIMEOUT_SECONDS = 60;

    private record Result(int status, String output, String errors) {}

    static Shell in(String namespaceName) {
        return new Shell(NetworkNames.NAMESPACES.resolve(namespaceName));
    }

    /** Finds a program, also in the directories that the PATH of a service often lacks. */
    static @Nullable Path find(String program) {
        return Executables.find(program);
    }

    static String require(String program) throws IOException {
        Path found = find(program);
        if (found == null) {
            throw new IOException(program + " is not installed");
        }
        return found.toString();
    }

    /** Returns the output; throws with the tool's message if it fails. */
    public String run(String input, String... command) throws IOException {
        Result result = execute(input, command);
        if (result.status() != 0) {
            throw new IOException(
                    String.join(" ", command) + ": " + result.errors().strip());
        }
        return result.output();
    }

    /** For checks, and for deleting what may be gone. */
    boolean succeeds(String input, String... command) throws IOException {
        return execute(input, command).status() == 0;
    }

    /** For listing what may be gone. */
    String outputOrNothing(String... command) throws IOException {
        return execute("", command).output();
    }

    void batch(String tool, List<String> commands) throws IOException {
        if (!commands.isEmpty()) {
            run(String.join("\n", commands) + '\n', tool, "-batch", "-");
        }
    }

    /** Runs all commands of {@code ip}, although what they delete may be gone. */
    void delete(List<String> commands) throws IOException {
        if (!commands.isEmpty()) {
            execute(String.join("\n", commands) + '\n', "ip", "-force", "-batch", "-");
        }
    }

    /** The rows that {@code ip} lists for {@code query}. */
    JsonNode list(String query) throws IOException {
        return AcsJson.mapper().readTree(run("", ("ip -4 -json " + query).split(" ", -1)));
    }

    void enable(String sysctl) throws IOException {
        run("1", "tee", "/proc/sys/net/" + sysctl);
    }

    /** Enables those that are not, as writing some of them resets others. */
    void ensureEnabled(List<String> sysctls) throws IOException {
        var command = new ArrayList<>(List.of("grep", "-Lx", "1"));
        sysctls.forEach(sysctl -> command.add("/proc/sys/net/" + sysctl));
        for (String file :
                outputOrNothing(command.toArray(String[]::new)).lines().toList()) {
            run("1", "tee", file);
        }
    }

    private Result execute(String input, String... command) throws IOException {
        List<String> line = new ArrayList<>(List.of(command));
        line.set(0, require(command[0]));
        if (namespace != null) {
            line.addAll(0, List.of(require("nsenter"), "--net=" + namespace));
        }
        var builder = new ProcessBuilder(line);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        var output = new FutureTask<>(process.getInputStream()::readAllBytes);
        var errors = new FutureTask<>(process.getErrorStream()::readAllBytes);
        // Reading a pipe blocks its carrier thread, so these are platform threads.
        Stream.<Runnable>of(output, errors, () -> write(process, input))
                .forEach(Thread.ofPlatform().daemon()::start);
        try {
            String text = new String(output.get(TIMEOUT_SECONDS, TimeUnit.SECONDS), StandardCharsets.UTF_8);
            String message = new String(errors.get(TIMEOUT_SECONDS, TimeUnit.SECONDS), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), text, message);
        } catch (ExecutionException | TimeoutException failure) {
            throw new IOException(command[0] + " did not finish: " + failure, failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(command[0] + " was interrupted", interrupted);
        } finally {
            process.destroyForcibly();
        }
    }

    private static void write(Process process, String input) {
        try (OutputStream stream = process.getOutputStream()) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException exitedEarly) {
            // Its exit status and message say why.
        }
    }
}
