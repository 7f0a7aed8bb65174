package io.gantry.worker.network;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.doctor.Finding;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.traffic.BalancerNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles a worker's namespaces, devices and rules with the desired state. Not thread-safe. */
public final class DataPlane {
    private static final Logger log = LoggerFactory.getLogger(DataPlane.class);

    private final Shell host;
    private final Tunnel tunnel;
    private final int mtu;
    private final @Nullable String loopbackBalancers;
    private final NetworkNames names;
    private final HostFilter filter;
    private final AddressConflicts conflicts;
    private final TrafficEncryption encryption;
    private final @Nullable PeerKey key;
    private final Map<String, Router> routers = new HashMap<>();

    private final Map<String, WiredBalancerNode> wired = new HashMap<>();

    /** The connected interfaces of proxies, by the name of their namespace. */
    private final Map<String, Interface> proxies = new HashMap<>();

    /** The public addresses that are routed to each router. */
    private final Map<String, Set<String>> publicRoutes = new HashMap<>();

    /** The routers whose public addresses are routed as {@link #publicRoutes} says. */
    private final Set<String> routedPublicly = new HashSet<>();

    /** The routers whose uplink has to be configured again. */
    private final Set<String> disconnected = new HashSet<>();

    private Map<Uplink, LocalVpc> views = Map.of();
    private Set<Integer> resolving = Set.of();
    private boolean routesPublicAddresses = true;

    DataPlane(
            Shell host,
            Tunnel tunnel,
            int mtu,
            @Nullable String loopbackBalancers,
            @Nullable WireGuardIdentity identity) {
        this.loopbackBalancers = loopbackBalancers;
        this.host = host;
        this.tunnel = tunnel;
        this.mtu = mtu;
        names = new NetworkNames(tunnel.port());
        filter = new HostFilter(host, names);
        conflicts = new AddressConflicts(host);
        key = identity == null ? null : identity.publicKey();
        encryption =
                new TrafficEncryption(new WireGuardDevice(host, names.wireGuardNamespace()), tunnel, identity, mtu);
    }

    /** Removes everything that the worker with this tunnel port has created on this machine. */
    public static void remove(int tunnelPort) throws IOException {
        var plane = new DataPlane(Shell.HOST, new Tunnel("127.0.0.1", tunnelPort), 0, null, null);
        plane.reconcile(List.of(), new HostRules.Services(0, null));
        if (Shell.find("nft") != null) {
            Shell.HOST.succeeds(BalancerFronts.nftables(plane.names, List.of()), "nft", "-f", "-");
            Shell.HOST.succeeds("", "nft", "delete", "table", "ip", plane.names.probeTable());
        }
    }

    /**
     * Applies the desired state. A VPC that fails does not keep the others from being updated.
     *
     * @return the errors by VPC id
     */
    Map<String, String> reconcile(List<IndexedVpc> vpcs, HostRules.Services services) throws IOException {
        removeStale(vpcs);
        Map<String, String> errors = new TreeMap<>();
        Map<Uplink, LocalVpc> opened = new LinkedHashMap<>();
        for (IndexedVpc vpc : vpcs) {
            try {
                var view = new LocalVpc(vpc, tunnel);
                opened.put(open(view).uplink(), view);
            } catch (IOException | IllegalArgumentException failure) {
                errors.put(vpc.vpc().id(), String.valueOf(failure.getMessage()));
            }
        }
        Map<String, EncryptionStage> stages = encryption.plan(
                vpcs.stream().map(vpc -> new LocalVpc(vpc, tunnel)).toList(), () -> plainInterfaces(opened.values()));
        List<IndexedVpc> routed = opened.values().stream().map(LocalVpc::index).toList();
        opened.replaceAll(
                (_, view) -> new LocalVpc(view.index(), tunnel, stages, PeeringLinks.peersOf(view.vpc(), routed)));
        views = opened;
        try {
            encryption.apply();
        } catch (IOException failure) {
            errors.put("wireguard", String.valueOf(failure.getMessage()));
        }
        // The host comes first, as a router sends it the metadata requests. Its failure must not
        // keep security groups from being applied.
        try {
            if (!views.isEmpty()) {
                filter.apply(views, services);
            }
        } finally {
            for (LocalVpc view : views.values()) {
                try {
                    reconcile(view);
                } catch (IOException | IllegalArgumentException failure) {
                    errors.put(view.vpc().id(), String.valueOf(failure.getMessage()));
                }
            }
        }
        if (views.size() == vpcs.size()
                && views.values().stream().allMatch(view -> router(view).follows(view))) {
            finishEncryption();
        }
        return errors;
    }

