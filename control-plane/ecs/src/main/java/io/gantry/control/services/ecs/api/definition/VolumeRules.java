package io.gantry.control.services.ecs.api.definition;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DockerVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.HostVolumeProperties;
import software.amazon.awssdk.services.ecs.model.Scope;
import software.amazon.awssdk.services.ecs.model.Volume;

/**
 * Validates the volumes of a task definition: host directories, volumes of the container engine, EFS volumes and those
 * configured at launch.
 */
final class VolumeRules {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9_.-]{0,254}");
    private static final Pattern DRIVER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.:/-]{0,90}");

    private VolumeRules() {}

    /** The names of the volumes. */
    static Set<String> check(List<Volume> volumes) {
        var names = new HashSet<String>();
        for (Volume volume : volumes) {
            String name = volume.name();
            if (name == null || !NAME.matcher(name).matches()) {
                throw ApiErrors.client("Volume name contains invalid characters: '" + name + "'.");
            }
            if (!names.add(name)) {
                throw ApiErrors.client("Volume name '" + name + "' is not unique.");
            }
            Members.rejectAllBut(
                    Set.of("name", "host", "dockerVolumeConfiguration", "efsVolumeConfiguration", "configuredAtLaunch"),
                    volume,
                    "volumes." + name + ".",
                    ApiErrors::client);
            docker(name, volume.host(), volume.dockerVolumeConfiguration());
            String violation = EfsVolumeRules.violation(volume);
            if (violation != null) {
                throw invalid(name, violation);
            }
        }
        validateConfiguredAtLaunch(volumes);
        return names;
    }

    private static void validateConfiguredAtLaunch(List<Volume> volumes) {
        List<Volume> late = volumes.stream()
                .filter(each -> Boolean.TRUE.equals(each.configuredAtLaunch()))
                .toList();
        if (late.size() > 1) {
            throw ApiErrors.client("Only one volume of a task definition can be configuredAtLaunch.");
        }
        for (Volume volume : late) {
            if (!Members.isEmpty(volume.host())
                    || volume.dockerVolumeConfiguration() != null
                    || volume.efsVolumeConfiguration() != null) {
                throw invalid(volume.name(), "A volume that is configuredAtLaunch cannot have another configuration.");
            }
        }
    }

    private static void docker(
            String name, @Nullable HostVolumeProperties host, @Nullable DockerVolumeConfiguration docker) {
        if (docker == null) {
            return;
        }
        if (host != null) {
            throw invalid(name, "Only one of 'host' and 'dockerVolumeConfiguration' can be given.");
        }
        boolean shared = docker.scope() == Scope.SHARED;
        // The container engine sees a shared volume's name without a prefix.
        if (shared && !Character.isLetterOrDigit(name.charAt(0))) {
            throw invalid(name, "The name of a shared volume must begin with a letter or a digit.");
        }
        if (Boolean.TRUE.equals(docker.autoprovision()) && !shared) {
            throw invalid(name, "'autoprovision' can only be used if the scope is shared.");
        }
        if (docker.driver() != null && !DRIVER.matcher(docker.driver()).matches()) {
            throw invalid(name, "'driver' contains invalid characters: '" + docker.driver() + "'.");
        }
    }

    private static RuntimeException invalid(String volume, String what) {
        return ApiErrors.client("Invalid setting for volume '" + volume + "'. " + what);
    }

    /** A volume without any source is one that the container engine keeps. */
    static Volume normal(Volume volume) {
        if (Boolean.TRUE.equals(volume.configuredAtLaunch())) {
            return volume;
        }
        String path = volume.host() == null ? null : volume.host().sourcePath();
        return volume.dockerVolumeConfiguration() != null
                        || volume.efsVolumeConfiguration() != null
                        || (path != null && !path.isEmpty())
                ? volume
                : volume.toBuilder()
                        .host(HostVolumeProperties.builder().build())
                        .build();
    }
}
