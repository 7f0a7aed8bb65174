package io.gantry.control.services.ecs.api.common;

import io.gantry.common.model.SnapshotPolicy;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.VolumeStorage;
import io.gantry.control.services.ebs.core.VolumeTypes;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceVolumes;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ecs.model.DeploymentControllerType;
import software.amazon.awssdk.services.ecs.model.EBSTagSpecification;
import software.amazon.awssdk.services.ecs.model.PropagateTags;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.TaskManagedEBSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.TaskVolumeConfiguration;

/** Validates the {@code volumeConfigurations} of tasks and services. */
public final class LaunchVolumeRules {
    private LaunchVolumeRules() {}

    /** The volume of the tasks of a request; null if they have none. */
    public static @Nullable TaskVolume ofTask(
            ClusterState state, RunTaskRequest request, String cluster, TaskDefinitionRow definition) {
        validateNames(
                request.volumeConfigurations().stream()
                        .map(TaskVolumeConfiguration::name)
                        .toList(),
                definition);
        if (request.volumeConfigurations().isEmpty()) {
            return null;
        }
        TaskVolumeConfiguration given = request.volumeConfigurations().getFirst();
        TaskManagedEBSVolumeConfiguration ebs = required(given.managedEBSVolume());
        validate(state, ebs);
        if (ebs.tagSpecifications().stream().anyMatch(each -> each.propagateTags() == PropagateTags.SERVICE)) {
            throw ApiErrors.invalid("'propagateTags' of a volume cannot be SERVICE for a standalone task.");
        }
        return TaskVolumes.of(
                given.name(),
                ebs,
                definition,
                Boolean.TRUE.equals(request.enableECSManagedTags()) ? cluster : null,
                null);
    }

    /**
     * The configuration of a service after a request.
     *
     * @param given null to keep what it has
     * @param definition null if the service has task sets
     */
    public static Service ofService(
            ClusterState state,
            Service spec,
            @Nullable List<ServiceVolumeConfiguration> given,
            @Nullable TaskDefinitionRow definition) {
        List<ServiceVolumeConfiguration> volumes = given == null ? ServiceVolumes.of(spec) : given;
        boolean ownController = spec.deploymentController() == null
                || spec.deploymentController().type() == DeploymentControllerType.ECS;
        if (!volumes.isEmpty() && (!ownController || spec.schedulingStrategy() == SchedulingStrategy.DAEMON)) {
            throw ApiErrors.invalid(
                    "Volume configurations need the REPLICA scheduling strategy and the ECS deployment controller.");
        }
        if (definition != null) {
            validateNames(volumes.stream().map(ServiceVolumeConfiguration::name).toList(), definition);
        }
        // An unchanged configuration stays valid after its snapshot is deleted.
        if (!volumes.equals(ServiceVolumes.of(spec))) {
            for (ServiceVolumeConfiguration each : volumes) {
                ApiErrors.checkModel(each, ApiErrors::invalid);
                validate(state, TaskVolumes.forTask(required(each.managedEBSVolume())));
            }
        }
        return ServiceVolumes.storedIn(spec, volumes);
    }

    private static void validateNames(List<String> configured, TaskDefinitionRow definition) {
        String name = TaskVolumes.nameIn(definition.definition());
        if (configured.size() > 1) {
            throw ApiErrors.invalid("A task can have only one volume configuration.");
        } else if (configured.isEmpty() && name != null) {
            throw ApiErrors.invalid("The volume '"
                    + name
                    + "' of the task definition is configuredAtLaunch, and needs a volume configuration.");
        } else if (!configured.isEmpty() && (name == null || !name.equals(configured.getFirst()))) {
            throw ApiErrors.invalid(
                    "The task definition has no volume '" + configured.getFirst() + "' that is configuredAtLaunch.");
        }
    }

    private static <T> T required(@Nullable T managedVolume) {
        if (managedVolume == null) {
            throw ApiErrors.invalid("A volume configuration needs 'managedEBSVolume'.");
        }
        return managedVolume;
    }

    private static void validate(ClusterState state, TaskManagedEBSVolumeConfiguration given) {
        Roles.check(given.roleArn(), ApiErrors::invalid);
        if ("ntfs".equals(given.filesystemTypeAsString())) {
            throw Members.unsupported(
                    "volumeConfigurations.managedEBSVolume.filesystemType", "ntfs", ApiErrors::invalid);
        }
        Volume spec = TaskVolumes.forEc2(given);
        Resource<EbsSnapshot> from =
                spec.snapshotId() == null ? null : EbsState.SNAPSHOTS.find(state.state(), spec.snapshotId());
        if (spec.snapshotId() != null && (from == null || !from.model().completed())) {
            throw ApiErrors.invalid("The snapshot '" + spec.snapshotId() + "' does not exist or is not completed.");
        }
        String violation = VolumeTypes.validate(spec, from == null ? null : from.model());
        if (violation != null) {
            throw ApiErrors.invalid(violation);
        }
        int tags = 0;
        for (EBSTagSpecification each : given.tagSpecifications()) {
            each.tags().forEach(tag -> Tags.checkKey(tag.key()));
            each.tags().stream()
                    .filter(tag ->
                            tag.key().equals(VolumeStorage.TAG) || tag.key().equals(SnapshotPolicy.TAG))
                    .forEach(tag -> Tags.validate(List.of(tag)));
            tags += each.tags().size();
        }
        if (tags > TaskVolumes.MAX_TAGS) {
            throw ApiErrors.invalid(
                    "A volume can be given at most " + TaskVolumes.MAX_TAGS + " tags, as ECS adds two.");
        }
    }
}