    private Set<String> plainInterfaces(Collection<LocalVpc> opened) throws IOException {
        Set<String> ids = new HashSet<>();
        for (LocalVpc view : opened) {
            ids.addAll(router(view).plainInterfaces(view));
        }
        return ids;
    }

    /** Takes the steps that have to wait until every router follows the planned stages. */
    private void finishEncryption() throws IOException {
        encryption.announce();
        if (encryption.isObsolete()) {
            for (Router router : routers.values()) {
                router.removeEncryptedTunnel();
            }
            encryption.remove();
        }
    }

    /**
     * Lets the next reconciliation move peers towards their goal; call it every few seconds.
     *
     * @return what keeps traffic from being encrypted
     */
    List<Finding> pollEncryption() throws IOException {
        encryption.poll();
        return encryption.findings();
    }

    private Router router(LocalVpc view) {
        return Objects.requireNonNull(routers.get(names.router(view.vpc())));
    }

    private Router open(LocalVpc view) throws IOException {
        String name = names.router(view.vpc());
        Router known = routers.get(name);
        if (known != null && !disconnected.contains(name)) {
            return known;
        }
        Router router = Router.open(host, name, view, mtu, known == null ? null : known.uplink());
        host.ensureEnabled(sysctls(List.of(router.uplink())));
        if (loopbackBalancers != null) {
            router.routeLoopback(loopbackBalancers);
        }
        routers.put(name, router);
        routedPublicly.remove(name);
        disconnected.remove(name);
        return router;
    }

    /** The metadata endpoint is on the loopback, and public addresses may be loopback addresses. */
    private List<String> sysctls(Collection<Uplink> uplinks) {
        var sysctls = new ArrayList<>(List.of("ipv4/ip_forward"));
        for (Uplink uplink : uplinks) {
            sysctls.add("ipv4/conf/" + uplink.device() + "/forwarding");
            sysctls.add("ipv4/conf/" + uplink.device() + "/route_localnet");
        }
        if (!lanDevices().isEmpty()) {
            sysctls.add(BalancerFronts.NONLOCAL_BIND);
        }
        return sysctls;
    }

    private void reconcile(LocalVpc view) throws IOException {
        String name = names.router(view.vpc());
        Router router = router(view);
        if (!router.follows(view)) {
            router.reconcile(view, key);
        }
        Set<String> addresses = routesPublicAddresses ? view.publicAddresses().keySet() : publicRoutes.get(name);
        if (addresses == null) {
            addresses = PublicRoutes.actual(host, router.uplink());
        }
        if (!addresses.equals(publicRoutes.put(name, addresses)) || !routedPublicly.contains(name)) {
            routedPublicly.remove(name);
            PublicRoutes.reconcile(host, router.uplink(), addresses);
            routedPublicly.add(name);
        }
        router.routeQueries(view, resolving.contains(view.vpc().vni()));
    }

    /**
     * Finds what other programs have removed from the host. It is restored at once, or by the next reconciliation. An
     * intact host costs a few listings.
     */
    void repair() throws IOException {
        if (views.isEmpty()) {
            return;
        }
        Set<String> links = new HashSet<>();
        host.list("route show scope link")
                .forEach(route -> links.add(route.path("dst").asString()));
        for (var entry : routers.entrySet()) {
            if (!links.contains(entry.getValue().uplink().hostAddress() + "/31") && disconnected.add(entry.getKey())) {
                log.atWarn().addKeyValue("router", entry.getKey()).log("restoring an uplink");
            }
        }
        filter.repair(views);
        host.ensureEnabled(sysctls(views.keySet()));
        for (var entry : routers.entrySet()) {
            Set<String> addresses = publicRoutes.getOrDefault(entry.getKey(), Set.of());
            if (!addresses.isEmpty() && !disconnected.contains(entry.getKey())) {
                PublicRoutes.reconcile(host, entry.getValue().uplink(), addresses);
            }
        }
    }

    /** The result of {@link AddressConflicts#check}; call it every few seconds. */
    Map<String, String> addressConflicts() throws IOException {
        return conflicts.check(lanDevices());
    }

    private Map<String, String> lanDevices() {
        Map<String, String> devices = new HashMap<>();
        for (WiredBalancerNode each : wired.values()) {
            if (each.device() != null) {
                devices.put(each.node().address(), each.device());
            }
        }
        return devices;
    }

