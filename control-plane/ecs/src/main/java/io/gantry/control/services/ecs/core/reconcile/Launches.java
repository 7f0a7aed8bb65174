package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.model.IdSource;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.capacity.Platform;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.connect.BridgeTasks;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.schedule.HostConfinement;
import io.gantry.control.services.ecs.core.schedule.ManagedNeed;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.Provision;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Task.Container;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;
import software.amazon.awssdk.services.ecs.model.PropagateTags;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Builds the launch settings, footprint and initial containers of new tasks. */
public final class Launches {

    private Launches() {}

    static Launch of(ClusterState state, Service service, TaskDefinitionRow definition) {
        var spec = service.spec();
        List<PlacementConstraint> constraints = Constraints.all(definition.definition(), spec.placementConstraints());
        return new Launch(
                service.key().group(),
                service.primary().id(),
                launchType(spec),
                null,
                Boolean.TRUE.equals(spec.enableExecuteCommand()),
                tags(service, definition),
                Constraints.isDistinct(constraints),
                footprint(state, service, definition),
                DisconnectPolicy.of(state, service),
                Constraints.expressions(constraints));
    }

    /** What a task of the primary deployment takes, in the network of that deployment. */
    public static Footprint footprint(ClusterState state, Service service, TaskDefinitionRow definition) {
        ServiceRevision revision = service.external() || !service.course().staged()
                ? null
                : state.releases()
                        .revisions()
                        .get(new ServiceRevision.Key(
                                service.key(), service.primary().number()));
        var spec = revision == null ? service.spec() : revision.spec();
        return BridgeTasks.footprint(spec, HostConfinement.in(state, service.key(), definition))
                .in(spec.networkConfiguration())
                .with(TaskVolumes.of(service, spec, definition));
    }

    /** What the tasks of a managed daemon start with; where they go is said with each. */
    public static Launch of(ClusterState state, ManagedNeed need) {
        ManagedDaemon daemon = need.daemon();
        ManagedRevision revision = need.revision();
        ServiceKey key = daemon.key();
        var tags = new LinkedHashMap<String, String>();
        if (revision.managedTags()) {
            tags.put("aws:ecs:clusterName", key.cluster());
            tags.put("aws:ecs:daemonName", key.plainName());
        }
        if (revision.propagatesTags()) {
            daemon.tags().forEach(tag -> tags.put(tag.key(), tag.value()));
        }
        return new Launch(
                key.name(),
                "ecs-daemon/" + revision.key().number(),
                Capacity.launchTypeOf(revision.providers().getFirst()),
                null,
                revision.executeCommand(),
                list(tags),
                false,
                need.definition().footprint(),
                DisconnectPolicy.of(state, key, daemon.tags()));
    }

    /** What a service is launched as, by its strategy if it has one. */
    public static String launchType(software.amazon.awssdk.services.ecs.model.Service spec) {
        if (!spec.capacityProviderStrategy().isEmpty()) {
            return Capacity.launchTypeOf(
                    spec.capacityProviderStrategy().getFirst().capacityProvider());
        }
        return spec.launchTypeAsString() == null ? Capacity.EC2 : spec.launchTypeAsString();
    }

    /** The capacity of a task that a provider is to serve; null for nothing special. */
    static @Nullable Provision provision(Service service, @Nullable String provider, boolean balancing) {
        String platform = Platform.of(launchType(service.spec()), service.spec().platformVersion());
        return provider == null && platform == null && !balancing ? null : new Provision(provider, platform, balancing);
    }

    /** Tags are copied once, when a task is made; ECS's own come first. */
    private static List<Tag> tags(Service service, TaskDefinitionRow definition) {
        var tags = new LinkedHashMap<String, String>();
        if (Boolean.TRUE.equals(service.spec().enableECSManagedTags())) {
            tags.put("aws:ecs:clusterName", service.key().cluster());
            tags.put("aws:ecs:serviceName", service.key().name());
        }
        PropagateTags from = service.spec().propagateTags();
        List<Tag> propagated = from == PropagateTags.SERVICE
                ? service.tags()
                : from == PropagateTags.TASK_DEFINITION ? definition.tags() : List.of();
        propagated.forEach(tag -> tags.put(tag.key(), tag.value()));
        return list(tags);
    }

    private static List<Tag> list(Map<String, String> tags) {
        return tags.entrySet().stream()
                .map(each ->
                        Tag.builder().key(each.getKey()).value(each.getValue()).build())
                .toList();
    }

    /** The containers of a definition before anything is known of them, each with an id of its own. */
    public static List<Container> containers(TaskDefinitionRow definition, IdSource ids) {
        return containers(definition, _ -> ids.uuid());
    }

    static List<Container> containers(TaskDefinitionRow definition, Function<String, UUID> idOfName) {
        return definition.definition().containerDefinitions().stream()
                .map(each -> container(each, idOfName.apply(each.name())))
                .toList();
    }

    private static Container container(ContainerDefinition definition, UUID id) {
        return Container.placed(
                definition.name(),
                id,
                !Boolean.FALSE.equals(definition.essential()),
                definition.healthCheck() == null ? Health.UNCHECKED : Health.UNKNOWN);
    }
}
