package io.gantry.worker.endpoints.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsNetworkInterface;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

final class InterfaceDocumentTest {
    private static final String ENI = """
            {"macAddress": "02:00:0a:00:01:85", "ipv4Addresses": [{"privateAddress": "10.0.1.133"}],
             "privateDnsName": "ip-10-0-1-133.ec2.internal", "subnetGatewayIpv4Address": "10.0.1.129/25"}
            """;

    private static ObjectNode document(boolean detailed) {
        ObjectNode network = AcsJson.mapper().createObjectNode();
        AcsNetworkInterface eni = AcsJson.mapper().readValue(ENI, AcsNetworkInterface.class);
        InterfaceDocument.write(network, eni, detailed ? HostFacts.NONE : null);
        return network;
    }

    @Test
    void version3ShowsTheAddressAndVersion4TheInterface() {
        assertThat(document(false).toString()).isEqualTo("{\"IPv4Addresses\":[\"10.0.1.133\"]}");
        assertThat(document(true).toString())
                .contains(
                        "\"IPv4SubnetCIDRBlock\":\"10.0.1.128/25\"",
                        "\"SubnetGatewayIpv4Address\":\"10.0.1.129/25\"",
                        "\"MACAddress\":\"02:00:0a:00:01:85\"",
                        "\"PrivateDNSName\":\"ip-10-0-1-133.ec2.internal\"");
    }
}
