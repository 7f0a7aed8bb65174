package io.gantry.common.dns;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records of one name and type. Unless the routing is simple, a zone may have several such sets.
 *
 * @param name fully qualified, in the form of {@link DnsNames#normalize}; may start with {@code *.}
 * @param type such as {@code A} or {@code SRV}
 * @param ttl in seconds
 * @param values as in a zone file, such as {@code 1 1 8080 web.example.} for SRV
 * @param weight only used by {@link Routing#WEIGHTED}
 * @param aliasOf another name of the zone, whose records are answered in place of the values
 */
public record RecordSet(
        String name,
        String type,
        long ttl,
        List<String> values,
        Routing routing,
        long weight,
        @Nullable String aliasOf) {
    /** Selects the answer from the sets of a name and type. */
    public enum Routing {
        /** All values. */
        SIMPLE,
        /** Up to eight random values of all the sets. */
        MULTIVALUE,
        /** The values of one set, chosen at random by weight. */
        WEIGHTED
    }

    public RecordSet {
        name = DnsNames.normalize(name);
        values = List.copyOf(values);
    }

    public static RecordSet simple(String name, String type, long ttl, List<String> values) {
        return new RecordSet(name, type, ttl, values, Routing.SIMPLE, 0, null);
    }

    public static RecordSet multivalue(String name, String type, long ttl, List<String> values) {
        return new RecordSet(name, type, ttl, values, Routing.MULTIVALUE, 0, null);
    }

    public static RecordSet weighted(String name, String type, long ttl, List<String> values, long weight) {
        return new RecordSet(name, type, ttl, values, Routing.WEIGHTED, weight, null);
    }
}
