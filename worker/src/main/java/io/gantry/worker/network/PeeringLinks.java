package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Connects the routers of peered VPCs on one worker with a veth pair. */
final class PeeringLinks {
    private static final String PREFIX = "p";

    /** Without ARP a device sends to its own address, so both ends have the same. */
    private static final String MAC = "02:67:00:00:00:02";

    private PeeringLinks() {}

    static List<IndexedVpc> peersOf(VpcNetwork vpc, List<IndexedVpc> all) {
        return all.stream()
                .filter(other -> vpc.peerings().stream()
                        .anyMatch(each -> each.vpcId().equals(other.vpc().id())))
                .toList();
    }

    /** Configures both ends, because a link vanishes with either router. */
    static void reconcile(Shell inside, LocalVpc view, int mtu) throws IOException {
        var names = new NetworkNames(view.tunnel().port());
        List<String> actual = inside.list("link show type veth").findValuesAsString("ifname");
        List<String> desired =
                view.peered().stream().map(peer -> device(view.vpc(), peer)).toList();
        inside.delete(actual.stream()
                .filter(name -> name.startsWith(PREFIX) && !desired.contains(name))
                .map(name -> "link del " + name)
                .toList());
        for (VpcNetwork peer : view.peered()) {
            String device = device(view.vpc(), peer);
            if (!actual.contains(device)) {
                String end = "name %s address %s mtu %d".formatted(device, MAC, mtu);
                inside.batch(
                        "ip",
                        List.of("link add %s type veth peer %s netns %s".formatted(end, end, names.router(peer))));
            }
            inside.batch("ip", routes(device, peer));
            Shell.in(names.router(peer)).batch("ip", routes(device, view.vpc()));
        }
    }

    private static List<String> routes(String device, VpcNetwork to) {
        return Stream.concat(
                        Stream.of("link set %s arp off up".formatted(device)),
                        to.cidrs().stream()
                                .map(cidr -> "route replace %s dev %s".formatted(IpRange.ipv4(cidr), device)))
                .toList();
    }

    /** The name changes with the ranges, which removes the routes to the former ones. */
    private static String device(VpcNetwork one, VpcNetwork other) {
        return PREFIX
                + HexFormat.of()
                        .toHexDigits(NetworkNames.hash(one.id() + one.cidrs())
                                ^ NetworkNames.hash(other.id() + other.cidrs()))
                        .substring(2);
    }
}
