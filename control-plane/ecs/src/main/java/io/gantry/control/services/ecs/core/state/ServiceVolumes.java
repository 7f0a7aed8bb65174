package io.gantry.control.services.ecs.core.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Deployment;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * Stores the volume configuration of a service. AWS's model has it only in deployments, so a service's stored spec
 * holds it as its last deployment.
 */
public final class ServiceVolumes {
    private ServiceVolumes() {}

    /** At most one. */
    public static List<ServiceVolumeConfiguration> of(Service spec) {
        return spec.deployments().isEmpty()
                ? List.of()
                : spec.deployments().getLast().volumeConfigurations();
    }

    public static Service storedIn(Service spec, List<ServiceVolumeConfiguration> volumes) {
        if (volumes.equals(of(spec))) {
            return spec;
        }
        var all = new ArrayList<>(spec.deployments().stream()
                .filter(each -> each.volumeConfigurations().isEmpty())
                .toList());
        if (!volumes.isEmpty()) {
            all.add(Deployment.builder().volumeConfigurations(volumes).build());
        }
        return spec.toBuilder().deployments(all).build();
    }

    /** Whether a replacement task gets the volume of the task that it replaces. */
    public static boolean areKept(Service spec, List<Tag> tags) {
        return !of(spec).isEmpty() && GantryTag.VOLUME.in(tags) != null;
    }

    /** Says why a service cannot keep its volumes although it asks to; null if it can. */
    public static @Nullable String violation(Service spec, List<Tag> tags) {
        DeploymentStrategy strategy = spec.deploymentConfiguration() == null
                ? null
                : spec.deploymentConfiguration().strategy();
        return strategy == null || strategy == DeploymentStrategy.ROLLING || !areKept(spec, tags)
                ? null
                : "The tag "
                        + GantryTag.VOLUME.key()
                        + " needs the ROLLING deployment strategy, because two tasks cannot share a volume.";
    }
}
