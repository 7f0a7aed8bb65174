package io.gantry.bench;

import io.gantry.control.services.ecs.core.state.FargatePool;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A worker process that enforces awsvpc for one task. It runs in a cgroup, which also counts the CPU time of its
 * short-lived children. Its routers and rules end with the namespaces that the benchmark runs in.
 */
final class RealWorker {
    private static final String ISOLATED = "GANTRY_BENCH_ISOLATED";
    private static final String CGROUPS = "/run/cgroups";

    /** Of its cluster, which keeps the Fargate tasks away, and of its service and task definition. */
    private static final String NAME = "client";

    private final Path cgroup =
            Path.of(CGROUPS, "gantry-bench-" + ProcessHandle.current().pid());
    private final long dataPlane;

    /** Whether this process has the namespaces for one. */
    static boolean isPossible() {
        return System.getenv(ISOLATED) != null;
    }

    static boolean canIsolate() throws IOException {
        return !isPossible()
                && Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    }

    /** Runs this process's command again in new network and mount namespaces, and returns its exit status. */
    static int runIsolated() throws IOException, InterruptedException {
        String script =
                "ip link set lo up; mount -t tmpfs none /run; mkdir %1$s; mount -t cgroup2 none %1$s; exec \"$@\""
                        .formatted(CGROUPS);
        var command = new ArrayList<>(List.of("unshare", "--net", "--mount", "sh", "-ec", script, "sh"));
        command.addAll(Program.commandLine());
        var builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put(ISOLATED, "true");
        Process process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            process.destroy();
            process.onExit().join();
        }));
        return process.waitFor();
    }

    /** Returns once its task and its data plane run. */
    RealWorker(Scratch scratch, Node node, FargateServices services) throws Exception {
        Files.createDirectory(cgroup);
        scratch.atTheEnd(this::remove);
        node.api().ask(new ApiRequest("CreateCluster", JsonObject.of("clusterName", NAME)));
        Path data = Files.createDirectories(scratch.file("worker"));
        JsonObject settings = JsonObject.of("engine", "process", "awsvpc", "enforced", "tunnel-address", "127.0.0.1")
                .put("cluster", NAME)
                .put("data-dir", data.toString())
                .put("endpoints", List.of("http://127.0.0.1:" + node.api().port()))
                .put("credentials-file", node.credentials().toString())
                .put("tunnel-port", String.valueOf(Scratch.freePorts(2)))
                .put("attributes", List.of(FargatePool.ATTRIBUTE + "=none"));
        var command = new ArrayList<>(List.of("sh", "-ec", "echo $$ >$0/cgroup.procs; exec \"$@\"", cgroup.toString()));
        command.addAll(scratch.command(
                "worker", List.of(), "worker", Files.writeString(scratch.file("worker.yaml"), settings.encode())));
        scratch.start("worker", command);
        new Tasks(node.api())
                .register(NAME, "awsvpc", JsonObject.of("image", "host", "command", List.of("sleep", "86400")));
        services.createClient(NAME);
        Path lock = data.resolve("data-plane/lock");
        Poll.until("the data plane", () -> Files.exists(lock) && Files.size(lock) > 0);
        dataPlane = Long.parseLong(Files.readString(lock).strip());
    }

    /** The CPU time so far of the worker, its children and its data plane, without that plane's JIT compilation. */
    double cpuMillis() throws IOException {
        String usage = Files.readAllLines(cgroup.resolve("cpu.stat")).getFirst();
        return Long.parseLong(usage.substring("usage_usec ".length())) / 1e3
                - new NodeThreads(dataPlane).compilingMillis();
    }

    double dataPlaneMillis() throws IOException {
        return new NodeThreads(dataPlane).workMillis();
    }

    private void remove() {
        try {
            Poll.until("the worker's processes to end", () -> {
                List<String> pids = Files.readAllLines(cgroup.resolve("cgroup.procs"));
                pids.forEach(pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly));
                return pids.isEmpty() && cgroup.toFile().delete();
            });
        } catch (Exception failed) {
            throw new IllegalStateException(cgroup + " was not removed", failed);
        }
    }
}
