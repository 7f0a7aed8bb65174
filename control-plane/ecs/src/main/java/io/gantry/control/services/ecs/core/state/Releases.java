package io.gantry.control.services.ecs.core.state;

import io.gantry.common.table.SortedTable;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the tables of service revisions and service deployments. */
public record Releases(
        SortedTable<ServiceRevision.Key, ServiceRevision> revisions,
        SortedTable<ServiceDeployment.Key, ServiceDeployment> deployments) {

    /** The service deployments of a service in the order of their ids. */
    public Stream<ServiceDeployment> deploymentsOf(ServiceKey service) {
        return deployments
                .streamFrom(new ServiceDeployment.Key(service, ""))
                .takeWhile(entry -> entry.getKey().service().equals(service))
                .map(Map.Entry::getValue);
    }

    /** The revisions of a service in the order of their numbers. */
    public Stream<ServiceRevision> revisionsOf(ServiceKey service) {
        return revisions
                .streamFrom(new ServiceRevision.Key(service, 0))
                .takeWhile(entry -> entry.getKey().service().equals(service))
                .map(Map.Entry::getValue);
    }
}
