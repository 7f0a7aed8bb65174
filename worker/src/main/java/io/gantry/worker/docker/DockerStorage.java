package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Info;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.linux.DiskSpace;
import io.gantry.worker.storage.StorageMonitor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the {@link StorageMonitor} the writable layers and scratch volumes of containers. */
final class DockerStorage implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DockerStorage.class);
    private static final String LIMIT_LABEL = "io.gantry.ephemeral-storage-mib";
    private static final Pattern ROOT_MOUNT =
            Pattern.compile("(?m)^\\S+ \\S+ \\S+ / / .* - overlay .*,upperdir=([^,\\s]+)");

    private final DockerClient client;
    private final StorageMonitor monitor;
    private final boolean enforced;

    DockerStorage(DockerClient client, Info engine, Consumer<AgentEvent> events) {
        this.client = client;
        // Only root can read all that containers write.
        enforced = DockerConnection.isLocal()
                && Files.isWritable(Path.of("/run"))
                && Files.isDirectory(Path.of(String.valueOf(engine.getDockerRootDir())))
                && String.valueOf(engine.getDriver()).startsWith("overlay");
        monitor = new StorageMonitor(
                (taskArn, containerIds, reason) -> {
                    events.accept(new AgentEvent.LimitExceeded(taskArn, reason));
                    // During a graceful stop they could go on writing.
                    containerIds.forEach(id -> Thread.startVirtualThread(() -> kill(id)));
                },
                DiskSpace::of);
        if (enforced) {
            monitor.start();
        }
    }

    boolean isEnforced() {
        return enforced;
    }

    /** Records the limit where a restarted worker finds it. */
    static void label(AcsTask task, CreateContainerCmd command) {
        Map<String, String> labels = new HashMap<>(Objects.requireNonNull(command.getLabels()));
        // Overrides a label of the image or the definition.
        labels.put(LIMIT_LABEL, "");
        // A volume that the definition configures could be shared, and must not be emptied.
        if (task.ephemeralStorageMib() != null
                && task.volumes().stream().allMatch(volume -> volume.dockerVolumeConfiguration() == null)) {
            labels.put(LIMIT_LABEL, task.ephemeralStorageMib().toString());
        }
        command.withLabels(labels);
    }

    /** Notes a container that has started or is adopted. */
    void observe(InspectContainerResponse container) {
        Map<String, String> labels = DockerFacts.labels(container);
        String limit = labels.get(LIMIT_LABEL);
        String taskArn = labels.get(DockerLabels.TASK_ARN);
        if (!enforced || limit == null || !limit.matches("\\d{1,9}") || taskArn == null) {
            return;
        }
        List<Path> directories = new ArrayList<>();
        String layer = writableLayer(container);
        if (layer != null) {
            directories.add(Path.of(layer));
        }
        for (var mount : Objects.requireNonNullElse(container.getMounts(), List.<InspectContainerResponse.Mount>of())) {
            if ("local".equals(mount.getDriver()) && mount.getSource() != null) {
                directories.add(Path.of(mount.getSource()));
            }
        }
        directories.removeIf(directory -> !directory.isAbsolute());
        monitor.add(taskArn, Long.parseLong(limit) << 20, container.getId(), directories);
    }

    /** The containerd image store does not name it, so there it is known only while it is mounted. */
    static @Nullable String writableLayer(InspectContainerResponse container) {
        if (container.getRawValues().get("GraphDriver") instanceof Map<?, ?> driver
                && driver.get("Data") instanceof Map<?, ?> data
                && data.get("UpperDir") instanceof String directory) {
            return directory;
        }
        Path process = Path.of("/proc/" + container.getState().getPidLong());
        try {
            Matcher root =
                    ROOT_MOUNT.matcher(Files.readString(process.resolve("mountinfo"), StandardCharsets.ISO_8859_1));
            return root.find() && Files.readString(process.resolve("cgroup")).contains(container.getId())
                    ? root.group(1)
                    : null;
        } catch (IOException exited) {
            return null;
        }
    }

    private void kill(String id) {
        try {
            client.killContainerCmd(id).exec();
        } catch (DockerException exited) {
            log.atDebug().setCause(exited).addKeyValue("id", id).log("not running");
        }
    }

    long usedBytes(String taskArn) {
        return monitor.usedBytes(taskArn);
    }

    void release(String taskArn) throws InterruptedException {
        monitor.release(taskArn);
    }

    @Override
    public void close() {
        monitor.close();
    }
}
