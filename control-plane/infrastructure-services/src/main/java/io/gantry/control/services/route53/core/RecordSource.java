package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import java.util.List;

/** Derives records of hosted zones from the state of a service. Implementations are pure. */
public interface RecordSource {
    /**
     * The records that this source adds to a zone, in a stable order; empty for others' zones.
     *
     * @param state the account and region that store the zone
     */
    List<RecordSet> records(State state, Resource<ZoneRow> zone);

    /** The tables that {@link #records} reads. Zones are rendered again when one changes. */
    List<Table<?, ?>> inputs();
}
