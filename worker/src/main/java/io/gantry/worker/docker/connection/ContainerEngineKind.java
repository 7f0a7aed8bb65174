package io.gantry.worker.docker.connection;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.VersionComponent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The container engines whose behaviour differs behind the same API. */
public enum ContainerEngineKind {
    DOCKER,
    /** Docker with the containerd image store. */
    DOCKER_CONTAINERD,
    PODMAN;

    public static ContainerEngineKind of(DockerClient client) {
        if (isPodman(client)) {
            return PODMAN;
        }
        String storage = String.valueOf(client.infoCmd().exec().getDriverStatuses());
        return storage.contains("io.containerd.snapshotter") ? DOCKER_CONTAINERD : DOCKER;
    }

    public static boolean isPodman(DockerClient client) {
        List<VersionComponent> components = client.versionCmd().exec().getComponents();
        return components != null && components.stream().anyMatch(one -> "Podman Engine".equals(one.getName()));
    }

    public static boolean isBeforeDocker23(@Nullable String version) {
        return version != null && version.matches("(1[789]|20)\\..*");
    }
}
