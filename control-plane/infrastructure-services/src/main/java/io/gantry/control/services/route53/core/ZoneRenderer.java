package io.gantry.control.services.route53.core;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.services.acm.core.Challenge;
import io.gantry.control.services.elb.core.BalancerNames;
import io.gantry.control.services.elb.core.BalancerNames.Addresses;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.SharedBalancers;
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

    /** Short, because clients leave a lost worker by resolving again. */
    private static final long SHARED_TTL = 5;

    private static final List<String> ADDRESS_TYPES = List.of("A", "AAAA");
    private static final List<Table<?, ?>> INPUTS = List.of(
            Route53State.ZONES.table(),
            ServiceName.TYPE.table(),
            Records.TABLE,
            ElbState.BALANCERS.table(),
            SharedBalancers.TABLE,
            SharedBalancers.POOL);

    /** A zone without its supplied records. */
    private record Draft(@Nullable ZoneRecords hosted, List<RecordSet> sets) {}

    private final State root;
    private final String account;
    private final List<RecordSource> sources;
    private final List<ZoneRecords> zones;
    private final SortedMap<String, Addresses> balancers;

    /** Whether the clients are outside the VPCs; tasks reach a balancer's own address directly. */
    private final boolean prefersShared;

    public ZoneRenderer(State root, String account, List<RecordSource> sources) {
        this(root, account, sources, false);
    }

    private ZoneRenderer(State root, String account, List<RecordSource> sources, boolean prefersShared) {
        this.prefersShared = prefersShared;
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
        return INPUTS.stream().anyMatch(table -> after.differsFrom(before, table))
                || Challenge.changed(before, after, Challenge.Method.DNS);
    }

    /** The addresses of the balancer that an alias or CNAME names; null if there is none. */
    public static @Nullable Addresses balancerAddress(Map<String, Addresses> balancers, String name) {
        return balancers.get(target(name));
    }

    static String target(String name) {
        return DnsNames.normalize(name).replaceFirst("^dualstack\\.", "");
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
        // With all name servers, a resolver that has cached their addresses survives the loss of one.
        List<String> servers = isHome() ? SharedBalancers.pool(root).nameServers() : List.of();
        return new ZoneRenderer(root, account, sources, true)
                .published(servers.isEmpty() ? List.of(listenerAddress) : servers);
    }

    private boolean isHome() {
        return Check.present(root.realm(), "realm").account().equals(account);
    }

    private List<RenderedZone> published(List<String> nameServers) {
        boolean home = isHome();
        Map<String, Draft> rendered = withBalancers(home ? BalancerNames.addresses(root, _ -> true) : balancers);
        root.everywhere()
                .filter(region ->
                        home || Check.present(region.realm(), "realm").account().equals(account))
                .forEach(region -> addServiceNames(rendered, region, null));
        rendered.forEach((name, draft) -> {
            List<RecordSet> sets = draft.sets();
            for (String server : Records.nameServers(name)) {
                if (sets.stream().noneMatch(set -> set.name().equals(server))) {
                    sets.add(RecordSet.simple(server, "A", BALANCER_TTL, nameServers));
                }
            }
        });
        addChallenges(rendered);
        return toZones(rendered);
    }

    /** Only the account's own, so that no account proves the control of another's zone. */
    private void addChallenges(Map<String, Draft> rendered) {
        var byZone = new TreeMap<String, List<Challenge>>();
        root.everywhere()
                .filter(region ->
                        Check.present(region.realm(), "realm").account().equals(account))
                .flatMap(region -> Challenge.published(region, Challenge.Method.DNS))
                .forEach(challenge -> {
                    String zone = challenge.key();
                    while (!zone.isEmpty() && !rendered.containsKey(zone)) {
                        zone = zone.substring(zone.indexOf('.') + 1);
                    }
                    byZone.computeIfAbsent(zone, _ -> new ArrayList<>()).add(challenge);
                });
        byZone.forEach((zone, challenges) -> {
            Draft draft = rendered.get(zone);
            if (draft != null && draft.hosted() != null) {
                ChallengeRecords.add(zone, draft.sets(), challenges);
            }
        });
    }

    private Map<String, Draft> withBalancers(SortedMap<String, Addresses> addresses) {
        Map<String, Draft> rendered = render(zone -> !zone.isPrivate());
        addresses.forEach((name, address) -> {
            if (!BalancerNames.isAddress(name)) {
                for (String type : ADDRESS_TYPES) {
                    List<String> values = values(address, type);
                    if (!values.isEmpty()) {
                        add(rendered, RecordSet.simple(name, type, ttl(address, BALANCER_TTL), values));
                    }
                }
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
        return rows.flatMap(this::sets).collect(Collectors.toCollection(ArrayList::new));
    }

    private Stream<RecordSet> sets(RecordRow row) {
        RecordRow.Alias alias = row.alias();
        if (alias != null && alias.hostedZoneId().equals(row.zoneId())) {
            return Stream.of(
                    new RecordSet(row.name(), row.type(), 0, List.of(), row.routing(), row.weight(), alias.dnsName()));
        } else if (alias != null) {
            return Stream.of(toBalancer(row, row.type(), BALANCER_TTL, alias.dnsName()));
        } else if (row.type().equals("CNAME")
                && !BalancerNames.isResolvable(row.values().getFirst())) {
            return ADDRESS_TYPES.stream()
                    .map(type -> toBalancer(row, type, row.ttl(), row.values().getFirst()))
                    .filter(set -> set.type().equals("A") || !set.values().isEmpty());
        }
        return Stream.of(set(row, row.type(), row.ttl(), row.values()));
    }

    private RecordSet toBalancer(RecordRow row, String type, long ttl, String balancerName) {
        Addresses addresses = balancerAddress(balancers, balancerName);
        return addresses == null
                ? set(row, type, ttl, List.of())
                : set(row, type, ttl(addresses, ttl), values(addresses, type));
    }

    private boolean usesShared(Addresses addresses) {
        return !addresses.shared().isEmpty()
                && (prefersShared || addresses.own().isEmpty());
    }

    private long ttl(Addresses addresses, long max) {
        return usesShared(addresses) ? Math.min(max, SHARED_TTL) : max;
    }

    private List<String> values(Addresses addresses, String type) {
        return (usesShared(addresses) ? addresses.shared() : addresses.own())
                .stream()
                        .filter(address -> address.contains(":") == type.equals("AAAA"))
                        .toList();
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
