package io.gantry.control.services.rds.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.Server;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances that a database's server runs for. An instance outside a cluster is its own.
 *
 * @param all the writer first; also those that are being deleted, last
 */
public record ClusterMembers(List<Resource<Database>> all) {

    public static ClusterMembers of(View view, Resource<Database> holder) {
        if (holder.model().cluster() == null) {
            return new ClusterMembers(List.of(holder));
        }
        List<Resource<Database>> byAge = Stream.of(false, true)
                .flatMap(second ->
                        Stream.ofNullable(RdsState.DATABASES.findByName(view, slot(RowIds.name(holder), second))))
                .sorted(Comparator.comparing(
                                (Resource<Database> row) -> row.model().intent().deleting())
                        .thenComparingLong(row -> row.model().reader() == null
                                ? 0
                                : row.model().reader().sequence()))
                .toList();
        Database.Reader joined =
                byAge.size() < 2 || byAge.getLast().model().intent().deleting()
                        ? null
                        : byAge.getLast().model().reader();
        // Each failover since the younger one joined has swapped the two.
        return new ClusterMembers(
                joined != null && (epoch(view, holder) - joined.epoch()) % 2 == 1 ? byAge.reversed() : byAge);
    }

    private static int epoch(View view, Resource<Database> holder) {
        Resource<Server> server = EngineState.SERVERS.find(view, holder.model().serverId());
        return (server == null ? Roles.FIRST : server.model().roles()).epoch();
    }

    /** The unique name of an instance. A cluster has two, and so at most two instances. */
    static String slot(String cluster, boolean second) {
        return second ? cluster + "/2" : cluster;
    }

    /** How a further instance joins; the cluster must have exactly one. */
    public Database.Reader joining(View view, Resource<Database> holder) {
        Database.Reader other = all.getFirst().model().reader();
        return new Database.Reader(
                other == null || !other.second(), other == null ? 1 : other.sequence() + 1, epoch(view, holder));
    }

    public @Nullable Resource<Database> writer() {
        return all.isEmpty() ? null : all.getFirst();
    }

    public @Nullable Resource<Database> reader() {
        return active().size() < 2 ? null : all.getLast();
    }

    /** Those whose settings count, the oldest first. The last one still does while it is being deleted. */
    public List<Resource<Database>> active() {
        return all.stream()
                .filter(row -> !row.model().intent().deleting() || row.equals(all.getFirst()))
                .sorted(Comparator.comparingLong(row ->
                        row.model().reader() == null ? 0 : row.model().reader().sequence()))
                .toList();
    }

    /** The one that was changed last, which has the server's intent. */
    public @Nullable Resource<Database> latest() {
        return active().stream()
                .max(Comparator.comparingLong(Resource::version))
                .orElse(null);
    }
}
