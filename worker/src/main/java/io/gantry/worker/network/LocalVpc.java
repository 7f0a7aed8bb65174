package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.worker.network.IndexedVpc.Host;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A VPC as the worker with the endpoint {@code tunnel} sees it.
 *
 * @param stages by the key of each peer that is not {@code PLAIN}
 * @param peerIndexes those of its peered VPCs that have a router on this worker
 */
record LocalVpc(IndexedVpc index, Tunnel tunnel, Map<String, EncryptionStage> stages, List<IndexedVpc> peerIndexes) {

    LocalVpc(IndexedVpc index, Tunnel tunnel) {
        this(index, tunnel, Map.of(), List.of());
    }

    /** An interface and its worker. */
    record Placed(Interface eni, Host host) {}

    VpcNetwork vpc() {
        return index.vpc();
    }

    List<VpcNetwork> peered() {
        return peerIndexes.stream().map(IndexedVpc::vpc).toList();
    }

    boolean encrypts() {
        VpcNetwork.Encryption encryption = vpc().encryption();
        return encryption != null && encryption.enabled();
    }

    /** The key of a worker; null also if its traffic stays on this machine. */
    @Nullable String key(Host host) {
        return vpc().encryption() == null
                        || host.tunnel().startsWith("127.")
                        || host.tunnel().startsWith(tunnel.address() + ':')
                ? null
                : host.key();
    }

    EncryptionStage stage(Host host) {
        String key = stages.isEmpty() ? null : key(host);
        return key == null ? EncryptionStage.PLAIN : stages.getOrDefault(key, EncryptionStage.PLAIN);
    }

    boolean usesWireGuard() {
        return !stages.isEmpty() && remoteHosts().anyMatch(host -> stage(host) != EncryptionStage.PLAIN);
    }

    List<Interface> local() {
        String own = tunnel.toString();
        return index.hosts().stream()
                .filter(host -> host.tunnel().equals(own))
                .flatMap(host -> index.on(host).stream())
                .toList();
    }

    /** This VPC, and then its peers. */
    List<IndexedVpc> reachable() {
        return Stream.concat(Stream.of(index), peerIndexes.stream()).toList();
    }

    /**
     * Traffic between two VPCs uses the tunnel with the lower identifier in both directions, so each router sees all
     * packets of a connection.
     */
    boolean isTunnelled(IndexedVpc reachable) {
        return reachable.vpc().vni() >= vpc().vni();
    }

    /** Whether a worker is another one, and has a tunnel. */
    boolean isRemote(Host host) {
        return !host.tunnel().isEmpty() && !host.tunnel().equals(tunnel.toString());
    }

    Stream<Host> remoteHosts() {
        return reachable().stream()
                .filter(this::isTunnelled)
                .flatMap(each -> each.hosts().stream())
                .filter(this::isRemote)
                .distinct();
    }

    /** The interfaces that are routed to a remote host. */
    Stream<Interface> on(Host host) {
        return reachable().stream().filter(this::isTunnelled).flatMap(each -> each.on(host).stream());
    }

    /** All interfaces of the {@link #remoteHosts}. */
    List<Placed> remote() {
        return remoteHosts()
                .flatMap(host -> on(host).map(eni -> new Placed(eni, host)))
                .toList();
    }

    List<Tunnel> peers() {
        return tunnels(remoteHosts());
    }

    /** The peers from which plain packets are accepted. */
    List<Tunnel> plainPeers() {
        return tunnels(remoteHosts().filter(host -> stage(host) != EncryptionStage.ENCRYPTED));
    }

    static List<Tunnel> tunnels(Stream<Host> hosts) {
        return hosts.map(Host::tunnel).distinct().map(Tunnel::parse).toList();
    }

    boolean isOnThisMachine(Tunnel peer) {
        return peer.isLoopback() || peer.address().equals(tunnel.address());
    }

    /** Private addresses by public address. As in AWS, one works only with a route out. */
    Map<String, String> publicAddresses() {
        Map<String, String> addresses = new TreeMap<>();
        for (Interface eni : local()) {
            if (eni.publicIp() != null && eni.egress()) {
                addresses.put(IpRange.ipv4Address(eni.publicIp()), IpRange.ipv4Address(eni.privateIp()));
            }
        }
        return addresses;
    }

    String resolver() {
        return resolver(vpc());
    }

    static String resolver(VpcNetwork vpc) {
        return IpRange.ipv4(vpc.cidrs().getFirst()).host(2);
    }
}
