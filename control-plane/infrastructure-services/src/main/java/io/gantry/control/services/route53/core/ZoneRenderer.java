package io.gantry.control.services.route53.core;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.services.elb.core.BalancerNames;
import io.gantry.control.services.elb.core.ElbState;
import java.util.ArrayList;
import java.util.HashMap;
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
    private static final List<Table<?, ?>> INPUTS =
            List.of(Route53State.ZONES.table(), ServiceName.TYPE.table(), Records.TABLE, ElbState.BALANCERS.table());

    /** A zone without its supplied records. */
    private record Draft(@Nullable ZoneRecords hosted, List<RecordSet> sets) {}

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
    public static boolean changed(State before, State after, List<RecordSource> sources) {
        return configChanged(before, after)
                || (after.get(Route53State.ZONES.table()).size() > 0
                        && sources.stream()
                                .flatMap(source -> source.inputs().stream())
                                .anyMatch(table -> after.differsFrom(before, table)));
    }

    /** Whether more than the supplied records may differ, so that {@link RenderedZone#after} does not suffice. */
    public static boolean configChanged(State before, State after) {
        return INPUTS.stream().anyMatch(table -> after.differsFrom(before, table));
    }

    /** The address of the balancer that an alias or CNAME names; null if there is none. */
    public static @Nullable String balancerAddress(Map<String, String> balancers, String name) {
        return balancers.get(DnsNames.normalize(name).replaceFirst("^dualstack\\.", ""));
    }

    public List<RenderedZone> privateZones(ZoneRow.Vpc vpc) {
        Map<String, Draft> rendered = render(zone -> zone.vpcs().contains(vpc));
        addServiceNames(rendered, root.in(new AccountRegion(vpc.region(), account)), vpc.id());
        return toZones(rendered);
    }

    /** The public zones, and the names of the account's balancers. */
    public List<RenderedZone> publicZones() {
        return toZones(withBalancers(balancers));
    }

    /** The zones of an authoritative listener. The home account's has all balancers. */
    public List<RenderedZone> published(String listenerAddress) {
        boolean home = Check.present(root.realm(), "realm").account().equals(account);
        Map<String, Draft> rendered = withBalancers(home ? BalancerNames.addresses(root, _ -> true) : balancers);
        root.everywhere()
                .filter(region ->
                        home || Check.present(region.realm(), "realm").account().equals(account))
                .forEach(region -> addServiceNames(rendered, region, null));
        rendered.forEach((name, draft) -> {
            List<RecordSet> sets = draft.sets();
            for (String server : Records.nameServers(name)) {
                if (sets.stream().noneMatch(set -> set.name().equals(server))) {
                    sets.add(RecordSet.simple(server, "A", BALANCER_TTL, List.of(listenerAddress)));
                }
            }
        });
        return toZones(rendered);
    }

    private Map<String, Draft> withBalancers(SortedMap<String, String> addresses) {
        Map<String, Draft> rendered = render(zone -> !zone.isPrivate());
        addresses.forEach((name, address) -> {
            if (!BalancerNames.isAddress(name)) {
                add(rendered, RecordSet.simple(name, "A", BALANCER_TTL, List.of(address)));
            }
        });
        return rendered;
    }

    private void addServiceNames(Map<String, Draft> rendered, State region, @Nullable String vpcId) {
        ServiceName.TYPE
                .list(region, "")
                .flatMap(row -> row.model().records(vpcId))
                .forEach(set -> add(rendered, set));
    }

    /** Adds a record to the zone of its parent domain, which is created if there is none. */
    private void add(Map<String, Draft> rendered, RecordSet set) {
        rendered.computeIfAbsent(
                        set.name().substring(set.name().indexOf('.') + 1),
                        domain -> new Draft(null, sets(Records.defaults("", domain).stream())))
                .sets()
                .add(set);
    }

    private Map<String, Draft> render(Predicate<ZoneRow> selected) {
        var rendered = new TreeMap<String, Draft>();
        for (ZoneRecords zone : zones) {
            if (selected.test(zone.model())
                    && !rendered.containsKey(zone.model().name())) {
                rendered.put(zone.model().name(), new Draft(zone, sets(zone.own())));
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

    private List<RenderedZone> toZones(Map<String, Draft> rendered) {
        return rendered.entrySet().stream()
                .map(entry -> toZone(entry.getKey(), entry.getValue()))
                .toList();
    }

    private RenderedZone toZone(String name, Draft draft) {
        var records = new TreeMap<String, RecordSet>();
        var counts = new HashMap<String, Integer>();
        for (RecordSet set : draft.sets()) {
            // These keys sort before those of sources, because the first set of a name decides its routing.
            String key = ' ' + set.name() + ' ' + set.type() + ' ';
            records.put(key + counts.merge(key, 1, Integer::sum), set);
        }
        ZoneRecords hosted = draft.hosted();
        if (hosted == null) {
            return new RenderedZone(new Zone(name, KeyedList.of(records)), null, null);
        }
        sources.forEach(source -> records.putAll(source.records(hosted.state(), hosted.zone())));
        return new RenderedZone(
                new Zone(name, KeyedList.of(records)),
                Check.present(hosted.state().realm(), "realm").home(),
                hosted.zone());
    }
}
