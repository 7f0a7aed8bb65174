package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.worker.network.IndexedVpc.Host;
import io.gantry.worker.network.LocalVpc.Placed;
import io.gantry.worker.network.RouteCommands.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The router namespace of one VPC on this worker. Its state is in the kernel and outlives the worker. */
final class Router {
    private static final Pattern MTU = Pattern.compile(" mtu ([0-9]+) ");
    private static final Pattern FLOW_SOURCE = Pattern.compile(" src=([0-9.]+)");

    /** For more new addresses, one listing of the flows is cheaper than two programs for each address. */
    private static final int MAX_UNLISTED_ADDRESSES = 4;

    private final Shell inside;
    private final Uplink uplink;
    private final int mtu;

    /** A router that has had no route yet tracks no flows. */
    private boolean unused;

    private boolean hasEncryptedTunnel;
    private boolean mayHavePeers;

    /** What the kernel has; null if that has to be read, as after a failure. */
    private @Nullable LocalVpc applied;

    private String appliedRules = "";
    private MemberSets members = new MemberSets();

    /** Whether the {@link ResolverRoute} is in place; null for a router that was just adopted. */
    private @Nullable Boolean resolving;

    private Router(Shell inside, Uplink uplink, int mtu, boolean unused) {
        this.inside = inside;
        this.uplink = uplink;
        this.mtu = mtu;
        this.unused = unused;
        mayHavePeers = !unused;
        resolving = unused ? false : null;
    }

    /**
     * Adopts the router if it is complete, and creates it otherwise. An adopted one gets back what its uplink has lost.
     *
     * @param previous the uplink that it had, if that is known
     */
    static Router open(Shell host, String name, LocalVpc view, int maxMtu, @Nullable Uplink previous)
            throws IOException {
        Shell inside = Shell.in(name);
        Matcher tunnel = MTU.matcher(
                Files.exists(NetworkNames.NAMESPACES.resolve(name))
                        ? inside.outputOrNothing("ip", "link", "show", "up", "type", "vxlan")
                        : "");
        boolean adopted = tunnel.find();
        // New tasks must not send larger packets than the existing devices take.
        int mtu = adopted ? Math.min(maxMtu, Integer.parseInt(tunnel.group(1))) : maxMtu;
        if (!adopted) {
            remove(host, name);
            host.run("", "ip", "netns", "add", name);
            inside.enable("ipv4/ip_forward");
            inside.succeeds("1", "tee", "/proc/sys/net/ipv6/conf/default/disable_ipv6");
            host.batch("ip", List.of(RouteCommands.createTunnel(name, view, mtu)));
        }
        Uplink uplink = adopted ? uplinkOf(name) : null;
        if (uplink == null) {
            if (adopted) {
                inside.delete(List.of("link del up0"));
            }
            uplink = createUplink(host, name, previous);
            var members = new MemberSets();
            String rules = RouterRules.render(view, uplink, mtu, members);
            inside.run(members.update(view, RouterChange.whole(view, Set.of())) + rules, "nft", "-f", "-");
        }
        host.batch("ip", RouteCommands.configureHost(uplink));
        inside.batch("ip", RouteCommands.configureRouter(uplink));
        return new Router(inside, uplink, mtu, !adopted);
    }

    private static @Nullable Uplink uplinkOf(String name) throws IOException {
        Shell inside = Shell.in(name);
        if (!Files.exists(NetworkNames.NAMESPACES.resolve(name)) || !inside.succeeds("", "true")) {
            return null;
        }
        JsonNode gateway = inside.list("route show default").path(0).path("gateway");
        return gateway.isString() ? Uplink.ofHostAddress(gateway.asString()) : null;
    }

    private static Uplink createUplink(Shell host, String name, @Nullable Uplink previous) throws IOException {
        int first = previous == null ? Math.floorMod(NetworkNames.hash(name), Uplink.SLOTS) : previous.slot();
        for (int attempt = 0; attempt < Uplink.SLOTS; attempt++) {
            var uplink = new Uplink((first + attempt) % Uplink.SLOTS);
            try {
                host.batch("ip", List.of("link add " + uplink.device() + " up type veth peer name up0 netns " + name));
                return uplink;
            } catch (IOException failure) {
                if (!host.succeeds("", "ip", "link", "show", uplink.device())) {
                    throw failure;
                }
            }
        }
        throw new IOException("this machine has no uplink address left for another VPC");
    }

