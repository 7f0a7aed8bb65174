package io.gantry.control.admin;

import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.reconcile.DrainItem;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.ServerDrains;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists what keeps a worker from being switched off, under the names that users know. */
public record DrainReport(ServerDrains servers, RandomGenerator random) {

    /** The rest is only counted. */
    private static final int MAX_ROWS = 200;

    private record Row(AccountRegion region, String name, String status, boolean blocked) {}

    /**
     * Adds {@code left}, with one entry for equal tasks and the blocked ones first, and their total, {@code leftCount}.
     */
    ObjectNode addTo(ObjectNode page, State root, List<DrainItem> items) {
        var members = new HashMap<AccountRegion, Map<ServiceKey, ServerView>>();
        var counts = new LinkedHashMap<Row, Integer>();
        for (DrainItem item : items) {
            counts.merge(
                    row(item, members.computeIfAbsent(item.region(), region -> servers.byService(root.in(region)))),
                    1,
                    Integer::sum);
        }
        ArrayNode left = page.put("leftCount", items.size()).putArray("left");
        counts.keySet().stream()
                .sorted(Comparator.comparing(row -> !row.blocked()))
                .limit(MAX_ROWS)
                .forEach(row -> left.addObject()
                        .put("name", row.name() + where(root, row.region()))
                        .put("count", counts.get(row))
                        .put("status", row.status())
                        .put("blocked", row.blocked()));
        return page;
    }

    /** Names the tasks whose group does not identify them: managed ones, and those of another account or region. */
    Function<Task, @Nullable String> names(State root, @Nullable AccountRegion region) {
        Map<ServiceKey, ServerView> members = servers.byService(region == null ? root : root.in(region));
        return task -> task.service() == null || (region == null && !isManaged(task.service()))
                ? null
                : nameOf(task.service(), members) + (region == null ? "" : where(root, region));
    }

    /** Nothing for the account and region of the worker. */
    private static String where(State root, AccountRegion region) {
        return root.isHome(region) ? "" : " (account %s, %s)".formatted(region.account(), region.region());
    }

    private static Row row(DrainItem item, Map<ServiceKey, ServerView> members) {
        ServiceKey service = item.service();
        ServerView server = service == null ? null : members.get(service);
        String handover = service == null || server == null || item.kind() != DrainItem.Kind.SERVICE
                ? null
                : ServerDrains.handoverStatus(server, service);
        if (handover != null) {
            return new Row(
                    item.region(),
                    nameOf(Check.present(service, "service"), members),
                    handover,
                    ServerDrains.isBlocked(handover));
        }
        String name = switch (item.kind()) {
            case SERVICE, DAEMON -> nameOf(Check.present(service, "service"), members);
            case TASK -> "task of " + item.name();
            case FUNCTION -> item.name().replaceFirst(":", " ");
            case VOLUME ->
                "volume " + (service != null && isManaged(service) ? "of " + nameOf(service, members) : item.name());
            case LOAD_BALANCER -> "load balancer " + item.name().replaceFirst(".*/([^/]+)/[^/]+$", "$1");
        };
        return new Row(item.region(), name, item.status(), item.blocked());
    }

    private static boolean isManaged(ServiceKey service) {
        return service.cluster().equals(ManagedTasks.CLUSTER);
    }

    private static String nameOf(ServiceKey service, Map<ServiceKey, ServerView> members) {
        ServerView server = members.get(service);
        if (server != null) {
            return ServerDrains.nameOf(server, service);
        }
        return isManaged(service) && service.name().startsWith("sqs-")
                ? "the queues' engine"
                : "%s %s/%s"
                        .formatted(service.isDaemon() ? "daemon" : "service", service.cluster(), service.plainName());
    }
}