    private void removeStale(List<IndexedVpc> vpcs) throws IOException {
        Set<String> desired = new HashSet<>(Set.of(names.wireGuardNamespace()));
        for (IndexedVpc vpc : vpcs) {
            desired.add(names.router(vpc.vpc()));
            new LocalVpc(vpc, tunnel).local().forEach(eni -> desired.add(names.taskNamespace(eni)));
        }
        routers.keySet().retainAll(desired);
        proxies.keySet().retainAll(desired);
        routedPublicly.retainAll(desired);
        publicRoutes.keySet().retainAll(desired);
        disconnected.retainAll(desired);
        for (String name : namespaces()) {
            if (desired.contains(name)) {
                continue;
            }
            if (name.startsWith(names.routerPrefix())) {
                Router.remove(host, name);
            } else {
                host.run("", "ip", "netns", "del", name);
            }
        }
        if (vpcs.isEmpty()) {
            filter.remove();
        }
    }

    private List<String> namespaces() throws IOException {
        if (!Files.isDirectory(NetworkNames.NAMESPACES)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(NetworkNames.NAMESPACES)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(names.namespacePrefix()))
                    .toList();
        }
    }

    /** Connects the network namespace at {@code namespace} as the interface {@code eni}. */
    void attach(VpcNetwork vpc, Interface eni, String mac, Path namespace) throws IOException {
        Router router = routers.get(names.router(vpc));
        if (router == null) {
            throw new IOException(vpc.id() + " has no router on this worker");
        }
        router.attach(eni, mac, namespace, loopbackBalancers);
    }

    /**
     * Sets whether the next reconciliation changes the routes of public addresses. An outdated state must not, as an
     * address may belong to another worker by now; it keeps those it finds.
     */
    void routePublicAddresses(boolean enabled) {
        if (enabled != routesPublicAddresses) {
            routedPublicly.clear();
        }
        routesPublicAddresses = enabled;
    }

    /** Sets, by VNI, the VPCs whose DNS queries the next reconciliation sends to the data plane. */
    void resolveIn(Set<Integer> vnis) {
        resolving = vnis;
    }

    /** The resolver of a VPC; null if it has no router. */
    @Nullable WiredNameServer resolver(DnsConfig dns, DnsConfig.VpcZones zones) {
        String name = names.routerPrefix() + zones.vni();
        Router router = routers.get(name);
        return router == null
                ? null
                : new WiredNameServer(
                        NetworkNames.NAMESPACES.resolve(name).toString(),
                        router.uplink().routerAddress(),
                        ResolverRoute.PORT,
                        dns.select(zones.privateZones()),
                        dns.select(zones.publicZones()),
                        List.of());
    }

    /** Gives a balancer node its namespace, unless it has one. */
    WiredBalancerNode wire(BalancerNode node, VpcNetwork vpc, Interface eni) throws IOException {
        WiredBalancerNode known = wired.get(node.id());
        if (known == null || !known.node().address().equals(node.address())) {
            Path namespace = createNamespace(vpc, eni, NetworkNames.mac(eni.id()));
            known = new WiredBalancerNode(node, namespace.toString(), BalancerFronts.device(host, node.address()));
            wired.put(node.id(), known);
        }
        return new WiredBalancerNode(node, known.namespace(), known.device());
    }

    /** Gives the proxy of a task in network mode bridge its namespace, unless it has one. */
    Path wireProxy(VpcNetwork vpc, Interface eni) throws IOException {
        String name = names.taskNamespace(eni);
        if (!eni.equals(proxies.get(name))) {
            createNamespace(vpc, eni, NetworkNames.mac(eni.id()));
            proxies.put(name, eni);
        }
        return NetworkNames.NAMESPACES.resolve(name);
    }

    /** Forwards the listener ports of exactly these balancer nodes. */
    void forwardListeners(List<BalancerNode> nodes) throws IOException {
        wired.keySet().retainAll(nodes.stream().map(BalancerNode::id).toList());
        filter.forwardListeners(nodes);
    }

    /** Names the namespace of a process, so that it is found without the process id, which may be reused. */
    Path nameNamespace(Interface eni, long pid) throws IOException {
        String name = names.taskNamespace(eni);
        Path namespace = NetworkNames.NAMESPACES.resolve(name);
        if (!Files.exists(namespace)) {
            host.run("", "ip", "netns", "attach", name, Long.toString(pid));
        }
        return namespace;
    }

    /** Creates and connects a namespace for the interface, unless it has one. */
    Path createNamespace(VpcNetwork vpc, Interface eni, String mac) throws IOException {
        String name = names.taskNamespace(eni);
        Path namespace = NetworkNames.NAMESPACES.resolve(name);
        if (!Files.exists(namespace)) {
            host.run("", "ip", "netns", "add", name);
        }
        attach(vpc, eni, mac, namespace);
        return namespace;
    }
}
