package io.gantry.worker.docker;

import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Ulimit;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.docker.cgroup.TaskLimits;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Adds the limits that keep a Fargate container from exhausting its worker. */
final class FargatePlan {
    private final OpenFilesLimit openFiles;
    private final boolean logsToFiles;

    FargatePlan(OpenFilesLimit openFiles, ContainerEngineKind kind, Info engine) {
        this.openFiles = openFiles;
        // Podman does not report its default driver, which can be a file without a limit.
        logsToFiles = kind == ContainerEngineKind.PODMAN || "json-file".equals(engine.getLoggingDriver());
    }

    /** What the definition has set in {@code host} stays. */
    void apply(AcsTask task, HostConfig host) throws InterruptedException {
        // The task's cgroup has the same limit, but not every worker can create one.
        host.withPidsLimit(TaskLimits.of(task).processes());
        if (host.getMemorySwap() == null) {
            // Fargate has no swap, and the container engine's default is as much again as the memory.
            host.withMemorySwap(host.getMemory());
        }
        List<Ulimit> ulimits = new ArrayList<>();
        if (host.getUlimits() != null) {
            ulimits.addAll(Arrays.asList(host.getUlimits()));
        }
        if (ulimits.stream().noneMatch(each -> OpenFilesLimit.NAME.equals(each.getName()))) {
            ulimits.addAll(openFiles.get());
        }
        host.withUlimits(ulimits);
        LogConfig logs = host.getLogConfig();
        if (logsToFiles && (logs == null || logs.getType() == null)) {
            host.withLogConfig(DockerConfigMerge.rotatedFiles());
        }
    }
}
