package io.gantry.control.services.ecs.agent;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.dns.Zone;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.route53.core.RecordSource;
import io.gantry.control.services.route53.core.ZoneRenderer;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.NamespaceRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Assembles the zones that one worker's name servers answer for. */
public final class ZoneUpdates {
    /** The services, other than Route 53 itself, that add records to hosted zones. */
    public static final List<RecordSource> SOURCES = List.of(new NamespaceRecords());

    /** A VPC in which the worker has tasks. */
    record TaskVpc(AccountRegion region, String id, int vni) {}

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
                owner ->
                        renderers.computeIfAbsent(
                                owner, _ -> new ZoneRenderer(root, owner, SOURCES));
        var indexes = new LinkedHashMap<Zone, Integer>();
        var resolvers = new ArrayList<DnsConfig.VpcZones>();
        for (TaskVpc vpc : vpcs) {
            ZoneRenderer zones = renderer.apply(vpc.region().account());
            List<Integer> privateZones =
                    add(
                            indexes,
                            zones.privateZones(new ZoneRow.Vpc(vpc.region().region(), vpc.id())));
            List<Integer> publicZones = add(indexes, zones.publicZones());
            if (!privateZones.isEmpty() || !publicZones.isEmpty()) {
                resolvers.add(new DnsConfig.VpcZones(vpc.vni(), privateZones, publicZones));
            }
        }
        String listener = row.attributes().get(DnsConfig.LISTENER_ATTRIBUTE);
        List<Integer> published =
                listener == null
                        ? List.of()
                        : add(
                                indexes,
                                renderer.apply(account)
                                        .published(listener.replaceFirst(":.*", "")));
        seenRoot = root;
        seenVpcs = vpcs;
        config = new DnsConfig(List.copyOf(indexes.keySet()), resolvers, published);
        return config;
    }

    private static List<Integer> add(Map<Zone, Integer> indexes, List<Zone> zones) {
        zones.forEach(zone -> indexes.putIfAbsent(zone, indexes.size()));
        return zones.stream().map(indexes::get).toList();
    }
}
