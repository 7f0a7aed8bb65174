package io.gantry.control.http;

import io.gantry.common.model.IpRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The addresses of an installation.
 *
 * @param nodePorts the unresolved hosts and ports on which nodes listen
 * @param workers the addresses of the workers' machines
 * @param balancers the addresses at which workers serve load balancers
 */
public record OwnAddresses(List<InetSocketAddress> nodePorts, Set<InetAddress> workers, Set<InetAddress> balancers) {
    /** Only the machine of this process. */
    public static final OwnAddresses NONE = new OwnAddresses(List.of(), Set.of(), Set.of());

    /** On any other port, a balancer's address can reach a server of its machine. */
    private static final Set<Integer> WEB_PORTS = Set.of(80, 443);

    private static final String CONTAINER_BRIDGES = "docker\\d+|br-\\p{XDigit}{12}|(cni-)?podman\\d+";

    /** Resolves the names of nodes, and reads this machine's interfaces. */
    Destination destinationOf(InetAddress address, int port) throws IOException {
        boolean local = isLocal(address);
        Set<String> hosts = hostsWith(address);
        List<InetSocketAddress> nodes = nodePorts.stream()
                .filter(node -> local || hosts.contains(node.getHostString()))
                .toList();
        if (nodes.stream().anyMatch(node -> node.getPort() == port)) {
            return Destination.NODE_PORT;
        }
        if (balancers.contains(address)) {
            return WEB_PORTS.contains(port) ? Destination.OTHER : Destination.MACHINE;
        }
        return local || !nodes.isEmpty() || workers.contains(address) || isContainer(address)
                ? Destination.MACHINE
                : Destination.OTHER;
    }

    /** False only for an IP address that is neither of this machine, nor of a container on it, nor of a node. */
    public boolean mayHaveNode(String address) {
        try {
            InetAddress literal = InetAddress.ofLiteral(address);
            return isLocal(literal)
                    || isContainer(literal)
                    || !hostsWith(literal).isEmpty();
        } catch (IOException | IllegalArgumentException unknown) {
            return true;
        }
    }

    private Set<String> hostsWith(InetAddress address) {
        return nodePorts.stream()
                .map(InetSocketAddress::getHostString)
                .distinct()
                .filter(host -> resolve(host).contains(address))
                .collect(Collectors.toSet());
    }

    private static boolean isLocal(InetAddress address) throws IOException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    private static boolean isContainer(InetAddress address) throws IOException {
        return NetworkInterface.networkInterfaces()
                .filter(link -> link.getName().matches(CONTAINER_BRIDGES))
                .flatMap(link -> link.getInterfaceAddresses().stream())
                .map(own -> IpRange.lenient(IpRange.format(own.getAddress()) + '/' + own.getNetworkPrefixLength()))
                .anyMatch(subnet -> subnet != null && subnet.contains(IpRange.of(address)));
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException nodeIsDown) {
            return List.of();
        }
    }
}
