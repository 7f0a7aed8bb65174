package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A resource record set.
 *
 * @param name in lower case, with a trailing dot and Route 53's octal escapes
 * @param setIdentifier empty for simple routing
 * @param values empty for an alias
 */
public record RecordRow(
        String zoneId,
        String name,
        String type,
        String setIdentifier,
        RecordSet.Routing routing,
        long weight,
        long ttl,
        List<String> values,
        @Nullable Alias alias) {
    /** A load balancer, or another name of the same zone. */
    public record Alias(String hostedZoneId, String dnsName, boolean evaluateTargetHealth) {}

    private static final int OVERHEAD_BYTES = 120;

    public RecordRow {
        values = List.copyOf(values);
    }

    /** Sorts as Route 53 lists: by the name with its labels reversed, by type, by identifier. */
    public String key() {
        return key(zoneId, name, type, setIdentifier);
    }

    public static String key(String zoneId, String name, String type, String setIdentifier) {
        return prefix(zoneId, name) + type + ' ' + setIdentifier;
    }

    /** The start of the keys of a name's record sets. */
    static String prefix(String zoneId, String name) {
        return zoneId + '/' + String.join(".", List.of(name.split("\\.", 0)).reversed()) + ". ";
    }

    /** Estimates its size in a message to a worker. */
    int bytes() {
        return OVERHEAD_BYTES
                + name.length()
                + (alias == null ? 0 : alias.dnsName().length())
                + values.stream().mapToInt(value -> value.length() + 3).sum();
    }

    /** Whether another set with the same key has the same content; values have no order. */
    boolean matches(RecordRow other) {
        return routing == other.routing
                && weight == other.weight
                && ttl == other.ttl
                && Objects.equals(alias, other.alias)
                && Set.copyOf(values).equals(Set.copyOf(other.values));
    }

    /** Names it in error messages. */
    public String label() {
        return "[name='%s', type='%s'%s]"
                .formatted(name, type, setIdentifier.isEmpty() ? "" : ", set-identifier='" + setIdentifier + "'");
    }
}
