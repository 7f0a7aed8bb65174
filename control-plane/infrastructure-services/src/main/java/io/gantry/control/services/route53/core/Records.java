package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Stores record sets. A zone's SOA and NS records are stored only once they are changed. */
public final class Records {
    /** The number and the estimated size of a zone's stored sets. */
    record Usage(String zoneId, int sets, long bytes) {}

    static final Table<String, RecordRow> TABLE = Table.of("route53.records", RecordRow.class, RecordRow::key);
    static final Table<String, Usage> USAGE = Table.of("route53.usage", Usage.class, Usage::zoneId);

    private static final int NAME_SERVERS = 4;
    private static final long NS_TTL = 172_800;
    private static final long SOA_TTL = 900;

    private Records() {}

    /** The names of a zone's servers. Each authoritative listener gives them its own address. */
    public static List<String> nameServers(String zoneName) {
        return IntStream.rangeClosed(1, NAME_SERVERS)
                .mapToObj(number -> "gantry-ns" + number + '.' + zoneName)
                .toList();
    }

    /** Clients cache a negative answer for 15 s, the last number of the SOA record. */
    static List<RecordRow> defaults(String zoneId, String name) {
        List<String> servers = nameServers(name);
        String soa = "%s hostmaster.%s 1 7200 900 1209600 15".formatted(servers.getFirst(), name);
        return List.of(
                new RecordRow(zoneId, name, "NS", "", RecordSet.Routing.SIMPLE, 0, NS_TTL, servers, null),
                new RecordRow(zoneId, name, "SOA", "", RecordSet.Routing.SIMPLE, 0, SOA_TTL, List.of(soa), null));
    }

    /** The stored sets of a zone from a key on. */
    static Stream<RecordRow> stored(View view, String zoneId, String from) {
        return view.get(TABLE)
                .streamFrom(from)
                .map(Map.Entry::getValue)
                .takeWhile(row -> row.zoneId().equals(zoneId));
    }

    /** The stored sets of one name. */
    static Stream<RecordRow> named(View view, String zoneId, String name) {
        return stored(view, zoneId, RecordRow.prefix(zoneId, name))
                .takeWhile(row -> row.name().equals(name));
    }

    static Usage usage(View view, String zoneId) {
        return Objects.requireNonNullElse(view.get(USAGE, zoneId), new Usage(zoneId, 0, 0));
    }

    static void put(Tx tx, RecordRow row) {
        remove(tx, row.key());
        tx.put(TABLE, row);
        count(tx, row, 1);
    }

    static void remove(Tx tx, String key) {
        RecordRow old = tx.get(TABLE, key);
        if (old != null) {
            tx.remove(TABLE, key);
            count(tx, old, -1);
        }
    }

    private static void count(Tx tx, RecordRow row, int sign) {
        Usage old = usage(tx, row.zoneId());
        if (old.sets() + sign == 0) {
            tx.remove(USAGE, row.zoneId());
        } else {
            tx.put(USAGE, new Usage(row.zoneId(), old.sets() + sign, old.bytes() + (long) sign * row.bytes()));
        }
    }
}
