package io.gantry.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** This very program, to be run again as something else. */
final class Program {
    private static final String BENCH = "bench";

    private Program() {}

    /**
     * How it is started, up to its own arguments.
     *
     * @param kind control-plane, worker or launcher
     * @param options for the JVM, beside those that such processes have anyway
     */
    static List<String> command(String kind, List<String> options) throws IOException {
        var command = new ArrayList<String>();
        // This process has the options and the cache of nodes.
        String jar = kind.equals("worker") ? "/gantry-worker.jar" : "/gantry.jar";
        beginning().stream()
                .map(word -> word.replace("/control-plane.", '/' + kind + '.'))
                .map(word -> word.replace("/gantry.jar", jar))
                .forEach(command::add);
        // Of two options that contradict each other the last one counts.
        command.addAll(command.indexOf("-jar"), options);
        return command;
    }

    /** A {@link #command} with the jar, options and class cache of another distribution. */
    static List<String> from(Path distribution, List<String> command) {
        String jar = command.get(command.indexOf("-jar") + 1);
        String own = jar.substring(0, jar.lastIndexOf("lib/"));
        return command.stream()
                .map(word -> word.replace(own, distribution.toAbsolutePath() + "/"))
                .toList();
    }

    private static List<String> beginning() throws IOException {
        List<String> words = commandLine();
        return words.subList(0, words.indexOf(BENCH));
    }

    static List<String> commandLine() throws IOException {
        // Java's own view of it is cut off after a page.
        String line = Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.UTF_8);
        return List.of(line.substring(0, line.length() - 1).split("\0", -1));
    }
}
