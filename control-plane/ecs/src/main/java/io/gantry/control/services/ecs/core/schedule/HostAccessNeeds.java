package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.model.HostAccess;
import io.gantry.common.model.ImageReference;
import java.util.Arrays;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DockerVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.IpcMode;
import software.amazon.awssdk.services.ecs.model.LinuxParameters;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.PidMode;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.Volume;

/** Derives from a task definition which access to its host a worker must allow. */
public final class HostAccessNeeds {
    private HostAccessNeeds() {}

    /** The requirements, in the form of a footprint's attributes. */
    public static List<String> of(TaskDefinition definition) {
        return Arrays.stream(HostAccess.values())
                .filter(access -> needs(definition, access))
                .map(HostAccess::requirement)
                .toList();
    }

    private static boolean needs(TaskDefinition task, HostAccess access) {
        return switch (access) {
            case PRIVILEGED ->
                task.pidMode() == PidMode.HOST
                        || task.ipcMode() == IpcMode.HOST
                        || task.containerDefinitions().stream().anyMatch(HostAccessNeeds::isPrivileged);
            case HOST_MOUNTS -> task.volumes().stream().anyMatch(HostAccessNeeds::isHostMount);
            case HOST_NETWORK -> task.networkMode() == NetworkMode.HOST;
            case HOST_PROCESSES ->
                task.containerDefinitions().stream().anyMatch(each -> ImageReference.HOST.equals(each.image()));
        };
    }

    private static boolean isPrivileged(ContainerDefinition container) {
        LinuxParameters linux = container.linuxParameters();
        return Boolean.TRUE.equals(container.privileged())
                || container.dockerSecurityOptions().stream().anyMatch(HostAccess::isPrivilegedOption)
                || (linux != null && addsDevicesOrCapabilities(linux));
    }

    private static boolean addsDevicesOrCapabilities(LinuxParameters linux) {
        return !linux.devices().isEmpty()
                || (linux.capabilities() != null && !linux.capabilities().add().isEmpty());
    }

    private static boolean isHostMount(Volume volume) {
        String path = volume.host() == null ? null : volume.host().sourcePath();
        DockerVolumeConfiguration docker = volume.dockerVolumeConfiguration();
        return (path != null && !path.isEmpty())
                || (docker != null && HostAccess.isHostMount(docker.driver(), docker.driverOpts()));
    }
}
