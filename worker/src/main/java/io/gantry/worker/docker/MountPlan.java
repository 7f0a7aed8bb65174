package io.gantry.worker.docker;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.api.model.VolumesFrom;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.model.FileSystemMount;
import io.gantry.worker.docker.connection.EngineException;
import io.gantry.worker.runtime.ContainerNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Plans a container's mounts of host paths and task volumes. */
final class MountPlan {

    private MountPlan() {}

    static void apply(AcsTask task, AcsContainer container, HostConfig host) {
        host.withBinds(binds(task, container)).withVolumesFrom(volumesFrom(task, container));
    }

    private static List<Bind> binds(AcsTask task, AcsContainer container) {
        List<Bind> binds = new ArrayList<>();
        for (AcsContainer.MountPoint mount : container.mountPoints()) {
            if (fileSystemMount(task, mount) != null) {
                continue;
            }
            if (isEbs(task, mount)) {
                continue;
            }
            binds.add(new Bind(
                    source(task, String.valueOf(mount.sourceVolume())),
                    new Volume(String.valueOf(mount.containerPath())),
                    access(mount.readOnly())));
        }
        return binds;
    }

    private static boolean isEbs(AcsTask task, AcsContainer.MountPoint mount) {
        return task.volumes().stream()
                .anyMatch(volume ->
                        volume.name().equals(mount.sourceVolume()) && volume.ebsVolumeConfiguration() != null);
    }

    /**
     * Unlike a bind, a mount fails if the container engine does not see its source, as when the worker runs in a
     * container.
     *
     * @param sources the mount points on the machine, by the name of the volume
     */
    static void addEbsVolumes(AcsContainer container, Map<String, Path> sources, CreateContainerCmd command) {
        HostConfig host = Objects.requireNonNull(command.getHostConfig());
        for (AcsContainer.MountPoint mount : container.mountPoints()) {
            Path source = sources.get(String.valueOf(mount.sourceVolume()));
            if (source != null) {
                List<Mount> mounts = new ArrayList<>(Objects.requireNonNullElse(host.getMounts(), List.of()));
                mounts.add(new Mount()
                        .withType(MountType.BIND)
                        .withSource(source.toString())
                        .withTarget(mount.containerPath())
                        .withReadOnly(Boolean.TRUE.equals(mount.readOnly())));
                host.withMounts(mounts);
            }
        }
    }

    /**
     * Adds the EFS volumes as mounts, not as binds: the container engine would create the missing source of a bind, on
     * the local disk.
     */
    static void addEfs(AcsTask task, AcsContainer container, Map<String, Path> sources, HostConfig host) {
        List<Mount> mounts = new ArrayList<>(Objects.requireNonNullElse(host.getMounts(), List.of()));
        for (AcsContainer.MountPoint point : container.mountPoints()) {
            FileSystemMount efs = fileSystemMount(task, point);
            if (efs != null) {
                mounts.add(new Mount()
                        .withType(MountType.BIND)
                        .withSource(Objects.requireNonNull(sources.get(point.sourceVolume()))
                                .toString())
                        .withTarget(point.containerPath())
                        .withReadOnly(efs.readOnly() || Boolean.TRUE.equals(point.readOnly())));
                host.withMounts(mounts);
            }
        }
    }

    private static @Nullable FileSystemMount fileSystemMount(AcsTask task, AcsContainer.MountPoint point) {
        return task.volumes().stream()
                .filter(volume -> volume.name().equals(point.sourceVolume()))
                .findFirst()
                .map(AcsVolume::fileSystemMount)
                .orElse(null);
    }

    private static AccessMode access(@Nullable Boolean readOnly) {
        return Boolean.TRUE.equals(readOnly) ? AccessMode.ro : AccessMode.rw;
    }

    private static String source(AcsTask task, String volumeName) {
        for (AcsVolume volume : task.volumes()) {
            if (volume.name().equals(volumeName)) {
                AcsVolume.Host host = volume.host();
                String path = host == null ? null : host.sourcePath();
                return path == null || path.isEmpty() ? DockerVolumes.name(task, volume) : path;
            }
        }
        throw new EngineException("InvalidVolumeError", "no volume named " + volumeName);
    }

    private static VolumesFrom[] volumesFrom(AcsTask task, AcsContainer container) {
        return container.volumesFrom().stream()
                .map(from -> new VolumesFrom(
                        ContainerNames.container(task, String.valueOf(from.sourceContainer())),
                        access(from.readOnly())))
                .toArray(VolumesFrom[]::new);
    }
}
