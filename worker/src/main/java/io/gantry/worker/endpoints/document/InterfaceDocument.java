package io.gantry.worker.endpoints.document;

import io.gantry.common.acs.AcsNetworkInterface;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the task metadata of an elastic network interface. */
final class InterfaceDocument {
    private InterfaceDocument() {}

    /**
     * Adds the interface's members to {@code network}.
     *
     * @param host for the members that version 4 adds; null in version 3
     */
    static void write(ObjectNode network, AcsNetworkInterface eni, @Nullable HostFacts host) {
        ArrayNode addresses = network.putArray("IPv4Addresses");
        eni.ipv4Addresses().forEach(address -> addresses.add(address.privateAddress()));
        if (host == null) {
            return;
        }
        network.put("AttachmentIndex", 0);
        if (eni.macAddress() != null) {
            network.put("MACAddress", eni.macAddress());
        }
        String gateway = eni.subnetGatewayIpv4Address();
        if (gateway != null && gateway.contains("/")) {
            network.put("IPv4SubnetCIDRBlock", subnet(gateway));
            network.put("SubnetGatewayIpv4Address", gateway);
        }
        if (host.vpc() != null) {
            network.putArray("DomainNameServers").add(host.vpc().resolver());
        }
        String name = eni.privateDnsName();
        if (name != null) {
            network.putArray("DomainNameSearchList").add(name.substring(name.indexOf('.') + 1));
            network.put("PrivateDNSName", name);
        }
    }

    /** The gateway is the subnet's first address plus one, as in {@code 10.0.1.1/24}. */
    private static String subnet(String gateway) {
        int dot = gateway.lastIndexOf('.') + 1;
        int slash = gateway.indexOf('/');
        return gateway.substring(0, dot)
                + (Integer.parseInt(gateway.substring(dot, slash)) - 1)
                + gateway.substring(slash);
    }
}
