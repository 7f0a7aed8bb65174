package io.gantry.system;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.launcher.local.ProcessId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The script {@code gantry} as an operator calls it, and the processes that it starts.
 *
 * @param directory where it is called, and where its output goes
 * @param home of the installation
 * @param program that it calls
 * @param java home of the Java that the program runs on
 * @param settings further environment variables
 */
public record GantryScript(Path directory, Path home, Path program, Path java, Map<String, String> settings) {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    public GantryScript(Path directory, Path home, Path program, Path java) {
        this(directory, home, program, java, Map.of());
    }

    /** With the program as users get it, which starts faster than what was just built. */
    public static GantryScript packed(Path directory, Path home) {
        return packed(directory, home, Map.of());
    }

    static GantryScript packed(Path directory, Path home, Map<String, String> settings) {
        Path program = PackedProgram.directory();
        return new GantryScript(directory, home, program, program.resolve("runtime"), settings);
    }

    /**
     * How it ended.
     *
     * @param code of its exit, 0 if all is well
     * @param output of both kinds
     */
    public record Result(int code, String output) {}

    /** Calls it; fails if that takes minutes. */
    public Result run(String... arguments) throws IOException, InterruptedException {
        return runScript(Path.of(System.getProperty("gantry.script")).normalize(), arguments);
    }

    /** Calls the script of another release. */
    Result runScript(Path script, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(script.toString());
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(directory, "output", ".txt");
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(settings);
        builder.environment().put("GANTRY_HOME", home.toString());
        builder.environment().put("GANTRY_DISTRIBUTION", program.toString());
        builder.environment().put("GANTRY_JAVA_HOME", java.toString());
        // Training on Docker would need the sample's image.
        builder.environment().put("GANTRY_TRAINING_ENGINE", "process");
        Process process = builder.start();
        process.getOutputStream().close();
        if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            throw new AssertionError(command + " takes too long: " + Files.readString(output));
        }
        return new Result(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
    }

    Path pidFile(String name) {
        return home.resolve("run").resolve(name + ".pid");
    }

    /** The ID of the process that has this name now, or had it last. */
    long pid(String name) throws IOException {
        return requireNonNull(ProcessId.parse(Files.readString(pidFile(name)))).pid();
    }

    /** Sends a signal to a node or worker: KILL, STOP or CONT. */
    void signal(String name, String signal) throws IOException {
        String command = "kill -s %s %d".formatted(signal, pid(name));
        Process kill = new ProcessBuilder("sh", "-c", command).inheritIO().start();
        assertThat(kill.onExit().join().exitValue())
                .as("%s (%s)", command, name)
                .isZero();
    }
}