    /** Deletes the devices first, because an open socket would keep the namespace and them alive. */
    static void remove(Shell host, String name) throws IOException {
        Uplink uplink = uplinkOf(name);
        if (uplink != null) {
            PublicRoutes.reconcile(host, uplink, Set.of());
        }
        if (Files.exists(NetworkNames.NAMESPACES.resolve(name))) {
            Shell.in(name).delete(List.of("link del vx0", "link del up0", "link del vx1"));
            host.run("", "ip", "netns", "del", name);
        }
    }

    Uplink uplink() {
        return uplink;
    }

    /** Whether the last reconciliation was for this state, and succeeded. */
    boolean follows(LocalVpc view) {
        return view.equals(applied);
    }

    /**
     * Writes what has changed since the last call. An address is routed to a new owner only after its rules are in and
     * its old flows are gone.
     *
     * @param key this worker's, if it has one
     */
    void reconcile(LocalVpc view, @Nullable PeerKey key) throws IOException {
        LocalVpc before = applied;
        applied = null;
        RouterChange change = before == null ? null : RouterChange.between(before, view);
        boolean whole = change == null;
        if (change == null) {
            change = RouterChange.whole(view, routes());
            appliedRules = "";
            members = new MemberSets();
        }
        inside.delete(RouteCommands.removeStale(change));
        applyRules(view, change);
        if (!unused) {
            for (Interface eni : mayHaveFlows(RouteCommands.missingRemote(change))) {
                deleteFlows(eni);
            }
        }
        unused = false;
        if (key != null && view.usesWireGuard() && !hasEncryptedTunnel) {
            addEncryptedTunnel(view, key);
        }
        List<Host> hosts = change.remote().stream()
                .map(Placed::host)
                .distinct()
                .filter(host -> whole
                        || before == null
                        || before.on(host).findAny().isEmpty()
                        || before.stage(host) != view.stage(host))
                .toList();
        inside.batch(
                "bridge",
                Stream.concat(
                                RouteCommands.peers(view, hosts, uplink).stream(),
                                RouteCommands.encryptedPeers(view, hosts).stream())
                        .toList());
        inside.batch("ip", RouteCommands.routeRemote(view, change));
        mayHavePeers |= !view.peered().isEmpty();
        if (whole && mayHavePeers) {
            PeeringLinks.reconcile(inside, view, mtu);
            mayHavePeers = !view.peered().isEmpty();
        }
        applied = view;
    }

    private void applyRules(LocalVpc view, RouterChange change) throws IOException {
        String rules = RouterRules.render(view, uplink, mtu, members);
        String script = members.update(view, change) + (rules.equals(appliedRules) ? "" : rules);
        if (!script.isEmpty()) {
            inside.run(script, "nft", "-f", "-");
        }
        appliedRules = rules;
    }

    private void addEncryptedTunnel(LocalVpc view, PeerKey key) throws IOException {
        var names = new NetworkNames(view.tunnel().port());
        if (!inside.succeeds("", "ip", "link", "show", RouteCommands.ENCRYPTED_DEVICE)) {
            Shell.in(names.wireGuardNamespace())
                    .batch("ip", List.of(RouteCommands.createEncryptedTunnel(names.router(view.vpc()), view, mtu)));
        }
        // A strict filter, inherited from the host, would drop the packets of a switching peer.
        inside.run(
                "0",
                "tee",
                "/proc/sys/net/ipv4/conf/all/rp_filter",
                "/proc/sys/net/ipv4/conf/vx0/rp_filter",
                "/proc/sys/net/ipv4/conf/vx1/rp_filter");
        inside.batch("ip", List.of("link set vx1 address " + key.mac() + " up"));
        hasEncryptedTunnel = true;
    }

    void removeEncryptedTunnel() throws IOException {
        inside.delete(List.of("link del " + RouteCommands.ENCRYPTED_DEVICE));
        hasEncryptedTunnel = false;
    }

