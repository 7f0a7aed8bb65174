package io.gantry.control.services.route53.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;

/** Deletes a zone that has only its SOA and NS records. */
public record DeleteZone(String id) implements Command {
    static Reply apply(Tx tx, DeleteZone delete) {
        Resource<ZoneRow> zone = Route53State.ZONES.find(tx, delete.id);
        if (zone != null) {
            Records.defaults(zone.id(), zone.model().name()).forEach(row -> Records.remove(tx, row.key()));
        }
        return Records.usage(tx, delete.id).sets() == 0
                ? Route53State.ZONES.delete(tx, delete.id)
                : new Reply.Rejected(
                        "HostedZoneNotEmpty",
                        "The specified hosted zone contains non-required resource record sets and so cannot be deleted.");
    }
}
