package io.gantry.worker.endpoints.document;

import io.gantry.common.acs.AcsNetworkInterface;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Writes the task metadata of an elastic network interface. */
final class InterfaceDocument {
    private InterfaceDocument() {}

    /**
     * Adds the interface's members to {@code network}.
     *
     * @param detailed whether to include those that version 4 adds
     */
    static void write(ObjectNode network, AcsNetworkInterface eni, boolean detailed) {
        ArrayNode addresses = network.putArray("IPv4Addresses");
        eni.ipv4Addresses().forEach(address -> addresses.add(address.privateAddress()));
        if (!detailed) {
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
        putIfNotEmpty(network, "DomainNameServers", eni.domainNameServers());
        putIfNotEmpty(network, "DomainNameSearchList", eni.domainName());
        if (eni.privateDnsName() != null) {
            network.put("PrivateDNSName", eni.privateDnsName());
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

    private static void putIfNotEmpty(ObjectNode node, String name, List<String> values) {
        if (!values.isEmpty()) {
            values.forEach(node.putArray(name)::add);
        }
    }
}
