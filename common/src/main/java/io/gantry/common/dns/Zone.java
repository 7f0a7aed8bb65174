package io.gantry.common.dns;

import io.gantry.common.patch.KeyedList;
import java.util.List;

/**
 * A DNS zone.
 *
 * @param name in the form of {@link DnsNames#normalize}
 */
public record Zone(String name, List<RecordSet> records) {
    public Zone {
        records = KeyedList.immutable(records);
    }
}
