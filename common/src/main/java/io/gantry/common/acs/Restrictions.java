package io.gantry.common.acs;

import io.gantry.common.model.HostAccess;
import io.gantry.common.model.ImageReference;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Rejects tasks that need access which the worker forbids, whatever the control plane decided. */
public final class Restrictions {
    /** The members of Docker's HostConfig that leave a container confined. */
    private static final Set<String> CONFINED = Set.of(
            "CapDrop",
            "Dns",
            "DnsSearch",
            "ExtraHosts",
            "Init",
            "LogConfig",
            "MemoryReservation",
            "MemorySwap",
            "MemorySwappiness",
            "ReadonlyRootfs",
            "ShmSize",
            "Sysctls",
            "Tmpfs",
            "Ulimits");

    private static final Set<String> OWN_NETWORKS = Set.of("", "default", "bridge", "none", "awsvpc");

    private Restrictions() {}

    /** Why the task may not run here, or null. */
    public static @Nullable String refusal(AcsTask task, Set<HostAccess> forbidden) {
        if (forbidden.isEmpty()) {
            return null;
        }
        try {
            return needed(task).stream()
                    .filter(forbidden::contains)
                    .findFirst()
                    .map(access -> "the worker " + access.prohibition())
                    .orElse(null);
        } catch (JacksonException malformed) {
            return "a container's hostConfig is not JSON";
        }
    }

    private static Set<HostAccess> needed(AcsTask task) {
        Set<HostAccess> needed = EnumSet.noneOf(HostAccess.class);
        if ("host".equals(task.pidMode()) || "host".equals(task.ipcMode())) {
            needed.add(HostAccess.PRIVILEGED);
        }
        if ("host".equals(task.networkMode())) {
            needed.add(HostAccess.HOST_NETWORK);
        }
        if (task.volumes().stream().anyMatch(Restrictions::isHostMount)) {
            needed.add(HostAccess.HOST_MOUNTS);
        }
        for (AcsContainer container : task.containers()) {
            if (ImageReference.HOST.equals(container.image())) {
                needed.add(HostAccess.HOST_PROCESSES);
            }
            AcsContainer.DockerConfig docker = container.dockerConfig();
            if (docker != null && docker.hostConfig() != null) {
                AcsJson.mapper()
                        .readTree(docker.hostConfig())
                        .forEachEntry((member, value) -> add(needed, member, value));
            }
        }
        return needed;
    }

    private static boolean isHostMount(AcsVolume volume) {
        AcsVolume.Host host = volume.host();
        AcsVolume.DockerVolume docker = volume.dockerVolumeConfiguration();
        // The engine takes the name of a shared volume for a path if it has a slash.
        return (host != null && host.sourcePath() != null && !host.sourcePath().isEmpty())
                || volume.name().contains("/")
                || (docker != null && HostAccess.isHostMount(docker.driver(), docker.driverOpts()));
    }

    /** A member that is not known to be safe counts as privileged. */
    private static void add(Set<HostAccess> needed, String member, JsonNode value) {
        if (CONFINED.contains(member) || isUnset(value)) {
            return;
        }
        switch (member) {
            case "NetworkMode" -> {
                if (!value.isString() || !OWN_NETWORKS.contains(value.asString())) {
                    needed.add(HostAccess.HOST_NETWORK);
                }
            }
            case "Binds", "Mounts", "VolumesFrom" -> needed.add(HostAccess.HOST_MOUNTS);
            case "SecurityOpt" -> {
                if (!value.isArray()
                        || value.valueStream().anyMatch(option -> HostAccess.isPrivilegedOption(option.asString("")))) {
                    needed.add(HostAccess.PRIVILEGED);
                }
            }
            default -> needed.add(HostAccess.PRIVILEGED);
        }
    }

    private static boolean isUnset(JsonNode value) {
        return value.isNull()
                || (value.isContainer() && value.isEmpty())
                || (value.isBoolean() && !value.asBoolean())
                || (value.isString() && value.asString().isEmpty());
    }
}
