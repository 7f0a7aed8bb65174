package io.gantry.worker.dns;

import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.ZoneFileSyntax;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.table.SortedTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Type;

/**
 * The records of one zone, by name and type. It is immutable, and shares what has not changed with its next version.
 */
final class ZoneIndex {
    private static final Logger log = LoggerFactory.getLogger(ZoneIndex.class);
    private static final int MAX_MULTIVALUE_ANSWERS = 8;
    private static final int MAX_ALIASES = 8;

    private record Choice(
            RecordSet.Routing routing,
            long weight,
            List<Record> records,
            @Nullable Name aliasOf) {}

    /**
     * The record sets of one name.
     *
     * @param count includes those without records, by which the name exists all the same
     */
    private record Sets(int count, SortedMap<Integer, KeyedList<Choice>> types) {
        static final Sets NONE = new Sets(0, Collections.emptySortedMap());

        Sets change(RecordSet set, Choice choice, boolean add) {
            var next = new TreeMap<>(types);
            if (!choice.records().isEmpty() || choice.aliasOf() != null) {
                int type = Type.value(set.type());
                KeyedList<Choice> choices = next.getOrDefault(type, KeyedList.empty());
                // A zone may have equal sets.
                String key = set + "#";
                int copies = 0;
                while (choices.find(key + copies) != null) {
                    copies++;
                }
                choices = add ? choices.with(key + copies, choice) : choices.without(key + (copies - 1));
                next.put(type, choices);
                next.values().removeIf(List::isEmpty);
            }
            return new Sets(count + (add ? 1 : -1), next);
        }
    }

    /** The records of one name; none if only names below it have some. */
    final class NameRecords {
        private final SortedMap<Integer, KeyedList<Choice>> types;

        private NameRecords(Sets sets) {
            types = sets.types();
        }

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
                NameRecords target = get(alias);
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
    private final List<RecordSet> indexed;
    private final SortedTable<Name, Sets> setsByName;

    private ZoneIndex(Name origin, List<RecordSet> indexed, SortedTable<Name, Sets> setsByName) {
        this.origin = origin;
        this.indexed = indexed;
        this.setsByName = setsByName;
    }

    /** Null if the zone's name is malformed, so that the other zones are still served. */
    static @Nullable ZoneIndex empty(String name) {
        try {
            return new ZoneIndex(ZoneFileSyntax.name(name), List.of(), SortedTable.empty());
        } catch (IllegalArgumentException malformed) {
            log.atWarn()
                    .addKeyValue("zone", name)
                    .addKeyValue("error", malformed.getMessage())
                    .log("zone ignored");
            return null;
        }
    }

    /** The zone with these record sets, of which only the changed ones are parsed. */
    ZoneIndex with(List<RecordSet> sets) {
        KeyedList.Difference<RecordSet> change = KeyedList.difference(indexed, sets);
        SortedTable.Editor<Name, Sets> names = setsByName.edit();
        change.removed().forEach(set -> change(names, set, false));
        change.added().forEach(set -> change(names, set, true));
        return new ZoneIndex(origin, sets, names.done());
    }

    private void change(SortedTable.Editor<Name, Sets> names, RecordSet set, boolean add) {
        try {
            Name name = ZoneFileSyntax.name(set.name());
            if (!name.subdomain(origin)) {
                throw new IllegalArgumentException("not in the zone " + origin);
            }
            List<Record> records = set.values().stream()
                    .map(value -> ZoneFileSyntax.record(name, set.type(), set.ttl(), value))
                    .toList();
            Name alias = set.aliasOf() == null ? null : ZoneFileSyntax.name(set.aliasOf());
            Sets next = Objects.requireNonNullElse(names.get(name), Sets.NONE)
                    .change(set, new Choice(set.routing(), set.weight(), records, alias), add);
            if (next.count() == 0) {
                names.remove(name);
            } else {
                names.put(name, next);
            }
        } catch (IllegalArgumentException malformed) {
            if (add) {
                log.atWarn()
                        .addKeyValue("name", set.name())
                        .addKeyValue("type", set.type())
                        .addKeyValue("error", malformed.getMessage())
                        .log("record set ignored");
            }
        }
    }

    /** Null if the name does not exist. In the canonical order, the names below a name follow it directly. */
    private @Nullable NameRecords get(Name name) {
        Iterator<Map.Entry<Name, Sets>> following = setsByName.from(name);
        Map.Entry<Name, Sets> first = following.hasNext() ? following.next() : null;
        if (first != null && first.getKey().subdomain(name)) {
            return new NameRecords(first.getKey().equals(name) ? first.getValue() : Sets.NONE);
        }
        return name.equals(origin) ? new NameRecords(Sets.NONE) : null;
    }

    Name origin() {
        return origin;
    }

    /** The SOA record, with the TTL of a negative answer (RFC 2308). */
    List<Record> negativeAuthority() {
        Sets apex = Objects.requireNonNullElse(setsByName.get(origin), Sets.NONE);
        return apex.types().getOrDefault(Type.SOA, KeyedList.empty()).stream()
                .flatMap(choice -> choice.records().stream())
                .limit(1)
                .map(SOARecord.class::cast)
                .<Record>map(soa -> new SOARecord(
                        origin,
                        soa.getDClass(),
                        Math.min(soa.getTTL(), soa.getMinimum()),
                        soa.getHost(),
                        soa.getAdmin(),
                        soa.getSerial(),
                        soa.getRefresh(),
                        soa.getRetry(),
                        soa.getExpire(),
                        soa.getMinimum()))
                .toList();
    }

    /** The records of a name in this zone, or of the wildcard that matches it (RFC 4592). */
    @Nullable NameRecords find(Name name) {
        Name child = null;
        Name encloser = name;
        while (get(encloser) == null) {
            child = encloser;
            encloser = parent(encloser);
        }
        return get(child == null ? name : child.wild(1));
    }

    /** The NS records that delegate a name to other servers; empty if this zone answers it. */
    List<Record> delegation(Name name, RandomGenerator random) {
        List<Record> highest = List.of();
        for (Name above = name; !above.equals(origin); above = parent(above)) {
            NameRecords node = get(above);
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
