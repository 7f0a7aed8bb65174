package io.gantry.worker.dns;

import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.dns.ZoneFileSyntax;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Type;

/** The records of one zone, by name and type. It does not change after construction. */
final class ZoneIndex {
    private static final Logger log = LoggerFactory.getLogger(ZoneIndex.class);
    private static final int MAX_MULTIVALUE_ANSWERS = 8;
    private static final int MAX_ALIASES = 8;

    private record Choice(
            RecordSet.Routing routing,
            long weight,
            List<Record> records,
            @Nullable Name aliasOf) {}

    /** The records of one name; none if only names below it have some. */
    final class NameRecords {
        private final SortedMap<Integer, List<Choice>> types = new TreeMap<>();

        /** Whether it has records other than those that every zone has. */
        boolean hasData() {
            return types.keySet().stream().anyMatch(type -> type != Type.SOA && type != Type.NS);
        }

        /** Answers {@code ANY} with one type, as RFC 8482 allows. */
        List<Record> select(int type, RandomGenerator random) {
            return select(type == Type.ANY && !types.isEmpty() ? types.firstKey() : type, random, 0);
        }

        private List<Record> select(int type, RandomGenerator random, int aliases) {
            List<Choice> choices = types.get(type);
            if (choices == null) {
                return List.of();
            }
            RecordSet.Routing routing = choices.getFirst().routing();
            List<Choice> chosen = routing == RecordSet.Routing.WEIGHTED ? List.of(byWeight(choices, random)) : choices;
            Name alias = chosen.getFirst().aliasOf();
            if (alias != null) {
                NameRecords target = recordsByName.get(alias);
                return target == null || aliases == MAX_ALIASES ? List.of() : target.select(type, random, aliases + 1);
            }
            var records = new ArrayList<Record>(chosen.stream()
                    .flatMap(choice -> choice.records().stream())
                    .distinct()
                    .toList());
            Collections.shuffle(records, random);
            return routing == RecordSet.Routing.MULTIVALUE
                    ? records.subList(0, Math.min(records.size(), MAX_MULTIVALUE_ANSWERS))
                    : records;
        }

        /** If all weights are 0, all sets are equally likely. */
        private static Choice byWeight(List<Choice> choices, RandomGenerator random) {
            long total = choices.stream().mapToLong(Choice::weight).sum();
            if (total == 0) {
                return choices.get(random.nextInt(choices.size()));
            }
            int index = 0;
            for (long rest = random.nextLong(total); rest >= choices.get(index).weight(); index++) {
                rest -= choices.get(index).weight();
            }
            return choices.get(index);
        }
    }

    private final Name origin;
    private final Map<Name, NameRecords> recordsByName = new HashMap<>();
    private List<Record> negativeAuthority = List.of();

    /** Empty if the zone's name is malformed, so that the other zones are still served. */
    static Stream<ZoneIndex> of(Zone zone) {
        try {
            return Stream.of(new ZoneIndex(zone));
        } catch (IllegalArgumentException malformed) {
            log.atWarn()
                    .addKeyValue("zone", zone.name())
                    .addKeyValue("error", malformed.getMessage())
                    .log("zone ignored");
            return Stream.empty();
        }
    }

    private ZoneIndex(Zone zone) {
        origin = ZoneFileSyntax.name(zone.name());
        recordsByName.put(origin, new NameRecords());
        for (RecordSet set : zone.records()) {
            try {
                add(set);
            } catch (IllegalArgumentException malformed) {
                log.atWarn()
                        .addKeyValue("name", set.name())
                        .addKeyValue("type", set.type())
                        .addKeyValue("error", malformed.getMessage())
                        .log("record set ignored");
            }
        }
    }

    private void add(RecordSet set) {
        Name name = ZoneFileSyntax.name(set.name());
        if (!name.subdomain(origin)) {
            throw new IllegalArgumentException("not in the zone " + origin);
        }
        List<Record> records = set.values().stream()
                .map(value -> ZoneFileSyntax.record(name, set.type(), set.ttl(), value))
                .toList();
        for (Name above = name; !above.equals(origin); above = parent(above)) {
            recordsByName.computeIfAbsent(above, _ -> new NameRecords());
        }
        Name alias = set.aliasOf() == null ? null : ZoneFileSyntax.name(set.aliasOf());
        if (records.isEmpty() && alias == null) {
            return;
        }
        Objects.requireNonNull(recordsByName.get(name))
                .types
                .computeIfAbsent(Type.value(set.type()), _ -> new ArrayList<>())
                .add(new Choice(set.routing(), set.weight(), records, alias));
        if (!records.isEmpty() && records.getFirst() instanceof SOARecord soa) {
            long ttl = Math.min(soa.getTTL(), soa.getMinimum());
            negativeAuthority =
                    List.of(ZoneFileSyntax.record(name, "SOA", ttl, set.values().getFirst()));
        }
    }

    Name origin() {
        return origin;
    }

    /** The SOA record, with the TTL of a negative answer (RFC 2308). */
    List<Record> negativeAuthority() {
        return negativeAuthority;
    }

    /** The records of a name in this zone, or of the wildcard that matches it (RFC 4592). */
    @Nullable NameRecords find(Name name) {
        Name child = null;
        Name encloser = name;
        while (!recordsByName.containsKey(encloser)) {
            child = encloser;
            encloser = parent(encloser);
        }
        return recordsByName.get(child == null ? name : child.wild(1));
    }

    /** The NS records that delegate a name to other servers; empty if this zone answers it. */
    List<Record> delegation(Name name, RandomGenerator random) {
        List<Record> highest = List.of();
        for (Name above = name; !above.equals(origin); above = parent(above)) {
            NameRecords node = recordsByName.get(above);
            if (node != null && node.types.containsKey(Type.NS)) {
                highest = node.select(Type.NS, random);
            }
        }
        return highest;
    }

    static Name parent(Name name) {
        return new Name(name, 1);
    }
}
