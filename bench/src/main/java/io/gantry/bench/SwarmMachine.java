package io.gantry.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Docker engine that lives as if on a machine of its own. It has its own processes and mounts, so that its containers
 * die with it, and shares a network only with others of its kind: an engine that runs on this machine anyway is left
 * alone.
 */
final class SwarmMachine {
    /** Arguments: a name, a directory and a control group. In an empty /run it finds nobody else's containerd. */
    private static final String BOOT = """
            set -e
            busybox hostname "$1"
            busybox ip link set lo up
            busybox mount -t tmpfs run /run
            echo '{}' >/run/daemon.json
            dockerd --config-file=/run/daemon.json --data-root="$2" --storage-driver=vfs \\
                --host=unix:///run/machine.sock --bridge=none --iptables=false \\
                --exec-opt=native.cgroupdriver=cgroupfs --cgroup-parent="/$3"
            """;

    /** Of all containers. Engines that are killed leave it behind. */
    private static final String GROUP =
            "gantry-bench-" + ProcessHandle.current().pid();

    private final Scratch scratch;
    private final String name;
    private final List<String> network;
    private Process process;

    private SwarmMachine(Scratch scratch, String name, List<String> network) throws IOException {
        this.scratch = scratch;
        this.name = name;
        this.network = network;
        process = boot();
    }

    /** Starts one in a new network, which has nothing but the addresses 127.x.x.x. */
    static SwarmMachine first(Scratch scratch, String name) throws IOException {
        var first = new SwarmMachine(scratch, name, List.of("unshare", "--net"));
        scratch.atTheEnd(() -> Scratch.await("the containers' end", SwarmMachine::removeGroup));
        return first;
    }

    /** In every hierarchy that there is; null as long as a process is in it. */
    private static @Nullable Boolean removeGroup() {
        try (Stream<Path> all = Files.walk(Path.of("/sys/fs/cgroup"), 3)) {
            for (Path each : all.filter(Files::isDirectory).toList().reversed()) {
                if ((each + "/").contains("/" + GROUP + "/")) {
                    Files.delete(each);
                }
            }
            return true;
        } catch (IOException | UncheckedIOException busy) {
            return null;
        }
    }

    /** Starts another in the network of this one. */
    SwarmMachine neighbour(String other) throws IOException {
        return new SwarmMachine(scratch, other, List.of("nsenter", "--net", "--target=" + process.pid()));
    }

    private Process boot() throws IOException {
        var command = new ArrayList<>(network);
        command.addAll(List.of("unshare", "--uts", "--pid", "--mount-proc", "--kill-child"));
        command.addAll(
                List.of("sh", "-c", BOOT, "boot", name, scratch.file(name).toString(), GROUP));
        Process booting = scratch.start(name, command);
        Scratch.await("an engine", () -> Files.exists(socket(booting)) || !booting.isAlive() ? booting : null);
        if (!booting.isAlive()) {
            throw new IOException(Files.readString(scratch.file(name + ".err")).strip());
        }
        return booting;
    }

    private static Path socket(Process machine) {
        return Path.of("/proc/" + machine.pid() + "/root/run/machine.sock");
    }

    /** What a swarm calls it. */
    String name() {
        return name;
    }

    /** What Docker's command line prints when it is told that about this engine. */
    String docker(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of("docker", "--host=unix://" + socket(process)));
        command.addAll(List.of(arguments));
        return scratch.output(command).strip();
    }

    /** Ends the engine and its containers at once. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Starts it again after a kill, with what it had on its disk. */
    void restart() throws IOException {
        process = boot();
    }
}
