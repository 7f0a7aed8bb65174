package io.gantry.control.services.route53.core;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.BalancerNames;
import io.gantry.control.services.elb.core.ElbState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders the zones of one account for name servers. Of zones with one name, the oldest counts. */
public final class ZoneRenderer {
    private static final long BALANCER_TTL = 60;

    private final State root;
    private final String account;
    private final List<RecordSource> sources;
    private final List<ZoneRecords> zones;
    private final SortedMap<String, String> balancers;

    public ZoneRenderer(State root, String account, List<RecordSource> sources) {
        this.root = root;
        this.account = account;
        this.sources = sources;
        zones = ZoneRecords.ofAccount(root, account);
        balancers = BalancerNames.addresses(root, account::equals);
    }

    /** Whether the zones that one account and region contributes to may have changed. */
    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    public static boolean changed(State before, State after, List<RecordSource> sources) {
        return before.get(Route53State.ZONES.table()) != after.get(Route53State.ZONES.table())
                || before.get(ServiceName.TYPE.table()) != after.get(ServiceName.TYPE.table())
                || before.get(Records.TABLE) != after.get(Records.TABLE)
                || before.get(ElbState.BALANCERS.table()) != after.get(ElbState.BALANCERS.table())
                || (after.get(Route53State.ZONES.table()).size() > 0
                        && sources.stream()
                                .flatMap(source -> source.inputs().stream())
                                .anyMatch(table -> before.get(table) != after.get(table)));
    }

    /** The address of the balancer that an alias or CNAME names; null if there is none. */
    public static @Nullable String balancerAddress(Map<String, String> balancers, String name) {
        return balancers.get(DnsNames.normalize(name).replaceFirst("^dualstack\\.", ""));
    }

    public List<Zone> privateZones(ZoneRow.Vpc vpc) {
        Map<String, List<RecordSet>> rendered = render(zone -> zone.vpcs().contains(vpc));
        addServiceNames(rendered, root.in(new AccountRegion(vpc.region(), account)), vpc.id());
        return toZones(rendered);
    }

    /** The public zones, and the names of the account's balancers. */
    public List<Zone> publicZones() {
        return toZones(withBalancers(balancers));
    }

    /** The zones of an authoritative listener. The home account's has all balancers. */
    public List<Zone> published(String listenerAddress) {
        boolean home = Check.present(root.realm(), "realm").account().equals(account);
        Map<String, List<RecordSet>> rendered =
                withBalancers(home ? BalancerNames.addresses(root, _ -> true) : balancers);
        root.everywhere()
                .filter(region ->
                        home || Check.present(region.realm(), "realm").account().equals(account))
                .forEach(region -> addServiceNames(rendered, region, null));
        rendered.forEach((name, sets) -> {
            for (String server : Records.nameServers(name)) {
                if (sets.stream().noneMatch(set -> set.name().equals(server))) {
                    sets.add(RecordSet.simple(server, "A", BALANCER_TTL, List.of(listenerAddress)));
                }
            }
        });
        return toZones(rendered);
    }

    private Map<String, List<RecordSet>> withBalancers(SortedMap<String, String> addresses) {
        Map<String, List<RecordSet>> rendered = render(zone -> !zone.isPrivate());
        addresses.forEach((name, address) -> {
            if (!BalancerNames.isAddress(name)) {
                add(rendered, RecordSet.simple(name, "A", BALANCER_TTL, List.of(address)));
            }
        });
        return rendered;
    }

    private void addServiceNames(Map<String, List<RecordSet>> rendered, State region, @Nullable String vpcId) {
        ServiceName.TYPE
                .list(region, "")
                .flatMap(row -> row.model().records(vpcId))
                .forEach(set -> add(rendered, set));
    }

    /** Adds a record to the zone of its parent domain, which is created if there is none. */
    private void add(Map<String, List<RecordSet>> rendered, RecordSet set) {
        rendered.computeIfAbsent(
                        set.name().substring(set.name().indexOf('.') + 1),
                        domain -> sets(Records.defaults("", domain).stream()))
                .add(set);
    }

    private Map<String, List<RecordSet>> render(Predicate<ZoneRow> selected) {
        var rendered = new TreeMap<String, List<RecordSet>>();
        for (ZoneRecords zone : zones) {
            if (selected.test(zone.model())
                    && !rendered.containsKey(zone.model().name())) {
                List<RecordSet> sets = sets(zone.own());
                sets.addAll(zone.supplied(sources));
                rendered.put(zone.model().name(), sets);
            }
        }
        return rendered;
    }

    private List<RecordSet> sets(Stream<RecordRow> rows) {
        return rows.map(this::set).collect(Collectors.toCollection(ArrayList::new));
    }

    private RecordSet set(RecordRow row) {
        RecordRow.Alias alias = row.alias();
        if (alias != null && alias.hostedZoneId().equals(row.zoneId())) {
            return new RecordSet(row.name(), row.type(), 0, List.of(), row.routing(), row.weight(), alias.dnsName());
        } else if (alias != null) {
            return set(row, row.type(), BALANCER_TTL, row.type().equals("A") ? addresses(alias.dnsName()) : List.of());
        } else if (row.type().equals("CNAME")
                && BalancerNames.isAddress(row.values().getFirst())) {
            // No client could follow a CNAME to a DNSName that is an address.
            return set(row, "A", row.ttl(), addresses(row.values().getFirst()));
        }
        return set(row, row.type(), row.ttl(), row.values());
    }

    private List<String> addresses(String balancerName) {
        String address = balancerAddress(balancers, balancerName);
        return address == null ? List.of() : List.of(address);
    }

    private static RecordSet set(RecordRow row, String type, long ttl, List<String> values) {
        return new RecordSet(row.name(), type, ttl, values, row.routing(), row.weight(), null);
    }

    private static List<Zone> toZones(Map<String, List<RecordSet>> rendered) {
        return rendered.entrySet().stream()
                .map(entry -> new Zone(entry.getKey(), entry.getValue()))
                .toList();
    }
}
