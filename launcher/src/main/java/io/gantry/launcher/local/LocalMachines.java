package io.gantry.launcher.local;

import io.gantry.common.disk.PrivateDirectory;
import io.gantry.control.machines.MachinesConfig;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.ShortText;
import io.gantry.worker.network.NetworkSettings;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The workers that the provider {@code local} runs for Auto Scaling groups. Each has a file in {@code run/machines}
 * that holds its port.
 */
public record LocalMachines(Installation installation, Supervisor supervisor) {
    /** Nodes and workers use the first four of each ten ports. */
    private static final int PORT_OFFSET = 5;

    private static final int PORT_STEP = 10;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private interface Action {
        void run() throws IOException;
    }

    /** Starts a machine's worker unless it runs. */
    public void launch(String id, Map<String, String> variables, String credentials) {
        locked(() -> {
            if (supervisor.running(installation.controlPlane()).isEmpty()) {
                throw new Failure("The installation is down.");
            }
            LocalProcess machine = find(id);
            if (machine == null) {
                machine = new LocalProcess(id, Kind.WORKER, freePort());
                Layout layout = installation.layout();
                PrivateDirectory.ensure(layout.data(machine));
                HostFiles.write(layout.workerCredentials(machine), credentials, HostFiles.PRIVATE);
                Layout.write(
                        layout.config(machine),
                        JsonMapper.shared()
                                .writerWithDefaultPrettyPrinter()
                                .writeValueAsString(settings(machine, variables)));
                Layout.write(directory().resolve(id), machine.port() + "\n");
            }
            start(machine);
        });
    }

    /** Stops a machine's worker and tasks, and deletes its files. */
    public void terminate(String id) {
        locked(() -> {
            LocalProcess machine = find(id);
            if (machine != null) {
                stop(List.of(machine));
                Layout layout = installation.layout();
                layout.forget(machine);
                Files.deleteIfExists(layout.log(machine));
                Files.deleteIfExists(layout.output(machine));
                Files.delete(directory().resolve(id));
            }
        });
    }

    /** Starts the machines that were stopped with the installation. */
    void startAll() {
        locked(() -> all().forEach(this::start));
    }

    /** Stops the machines' workers, but not their tasks. */
    void stopWorkers(Progress progress) {
        locked(() -> supervisor.stop(all(), progress));
    }

    public void stopAll() {
        locked(() -> stop(all()));
    }

    private void start(LocalProcess machine) {
        if (supervisor.find(machine) == null) {
            supervisor.start(machine);
        }
    }

    private void stop(List<LocalProcess> machines) {
        List<ProcessId> processes =
                machines.stream().map(supervisor::find).filter(Objects::nonNull).toList();
        processes.forEach(ProcessId::terminate);
        Patience.await(STOP_TIMEOUT, () -> processes.stream().anyMatch(ProcessId::runs) ? null : "stopped");
        processes.forEach(ProcessId::kill);
        new Leftovers(installation, machines).removeAll();
    }

    /** Machines host no load balancers, so that terminating one closes no client's connection. */
    private Map<String, Object> settings(LocalProcess machine, Map<String, String> variables) {
        Layout layout = installation.layout();
        var settings = new LinkedHashMap<String, Object>();
        for (String name : List.of("region", "cluster", "zone", "instance-type", "cpu", "memory", "capacity-type")) {
            String variable = "MACHINE_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
            String value = variables.get(variable);
            if (value == null) {
                throw new Failure(variable + " is not set.");
            }
            settings.put(name, value);
        }
        int block = machine.port() / PORT_STEP;
        settings.put(
                "endpoints",
                installation.controlPlane().stream()
                        .map(node -> node.url().toString())
                        .toList());
        settings.put("data-dir", layout.data(machine).toString());
        settings.put("credentials-file", layout.workerCredentials(machine).toString());
        settings.put("engine", installation.engineName());
        settings.put("image-pull-behavior", "prefer-local");
        settings.put("metadata-port", machine.port());
        settings.put("awsvpc", "auto");
        settings.put("tunnel-address", LocalProcess.HOST);
        settings.put("tunnel-port", Installation.tunnelPort(machine));
        if (installation.jumboFrames()) {
            settings.put("tunnel-mtu", NetworkSettings.MAX_TUNNEL_MTU);
        }
        settings.put("public-range", "127.%d.%d.0/24".formatted(130 + block / 256, block % 256));
        settings.put(
                "attributes",
                List.of(
                        ShortText.WORKER_NAME + '=' + machine.name(),
                        "gantry.ec2-instance-id=" + machine.name(),
                        "gantry.fargate-pool=none"));
        return settings;
    }

    private int freePort() throws IOException {
        List<Integer> taken = all().stream().map(LocalProcess::port).toList();
        return IntStream.range(0, MachinesConfig.MAX_LOCAL_MACHINES)
                .map(slot -> installation.port() + slot * PORT_STEP + PORT_OFFSET)
                .filter(port -> !taken.contains(port) && Supervisor.isFree(port))
                .findFirst()
                .orElseThrow(() -> new Failure("All ports for local machines are taken."));
    }

    private @Nullable LocalProcess find(String id) throws IOException {
        return all().stream()
                .filter(machine -> machine.name().equals(id))
                .findFirst()
                .orElse(null);
    }

    List<LocalProcess> all() throws IOException {
        var machines = new ArrayList<LocalProcess>();
        try (var files = Files.newDirectoryStream(directory(), "i-*[0-9a-f]")) {
            for (Path file : files) {
                machines.add(new LocalProcess(
                        file.getFileName().toString(),
                        Kind.WORKER,
                        Integer.parseInt(Files.readString(file).strip())));
            }
        }
        return machines;
    }

    private Path directory() {
        return installation.layout().home().resolve("run").resolve("machines");
    }

    /** An old and a new leader may call at the same time. */
    private void locked(Action action) {
        try {
            Files.createDirectories(directory());
            try (var channel = FileChannel.open(
                            directory().resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    var _ = channel.lock()) {
                action.run();
            }
        } catch (IOException failure) {
            throw new Failure("Cannot change the machines in %s: %s".formatted(directory(), failure), failure);
        }
    }
}
