package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A VPC as the worker with the endpoint {@code tunnel} sees it.
 *
 * @param stages by the key of each peer that is not {@code PLAIN}
 * @param peered those of its peered VPCs that have a router on this worker
 */
record LocalVpc(VpcNetwork vpc, Tunnel tunnel, Map<String, EncryptionStage> stages, List<VpcNetwork> peered) {
    LocalVpc(VpcNetwork vpc, Tunnel tunnel, Map<String, EncryptionStage> stages) {
        this(vpc, tunnel, stages, List.of());
    }

    LocalVpc(VpcNetwork vpc, Tunnel tunnel) {
        this(vpc, tunnel, Map.of());
    }

    boolean encrypts() {
        return vpc.encryption() != null && vpc.encryption().enabled();
    }

    /** The key of an interface's worker; null also if its traffic stays on this machine. */
    @Nullable String key(Interface eni) {
        return vpc.encryption() == null
                        || eni.tunnel().startsWith("127.")
                        || eni.tunnel().startsWith(tunnel.address() + ':')
                ? null
                : tunnelled()
                        .flatMap(each -> Stream.ofNullable(each.encryption()))
                        .flatMap(each -> Stream.ofNullable(each.keys().get(eni.id())))
                        .findFirst()
                        .orElse(null);
    }

    EncryptionStage stage(Interface eni) {
        String key = key(eni);
        return key == null ? EncryptionStage.PLAIN : stages.getOrDefault(key, EncryptionStage.PLAIN);
    }

    boolean usesWireGuard() {
        return remote().stream().anyMatch(eni -> stage(eni) != EncryptionStage.PLAIN);
    }

    /** The peers from which plain packets are accepted. */
    List<Tunnel> plainPeers() {
        return remote().stream()
                .filter(eni -> stage(eni) != EncryptionStage.ENCRYPTED)
                .map(Interface::tunnel)
                .distinct()
                .map(Tunnel::parse)
                .toList();
    }

    List<Interface> local() {
        String own = tunnel.toString();
        return vpc.interfaces().stream().filter(eni -> eni.tunnel().equals(own)).toList();
    }

    /**
     * Traffic between two VPCs uses the tunnel with the lower identifier in both directions, so each router sees all
     * packets of a connection.
     */
    private Stream<VpcNetwork> tunnelled() {
        return Stream.concat(Stream.of(vpc), peered.stream().filter(peer -> peer.vni() > vpc.vni()));
    }

    /** The interfaces of this VPC and of its peers. */
    List<Interface> reachable() {
        return Stream.concat(Stream.of(vpc), peered.stream())
                .flatMap(each -> each.interfaces().stream())
                .toList();
    }

    /** The interfaces on other workers that have a tunnel. */
    List<Interface> remote() {
        String own = tunnel.toString();
        return tunnelled()
                .flatMap(each -> each.interfaces().stream())
                .filter(eni -> !eni.tunnel().isEmpty() && !eni.tunnel().equals(own))
                .toList();
    }

    List<Tunnel> peers() {
        return remote().stream()
                .map(Interface::tunnel)
                .distinct()
                .map(Tunnel::parse)
                .toList();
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
        return IpRange.ipv4(vpc.cidrs().getFirst()).host(2);
    }
}
