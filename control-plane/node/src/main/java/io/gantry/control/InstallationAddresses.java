package io.gantry.control;

import io.gantry.common.traffic.BalancerAddress;
import io.gantry.control.admin.Peer;
import io.gantry.control.aws.webhook.LoopbackUrls;
import io.gantry.control.http.OutboundClient;
import io.gantry.control.http.OwnAddresses;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tells the client of webhooks which addresses are the installation's, and which URLs the operator has chosen.
 *
 * @param configured the URLs in this node's settings
 */
record InstallationAddresses(Supplier<List<Peer>> members, Supplier<State> state, Set<URI> configured)
        implements OutboundClient.Installation {
    @Override
    public Set<String> accounts() {
        return state.get().accounts();
    }

    /** Only an operator can have stored a URL of the loopback in the home account. */
    @Override
    public boolean isOfOperator(String account, URI target) {
        return configured.contains(target)
                || (LoopbackUrls.addressOf(target) != null
                        && (account.equals(FairShare.NO_ACCOUNT) || isHome(state.get(), account)));
    }

    /** The workers of other accounts do not count, because they can state any address. */
    @Override
    public OwnAddresses addresses() {
        State root = state.get();
        List<Worker> workers = root.everywhere()
                .filter(region ->
                        region.realm() != null && isHome(root, region.realm().account()))
                .flatMap(region -> ClusterState.of(region).workers().values())
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .toList();
        Stream<String> shared = workers.stream()
                .flatMap(worker -> BalancerAddress.in(worker.attributes()).stream())
                .flatMap(address -> Stream.of(address.published(), address.local()));
        Stream<String> pooled = root.get(BalancerNodes.PLACEMENTS).values().map(placement -> placement.address());
        return new OwnAddresses(
                ports(members.get()),
                literals(workers.stream().flatMap(worker -> Stream.ofNullable(HostAddress.of(worker)))),
                literals(Stream.concat(shared, pooled)));
    }

    private static boolean isHome(State root, String account) {
        return root.realm() != null && root.realm().account().equals(account);
    }

    /** The API, Raft and live-store ports of all members. */
    static List<InetSocketAddress> ports(List<Peer> members) {
        return members.stream()
                .flatMap(peer -> IntStream.rangeClosed(peer.basePort(), peer.livePort())
                        .mapToObj(port -> InetSocketAddress.createUnresolved(peer.host(), port)))
                .toList();
    }

    private static Set<InetAddress> literals(Stream<String> texts) {
        return texts.flatMap(InstallationAddresses::literal).collect(Collectors.toSet());
    }

    private static Stream<InetAddress> literal(String text) {
        try {
            return Stream.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException anyText) {
            return Stream.empty();
        }
    }
}
