package io.gantry.control.services.ecs.agent;

import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.servicediscovery.core.NamespaceRecords;
import java.util.List;

/** Assembles the zones that a worker's name servers answer for. */
final class ZoneUpdates {
    /** The services, other than Route 53 itself, that add records to hosted zones. */
    static final List<RecordSource> SOURCES = List.of(new NamespaceRecords());

    private ZoneUpdates() {}
}
