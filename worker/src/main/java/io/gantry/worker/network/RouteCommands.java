package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.worker.network.IndexedVpc.Host;
import io.gantry.worker.network.LocalVpc.Placed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Renders the batches of {@code ip} and {@code bridge} for routers and tasks. */
final class RouteCommands {
    static final String TUNNEL_DEVICE = "vx0";
    static final String ENCRYPTED_DEVICE = "vx1";
    private static final String GATEWAY_MAC = "02:67:00:00:00:01";

    /**
     * A router's route to one task. The metric identifies the interface, so that the kernel's state alone shows when an
     * address has a new owner.
     */
    record Route(String address, String device, long metric) {
        static Route to(Interface eni, String device) {
            long metric = 1 + (NetworkNames.hash(eni.id() + ' ' + eni.tunnel()) & 0x3fff_ffff);
            return new Route(IpRange.ipv4Address(eni.privateIp()), device, metric);
        }

        Route via(String other) {
            return new Route(address, other, metric);
        }

        String text() {
            return address + "/32 dev " + device + " metric " + metric;
        }
    }

    private RouteCommands() {}

    /** Runs in the host, where the device's UDP socket stays. NAT would break an outer checksum. */
    static String createTunnel(String router, LocalVpc view, int mtu) {
        Tunnel own = view.tunnel();
        return "link add vx0 netns %s address %s mtu %d type vxlan id %d dstport %d %s nolearning noudpcsum"
                .formatted(
                        router,
                        own.mac(),
                        mtu,
                        view.vpc().vni(),
                        own.port(),
                        own.isLoopback() ? "" : "local " + own.address());
    }

    /** Runs in the WireGuard namespace, where the device's UDP socket stays. */
    static String createEncryptedTunnel(String router, LocalVpc view, int mtu) {
        return "link add vx1 netns %s mtu %d type vxlan id %d dstport %d local :: nolearning"
                .formatted(router, mtu, view.vpc().vni(), WireGuardRules.VXLAN_PORT);
    }

    /** Tells the encrypted tunnel where some peers are. */
    static List<String> encryptedPeers(LocalVpc view, List<Host> hosts) {
        return hosts.stream()
                .filter(host -> view.stage(host).sendsEncrypted())
                .map(view::key)
                .distinct()
                .map(key -> new PeerKey(Objects.requireNonNull(key)))
                .map(key -> "fdb replace %s dev vx1 dst %s self permanent".formatted(key.mac(), key.address()))
                .toList();
    }

    static List<String> configureHost(Uplink uplink) {
        String link = uplink.hostAddress() + "/31 dev " + uplink.device();
        return List.of(
                "addr replace " + link,
                "link set " + uplink.device() + " up",
                "route replace " + link + " proto kernel scope link src " + uplink.hostAddress());
    }

    /** The tunnel comes last: once it is up, the router is complete. */
    static List<String> configureRouter(Uplink uplink) {
        return List.of(
                "addr replace " + uplink.routerAddress() + "/31 dev up0",
                "link set up0 up",
                "route replace default via " + uplink.hostAddress(),
                "link set vx0 up");
    }

    /**
     * Tells the tunnel where some peers are. The kernel short-circuits VXLAN to a local address and bypasses the
     * receiver's connection tracking, so a worker on this machine is addressed through the uplink, and
     * {@link HostRules} redirects the packet.
     */
    static List<String> peers(LocalVpc view, List<Host> hosts, Uplink uplink) {
        return LocalVpc.tunnels(hosts.stream()).stream()
                .map(peer -> "fdb replace %s dev vx0 dst %s port %d self permanent"
                        .formatted(
                                peer.mac(),
                                view.isOnThisMachine(peer) ? uplink.routerAddress() : peer.address(),
                                peer.port()))
                .toList();
    }

    static List<String> removeStale(RouterChange change) {
        Set<Route> stale = new HashSet<>(change.actual());
        change.local().forEach(eni -> stale.remove(Route.to(eni, NetworkNames.device(eni))));
        for (Placed remote : change.remote()) {
            Route plain = Route.to(remote.eni(), TUNNEL_DEVICE);
            stale.remove(plain);
            stale.remove(plain.via(ENCRYPTED_DEVICE));
        }
        List<String> commands = new ArrayList<>();
        for (Route route : stale) {
            if (route.device().equals(TUNNEL_DEVICE) || route.device().equals(ENCRYPTED_DEVICE)) {
                commands.add("route del " + route.text());
                commands.add("neigh del " + route.address() + " dev " + route.device());
            } else {
                commands.add("link del " + route.device());
            }
        }
        return commands;
    }

    /** The remote interfaces that have no route through either tunnel. */
    static List<Interface> missingRemote(RouterChange change) {
        Set<Route> actual = change.actual();
        return change.remote().stream()
                .map(Placed::eni)
                .filter(eni -> {
                    Route plain = Route.to(eni, TUNNEL_DEVICE);
                    return !actual.contains(plain) && !actual.contains(plain.via(ENCRYPTED_DEVICE));
                })
                .toList();
    }

    /**
     * Routes each remote interface through the tunnel of its stage. The metric stays, so the kernel replaces a route
     * atomically. Encrypted ones are always written, as a peer's key may be new.
     */
    static List<String> routeRemote(LocalVpc view, RouterChange change) {
        List<String> commands = new ArrayList<>();
        for (Placed remote : change.remote()) {
            Interface eni = remote.eni();
            Route plain = Route.to(eni, TUNNEL_DEVICE);
            String key = view.key(remote.host());
            if (key != null && view.stage(remote.host()).sendsEncrypted()) {
                commands.addAll(route(plain.via(ENCRYPTED_DEVICE), new PeerKey(key).mac()));
            } else if (!change.actual().contains(plain)) {
                commands.addAll(route(plain, Tunnel.parse(eni.tunnel()).mac()));
            }
        }
        return commands;
    }

    /** Runs in the router. */
    static List<String> addLocal(Interface eni, String mac, String taskNamespacePath, int mtu) {
        String device = NetworkNames.device(eni);
        if (!mac.matches("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}")) {
            throw new IllegalArgumentException("'" + mac + "' is not a MAC address");
        }
        List<String> commands = new ArrayList<>();
        commands.add("link add %s up address %s mtu %d type veth peer name eth0 address %s mtu %d netns %s"
                .formatted(device, GATEWAY_MAC, mtu, mac, mtu, taskNamespacePath));
        commands.addAll(route(Route.to(eni, device), mac));
        return commands;
    }

    private static List<String> route(Route route, String mac) {
        return List.of(
                "neigh replace %s lladdr %s dev %s nud permanent".formatted(route.address(), mac, route.device()),
                "route replace " + route.text());
    }

    /** Runs in the task. The default route comes last: it marks the task as attached. */
    static List<String> configureTask(Interface eni, @Nullable String loopbackBalancers) {
        IpRange subnet = IpRange.ipv4(eni.subnetCidr());
        var commands = new ArrayList<>(List.of(
                "link set lo up",
                "addr add %s/%d dev eth0 noprefixroute"
                        .formatted(IpRange.ipv4Address(eni.privateIp()), subnet.prefix()),
                "link set eth0 up",
                "neigh replace %s lladdr %s dev eth0 nud permanent".formatted(subnet.host(1), GATEWAY_MAC)));
        String gateway = " via " + subnet.host(1) + " dev eth0 onlink";
        if (loopbackBalancers != null) {
            commands.add("route replace table local "
                    + loopbackBalancers
                    + gateway
                    + " src "
                    + IpRange.ipv4Address(eni.privateIp()));
        }
        commands.add("route add default" + gateway);
        return commands;
    }
}
