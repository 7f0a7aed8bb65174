package io.gantry.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A whole installation, made and used by the program's own commands. */
record LocalInstallation(Scratch scratch, Path home, Api api, List<String> settings) {
    static final int PORTS_OF_A_PROCESS = 10;

    /**
     * Starts one, which goes with the rest of the benchmark.
     *
     * @param command that makes it: up or quickstart
     * @param engine docker or process
     */
    static LocalInstallation start(Scratch scratch, String command, int nodes, int workers, String engine)
            throws IOException {
        return start(scratch, List.of(), command, nodes, workers, engine);
    }

    /** Starts one with settings, each as {@code GANTRY_NAME=VALUE}. */
    static LocalInstallation start(
            Scratch scratch, List<String> settings, String command, int nodes, int workers, String engine)
            throws IOException {
        Path home = scratch.file("installation");
        int port = Scratch.freePorts(PORTS_OF_A_PROCESS * (nodes + workers));
        for (int i = 1; i <= nodes; i++) {
            Api.writeKey(home.resolve("data/n" + i));
        }
        var installation = new LocalInstallation(scratch, home, new Api(port), settings);
        scratch.atTheEnd(installation::remove);
        installation.gantry(
                command, "--nodes=" + nodes, "--workers=" + workers, "--engine=" + engine, "--port=" + port);
        return installation;
    }

    /**
     * Runs a command of the program on this installation.
     *
     * @return what it printed
     */
    String gantry(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(settings);
        command.addAll(Program.command("launcher", List.of()));
        command.addAll(List.of(arguments));
        command.add("--home=" + home);
        return scratch.output(command);
    }

    private void remove() {
        try {
            gantry("down", "--wipe");
        } catch (IOException left) {
            throw new UncheckedIOException(left);
        }
    }
}
