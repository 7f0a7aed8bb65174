package io.gantry.control.services.ecs.agent;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.patch.KeyedList;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.agent.ZoneBudget.Use;
import io.gantry.control.services.elb.core.SharedBalancers;
import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.route53.core.RenderedZone;
import io.gantry.control.services.route53.core.ZoneQuota;
import io.gantry.control.services.route53.core.ZoneRenderer;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.NamespaceRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The zones that a node has rendered for name servers, with the records of tasks kept up to date one by one. */
public final class ZoneCache {
    /** The services, other than Route 53 itself, that add records to hosted zones. */
    public static final List<RecordSource> SOURCES = List.of(new NamespaceRecords());

    private static final Logger log = LoggerFactory.getLogger(ZoneCache.class);

    /** A VPC in which a worker has tasks. */
    record TaskVpc(AccountRegion region, String id, int vni) {}

    /** Workers with the same of these get the same zones. */
    private record Request(@Nullable String listener, String account, List<TaskVpc> vpcs) {}

    private record Sized(RenderedZone rendered, Use use) {
        Sized with(RenderedZone changed) {
            var difference = KeyedList.difference(
                    rendered.zone().records(), changed.zone().records());
            long bytes = use.bytes() + bytes(difference.added()) - bytes(difference.removed());
            return new Sized(changed, new Use(use.account(), use.key(), bytes));
        }

        private static long bytes(List<RecordSet> records) {
            return records.stream().mapToLong(ZoneBudget::bytes).sum();
        }
    }

    private record Resolver(int vni, List<Sized> privateZones, List<Sized> publicZones) {}

    /** The private zones of each VPC, the public ones of each account, and those of each listener. */
    private final Map<String, List<Sized>> selections = new HashMap<>();

    private final Map<Request, DnsConfig> configs = new HashMap<>();
    private final Set<String> emptied = new HashSet<>();

    ZoneCache() {}

    /** Whether one account and region has changed in a way that may affect zones. */
    static boolean changedIn(State before, State after) {
        return ZoneRenderer.changed(before, after, SOURCES);
    }

    void update(State before, State root, List<RegionChange> changes) {
        if (changes.stream().anyMatch(change -> ZoneRenderer.configChanged(change.before(), change.after()))) {
            selections.clear();
            configs.clear();
        } else if (changes.stream().anyMatch(change -> changedIn(change.before(), change.after()))) {
            selections.replaceAll((_, zones) -> zones.stream()
                    .map(zone -> zone.with(zone.rendered().after(before, root, SOURCES)))
                    .toList());
            configs.clear();
        }
    }

    /**
     * The zones of a worker.
     *
     * @param listener the address and port of its authoritative listener, if it has one
     * @param account the worker's, whose public zones that listener serves
     */
    DnsConfig get(State root, @Nullable String listener, String account, List<TaskVpc> vpcs) {
        return configs.computeIfAbsent(new Request(listener, account, vpcs), _ -> {
            var resolvers = new ArrayList<Resolver>();
            for (TaskVpc vpc : vpcs) {
                String owner = vpc.region().account();
                resolvers.add(new Resolver(
                        vpc.vni(),
                        select(
                                root,
                                owner,
                                vpc.id(),
                                zones -> zones.privateZones(
                                        new ZoneRow.Vpc(vpc.region().region(), vpc.id()))),
                        select(root, owner, "public", ZoneRenderer::publicZones)));
            }
            resolvers.removeIf(
                    each -> each.privateZones().isEmpty() && each.publicZones().isEmpty());
            return assemble(
                    resolvers,
                    listener == null
                            ? List.of()
                            : select(
                                    root,
                                    account,
                                    listener,
                                    zones -> zones.published(listener.replaceFirst(":.*", ""))),
                    listener == null ? List.of() : SharedBalancers.checks(root));
        });
    }

    private List<Sized> select(
            State root, String account, String server, Function<ZoneRenderer, List<RenderedZone>> zones) {
        return selections.computeIfAbsent(
                account + ' ' + server,
                selection -> zones.apply(new ZoneRenderer(root, account, SOURCES)).stream()
                        .map(each -> new Sized(
                                each,
                                new Use(account, selection + ' ' + each.zone().name(), ZoneBudget.bytes(each.zone()))))
                        .toList());
    }

    /** A zone over the budget stays without records, so that its private names are not forwarded. */
    private DnsConfig assemble(List<Resolver> resolvers, List<Sized> published, List<DnsConfig.Check> checks) {
        var all = new ArrayList<>(published);
        for (Resolver resolver : resolvers) {
            all.addAll(resolver.privateZones());
            all.addAll(resolver.publicZones());
        }
        Set<Use> exceeding = ZoneBudget.exceeding(all.stream().map(Sized::use).toList(), ZoneQuota.MAX_BYTES);
        var zones = new TreeMap<String, Zone>();
        for (Sized each : all) {
            Zone zone = each.rendered().zone();
            boolean empty = exceeding.contains(each.use());
            if (empty && emptied.add(each.use().key())) {
                log.atWarn()
                        .addKeyValue("account", each.use().account())
                        .addKeyValue("zone", zone.name())
                        .log("a zone exceeds the DNS budget of a worker, which serves it without records");
            } else if (!empty) {
                emptied.remove(each.use().key());
            }
            zones.put(each.use().key(), empty ? new Zone(zone.name(), List.of()) : zone);
        }
        List<String> keys = List.copyOf(zones.keySet());
        Function<List<Sized>, List<Integer>> indexes = selected -> selected.stream()
                .map(each -> Collections.binarySearch(keys, each.use().key()))
                .toList();
        return new DnsConfig(
                KeyedList.of(zones),
                resolvers.stream()
                        .map(each -> new DnsConfig.VpcZones(
                                each.vni(), indexes.apply(each.privateZones()), indexes.apply(each.publicZones())))
                        .toList(),
                indexes.apply(published),
                checks);
    }
}
