package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A zone for name servers, whose records are a {@link KeyedList}.
 *
 * @param hosted the zone to which {@link RecordSource}s add; null if it has only the names of balancers or servers
 * @param region where that is stored
 */
public record RenderedZone(
        Zone zone, @Nullable AccountRegion region, @Nullable Resource<ZoneRow> hosted) {

    /** The same zone with the supplied records of a later root state; itself if none has changed. */
    public RenderedZone after(State before, State after, List<RecordSource> sources) {
        if (region == null || hosted == null || hosted.model().namespaceArn() == null) {
            return this;
        }
        var changes = new HashMap<String, @Nullable RecordSet>();
        for (RecordSource source : sources) {
            source.forEachChange(before.in(region), after.in(region), hosted, changes::put);
        }
        KeyedList<RecordSet> records = KeyedList.from(zone.records());
        for (var change : changes.entrySet()) {
            records = records.with(change.getKey(), change.getValue());
        }
        return changes.isEmpty() ? this : new RenderedZone(new Zone(zone.name(), records), region, hosted);
    }
}
