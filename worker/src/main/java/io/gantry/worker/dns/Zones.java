package io.gantry.worker.dns;

import io.gantry.common.dns.Zone;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Answers questions from the zones of one name server. */
public final class Zones {
    private static final int MAX_CNAMES = 8;

    /** Of zones with the same name, the first is served. */
    private record Indexes(List<Zone> zones, Map<String, ZoneIndex> byName, Map<Name, ZoneIndex> byOrigin) {
        static final Indexes NONE = new Indexes(List.of(), Map.of(), Map.of());

        Indexes next(List<Zone> changed) {
            if (changed.equals(zones)) {
                return new Indexes(changed, byName, byOrigin);
            }
            var next = new Indexes(changed, new HashMap<>(), new HashMap<>());
            for (Zone zone : changed) {
                ZoneIndex index =
                        byName.containsKey(zone.name()) ? byName.get(zone.name()) : ZoneIndex.empty(zone.name());
                if (index != null && !next.byOrigin.containsKey(index.origin())) {
                    index = index.with(zone.records());
                    next.byName.put(zone.name(), index);
                    next.byOrigin.put(index.origin(), index);
                }
            }
            return next;
        }
    }

    private final Indexes complete;
    private final Indexes partial;
    private final @Nullable Forwarder forwarder;
    private final AddressChecks checks;

    private Zones(Indexes complete, Indexes partial, @Nullable Forwarder forwarder, AddressChecks checks) {
        this.checks = checks;
        this.complete = complete;
        this.partial = partial;
        this.forwarder = forwarder;
    }

    /** Refuses names outside the zones. */
    public static Zones authoritative(List<Zone> zones) {
        return new Zones(Indexes.NONE.next(zones), Indexes.NONE, null, new AddressChecks());
    }

    /**
     * Indexes only the record sets that differ from the present ones.
     *
     * @param completeZones answer all names within them
     * @param partialZones answer only the names for which they have records
     */
    public Zones with(List<Zone> completeZones, List<Zone> partialZones) {
        return new Zones(complete.next(completeZones), partial.next(partialZones), forwarder, checks);
    }

    /** Forwards the names that the zones do not answer. */
    public Zones forwardingTo(Forwarder next) {
        return new Zones(complete, partial, next, checks);
    }

    /** Those of this and all later versions. */
    public AddressChecks checks() {
        return checks;
    }

    boolean isRecursive() {
        return forwarder != null;
    }

    Answer answer(Name name, int type, RandomGenerator random) {
        return answer(name, type, random, 0);
    }

    private Answer answer(Name name, int type, RandomGenerator random, int cnames) {
        if (cnames > MAX_CNAMES) {
            return Answer.error(Rcode.SERVFAIL);
        }
        ZoneIndex zone = zoneOf(name);
        List<Record> delegation = zone == null ? List.of() : zone.delegation(name, random);
        if (zone == null || !delegation.isEmpty()) {
            if (forwarder != null) {
                return forwarder.resolve(name, type);
            }
            boolean refused = zone == null && cnames == 0;
            return new Answer(refused ? Rcode.REFUSED : Rcode.NOERROR, false, List.of(), delegation);
        }
        ZoneIndex.NameRecords node = zone.find(name);
        if (node == null) {
            return new Answer(Rcode.NXDOMAIN, true, List.of(), zone.negativeAuthority());
        }
        List<Record> records = checks.healthy(node.select(type, random));
        if (!records.isEmpty()) {
            return new Answer(
                    Rcode.NOERROR,
                    true,
                    records.stream().map(each -> each.withName(name)).toList(),
                    List.of());
        }
        List<Record> cname = node.select(Type.CNAME, random);
        if (cname.isEmpty()) {
            return new Answer(Rcode.NOERROR, true, List.of(), zone.negativeAuthority());
        }
        Name target = ((CNAMERecord) cname.getFirst()).getTarget();
        return answer(target, type, random, cnames + 1).after(cname.getFirst().withName(name));
    }

    private @Nullable ZoneIndex zoneOf(Name name) {
        ZoneIndex zone = closest(complete.byOrigin(), name);
        if (zone != null) {
            return zone;
        }
        zone = closest(partial.byOrigin(), name);
        ZoneIndex.NameRecords node = zone == null ? null : zone.find(name);
        return node != null && node.hasData() ? zone : null;
    }

    private static @Nullable ZoneIndex closest(Map<Name, ZoneIndex> zones, Name name) {
        Name above = name;
        while (above.labels() > 1 && !zones.containsKey(above)) {
            above = ZoneIndex.parent(above);
        }
        return zones.get(above);
    }
}