    /** The ids of the remote interfaces that are routed through the plain tunnel. */
    List<String> plainInterfaces(LocalVpc view) throws IOException {
        Set<Route> actual = routes();
        return view.remote().stream()
                .map(Placed::eni)
                .filter(eni -> actual.contains(Route.to(eni, RouteCommands.TUNNEL_DEVICE)))
                .map(Interface::id)
                .toList();
    }

    /**
     * Sends DNS queries to the data plane's resolver or to the host's.
     *
     * @throws IOException also if the data plane's does not listen yet
     */
    void routeQueries(LocalVpc view, boolean toDataPlane) throws IOException {
        if (Objects.equals(resolving, toDataPlane)) {
            return;
        }
        if (!toDataPlane) {
            ResolverRoute.remove(inside);
        } else if (ResolverRoute.isListening(inside)) {
            ResolverRoute.add(inside, view, uplink);
        } else {
            throw new IOException(ResolverRoute.STARTING);
        }
        if (resolving != null) {
            // A client that keeps its socket would stay with the previous resolver.
            deleteFlows("--orig-dst", view.resolver());
        }
        resolving = toDataPlane;
    }

    private Set<Route> routes() throws IOException {
        Set<Route> routes = new HashSet<>();
        for (JsonNode row : inside.list("route show")) {
            if (row.has("metric")) {
                routes.add(new Route(
                        row.path("dst").asString(),
                        row.path("dev").asString(),
                        row.path("metric").asLong()));
            }
        }
        return routes;
    }

    /** Forwards a range of the loopback, which would otherwise never leave a namespace. */
    void routeLoopback(String range) throws IOException {
        inside.enable("ipv4/conf/all/route_localnet");
        inside.batch("ip", List.of("route replace table local %s via %s".formatted(range, uplink.hostAddress())));
    }

    /**
     * Connects a task's network namespace, unless it is connected.
     *
     * @param loopbackBalancers the range of the loopback that the task sends to the router, if any
     */
    void attach(Interface eni, String mac, Path namespace, @Nullable String loopbackBalancers) throws IOException {
        if (applied != null && applied.index().byId().find(eni.id()) == null) {
            // Its removal has been applied already, so no later change would delete its device.
            applied = null;
        }
        var task = new Shell(namespace);
        // The interface of a bridge task's proxy can come back with another address.
        if (!task.list("route show default").isEmpty()
                && !task.list("address show to " + IpRange.ipv4Address(eni.privateIp()))
                        .findValues("local")
                        .isEmpty()) {
            return;
        }
        inside.delete(List.of("link del " + NetworkNames.device(eni)));
        deleteFlows(eni);
        if (eni.publicIp() != null) {
            deleteFlows("--orig-dst", eni.publicIp());
        }
        inside.batch("ip", RouteCommands.addLocal(eni, mac, namespace.toString(), mtu));
        if (loopbackBalancers != null) {
            task.enable("ipv4/conf/eth0/route_localnet");
        }
        task.batch("ip", RouteCommands.configureTask(eni, loopbackBalancers));
    }

    private List<Interface> mayHaveFlows(List<Interface> added) throws IOException {
        if (added.size() <= MAX_UNLISTED_ADDRESSES) {
            return added;
        }
        Set<String> sources = FLOW_SOURCE
                .matcher(inside.run("", "conntrack", "-L"))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
        return added.stream().filter(eni -> sources.contains(eni.privateIp())).toList();
    }

    /** Flows of an address's previous owner would bypass the security groups of the new one. */
    private void deleteFlows(Interface eni) throws IOException {
        deleteFlows("--orig-src", eni.privateIp());
        deleteFlows("--reply-src", eni.privateIp());
    }

    private void deleteFlows(String filter, String address) throws IOException {
        try {
            inside.run("", "conntrack", "-D", filter, IpRange.ipv4Address(address));
        } catch (IOException failure) {
            // It also fails when nothing matched.
            if (!String.valueOf(failure.getMessage()).contains(" 0 flow entries")) {
                throw failure;
            }
        }
    }
}
