package io.gantry.control.events;

import io.gantry.common.model.Arn;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.api.EventForm.RenderedEvent;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Which events somebody wants. Names may be full ones; what is null does not matter.
 *
 * @param clusters how the full names of all clusters begin that the reader may know of
 * @param managed whether the reader may know of the managed tasks
 * @param detailTypes in lower case; one of them must be the event's
 */
record EventFilter(
        String clusters,
        boolean managed,
        List<String> detailTypes,
        @Nullable String cluster,
        @Nullable String group,
        @Nullable String task,
        @Nullable String lastStatus) {
    private static final Set<String> MEMBERS =
            Set.of("detail-type", "cluster", "service", "group", "task", "last-status");
    private static final String SERVICE = "service:";

    EventFilter {
        detailTypes = List.copyOf(detailTypes);
    }

    /**
     * Reads the members of a request that say so.
     *
     * @param others members that mean something else
     * @param realm the region and the account of the reader
     * @throws OperatorRefused if there are any that nobody knows
     */
    static EventFilter of(JsonNode request, Set<String> others, InstallationIdentity realm, boolean managed) {
        var unknown = new TreeSet<>(request.propertyNames());
        unknown.removeAll(MEMBERS);
        unknown.removeAll(others);
        if (!unknown.isEmpty()) {
            throw OperatorRefused.invalid("Unknown parameter: " + String.join(", ", unknown) + '.');
        }
        String service = text(request, "service");
        String group = text(request, "group");
        if (service != null && group != null) {
            throw OperatorRefused.invalid("Name either a service or a group.");
        }
        String types = text(request, "detail-type");
        return new EventFilter(
                Arn.ecs(realm.region(), realm.account(), "cluster/").toString(),
                managed,
                types == null
                        ? List.of()
                        : Stream.of(types.split(","))
                                .map(each -> each.strip().toLowerCase(Locale.ROOT))
                                .toList(),
                text(request, "cluster"),
                service == null ? group : SERVICE + lastPart(service),
                text(request, "task"),
                text(request, "last-status"));
    }

    private static @Nullable String text(JsonNode request, String member) {
        String text = request.path(member).asString("");
        return text.isEmpty() ? null : text;
    }

    private static String lastPart(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    boolean wants(RenderedEvent event) {
        return event.cluster().startsWith(clusters)
                && (managed || !ManagedTasks.owns(event.cluster()))
                && (detailTypes.isEmpty()
                        || detailTypes.contains(event.detailType().toLowerCase(Locale.ROOT)))
                && (cluster == null || cluster.equals(event.cluster()) || cluster.equals(lastPart(event.cluster())))
                && (group == null || group.equals(event.group()))
                && (task == null || lastPart(task).equals(event.task()))
                && (lastStatus == null || lastStatus.equalsIgnoreCase(event.lastStatus()));
    }
}
