package io.gantry.worker.dns;

import io.gantry.common.dns.Zone;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/** Answers questions from the zones of one name server. */
public final class Zones {
    private static final int MAX_CNAMES = 8;

    private final Map<Name, ZoneIndex> complete;
    private final Map<Name, ZoneIndex> partial;
    private final @Nullable Forwarder forwarder;

    private Zones(List<Zone> complete, List<Zone> partial, @Nullable Forwarder forwarder) {
        this.complete = index(complete);
        this.partial = index(partial);
        this.forwarder = forwarder;
    }

    /** Refuses names outside the zones. */
    public static Zones authoritative(List<Zone> zones) {
        return new Zones(zones, List.of(), null);
    }

    /** Forwards the names that are outside the private zones and not in the public ones. */
    public static Zones ofVpc(List<Zone> privateZones, List<Zone> publicZones, Forwarder forwarder) {
        return new Zones(privateZones, publicZones, forwarder);
    }

    private static Map<Name, ZoneIndex> index(List<Zone> zones) {
        return zones.stream()
                .flatMap(ZoneIndex::of)
                .collect(Collectors.toMap(ZoneIndex::origin, zone -> zone, (first, _) -> first));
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
        List<Record> records = node.select(type, random);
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
        ZoneIndex zone = closest(complete, name);
        if (zone != null) {
            return zone;
        }
        zone = closest(partial, name);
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
