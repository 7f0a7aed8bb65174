package io.gantry.control.services.ecs.agent;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.dns.Zone;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.agent.ZoneBudget.Use;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.route53.core.ZoneRenderer;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.NamespaceRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the zones that one worker's name servers answer for. */
public final class ZoneUpdates {
    /** The services, other than Route 53 itself, that add records to hosted zones. */
    public static final List<RecordSource> SOURCES = List.of(new NamespaceRecords());

    private static final Logger log = LoggerFactory.getLogger(ZoneUpdates.class);

    /** A VPC in which the worker has tasks. */
    record TaskVpc(AccountRegion region, String id, int vni) {}

    private record Resolver(int vni, List<Use> privateZones, List<Use> publicZones) {}

    private List<String> emptied = List.of();
    private State seenRoot = State.EMPTY;
    private List<TaskVpc> seenVpcs = List.of();
    private DnsConfig config = DnsConfig.NONE;

    ZoneUpdates() {}

    /** Whether one account and region has changed in a way that may affect zones. */
    static boolean changedIn(State before, State after) {
        return ZoneRenderer.changed(before, after, SOURCES);
    }

    /** Whether the last {@link #render} may be out of date for the same VPCs. */
    boolean isStale(State root) {
        boolean stale = NetworkUpdates.changed(seenRoot, root, ZoneUpdates::changedIn);
        if (!stale) {
            seenRoot = root;
        }
        return stale;
    }

    /**
     * Returns the previous result if nothing has changed.
     *
     * @param account that of the worker, whose public zones its authoritative listener serves
     */
    DnsConfig render(State root, Worker row, String account, List<TaskVpc> vpcs) {
        if (!isStale(root) && vpcs.equals(seenVpcs)) {
            return config;
        }
        var renderers = new HashMap<String, ZoneRenderer>();
        Function<String, ZoneRenderer> renderer =
                owner -> renderers.computeIfAbsent(owner, _ -> new ZoneRenderer(root, owner, SOURCES));
        var resolvers = new ArrayList<Resolver>();
        for (TaskVpc vpc : vpcs) {
            String owner = vpc.region().account();
            ZoneRenderer zones = renderer.apply(owner);
            resolvers.add(new Resolver(
                    vpc.vni(),
                    uses(owner, zones.privateZones(new ZoneRow.Vpc(vpc.region().region(), vpc.id()))),
                    uses(owner, zones.publicZones())));
        }
        resolvers.removeIf(
                each -> each.privateZones().isEmpty() && each.publicZones().isEmpty());
        String listener = row.attributes().get(DnsConfig.LISTENER_ATTRIBUTE);
        List<Use> published = listener == null
                ? List.of()
                : uses(account, renderer.apply(account).published(listener.replaceFirst(":.*", "")));
        var all = new ArrayList<>(published);
        for (Resolver resolver : resolvers) {
            all.addAll(resolver.privateZones());
            all.addAll(resolver.publicZones());
        }
        Set<Use> exceeding = ZoneBudget.exceeding(all, ZoneBudget.MAX_BYTES);
        warn(row, exceeding);
        seenRoot = root;
        seenVpcs = vpcs;
        config = assemble(resolvers, published, exceeding);
        return config;
    }

    private static List<Use> uses(String account, List<Zone> zones) {
        return zones.stream().map(zone -> new Use(account, zone)).toList();
    }

    private void warn(Worker row, Set<Use> exceeding) {
        List<String> names = exceeding.stream()
                .map(use -> use.account() + '/' + use.zone().name())
                .sorted()
                .toList();
        if (!names.isEmpty() && !names.equals(emptied)) {
            log.atWarn()
                    .addKeyValue("worker", row.id())
                    .addKeyValue("zones", names)
                    .log("zones exceed the worker's DNS budget and are served without records");
        }
        emptied = names;
    }

    /** A zone over the budget stays without records, so that its private names are not forwarded. */
    private static DnsConfig assemble(List<Resolver> resolvers, List<Use> published, Set<Use> exceeding) {
        var indexes = new LinkedHashMap<Zone, Integer>();
        Function<Use, Integer> index = use -> indexes.computeIfAbsent(
                exceeding.contains(use) ? new Zone(use.zone().name(), List.of()) : use.zone(), _ -> indexes.size());
        List<DnsConfig.VpcZones> vpcs = resolvers.stream()
                .map(each -> new DnsConfig.VpcZones(
                        each.vni(),
                        each.privateZones().stream().map(index).toList(),
                        each.publicZones().stream().map(index).toList()))
                .toList();
        List<Integer> authoritative = published.stream().map(index).toList();
        return new DnsConfig(List.copyOf(indexes.keySet()), vpcs, authoritative);
    }
}
