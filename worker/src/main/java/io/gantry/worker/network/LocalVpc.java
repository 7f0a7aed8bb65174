package io.gantry.worker.network;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Interface;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A VPC as the worker with the endpoint {@code tunnel} sees it. */
record LocalVpc(VpcNetwork vpc, Tunnel tunnel) {

    List<Interface> local() {
        String own = tunnel.toString();
        return vpc.interfaces().stream().filter(eni -> eni.tunnel().equals(own)).toList();
    }

    /** The interfaces on other workers that have a tunnel. */
    List<Interface> remote() {
        String own = tunnel.toString();
        return vpc.interfaces().stream()
                .filter(eni -> !eni.tunnel().isEmpty() && !eni.tunnel().equals(own))
                .toList();
    }

    List<Tunnel> peers() {
        return remote().stream().map(Interface::tunnel).distinct().map(Tunnel::parse).toList();
    }

    boolean isOnThisMachine(Tunnel peer) {
        return peer.isLoopback() || peer.address().equals(tunnel.address());
    }

    /** Private addresses by public address. As in AWS, one works only with a route out. */
    Map<String, String> publicAddresses() {
        Map<String, String> addresses = new TreeMap<>();
        for (Interface eni : local()) {
            if (eni.publicIp() != null && eni.egress()) {
                addresses.put(Cidr.address(eni.publicIp()), Cidr.address(eni.privateIp()));
            }
        }
        return addresses;
    }

    String resolver() {
        return Cidr.parse(vpc.cidrs().getFirst()).host(2);
    }
}
