package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Derives records of hosted zones from the state of a service. Implementations are pure. */
public interface RecordSource {
    /**
     * The records that this source adds to a zone, in a stable order; empty for others' zones. A key identifies a
     * record among those of all sources.
     *
     * @param state the account and region that store the zone
     */
    Map<String, RecordSet> records(State state, Resource<ZoneRow> zone);

    /** Visits the {@link #records} that may differ between two states, with null for one that is gone. */
    void forEachChange(
            State before, State after, Resource<ZoneRow> zone, BiConsumer<String, @Nullable RecordSet> action);

    /** The tables that {@link #records} reads. */
    List<Table<?, ?>> inputs();
}
