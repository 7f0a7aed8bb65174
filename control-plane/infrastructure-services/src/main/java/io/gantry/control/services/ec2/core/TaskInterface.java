package io.gantry.control.services.ec2.core;

import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The network interface of a task. A NAT gateway holds its private address with one too.
 *
 * @param owner the id of the task, NAT gateway or node of a load balancer
 * @param tunnel the VXLAN endpoint of the task's worker; empty if it has none
 */
public record TaskInterface(
        String id,
        String owner,
        String vpcId,
        String subnetId,
        String subnetCidr,
        String privateIp,
        @Nullable String publicIp,
        String privateDnsName,
        List<String> groups,
        String tunnel) {
    public TaskInterface {
        groups = List.copyOf(groups);
    }

    /** The id of the interface of a task or NAT gateway. */
    public static String idOf(String owner) {
        return Ec2Ids.derive("eni", owner);
    }

    public static String dnsName(String privateIp, String region) {
        String domain = region.equals("us-east-1") ? "ec2" : region + ".compute";
        return "ip-" + privateIp.replace('.', '-') + '.' + domain + ".internal";
    }

    /** A locally administered address, derived from the id. */
    public String mac() {
        HexFormat hex = HexFormat.of();
        return "02:" + hex.withDelimiter(":").formatHex(hex.parseHex(id, id.length() - 10, id.length()));
    }

    public boolean ofLoadBalancer() {
        return owner.startsWith("elb-");
    }

    public boolean ofMountTarget() {
        return owner.startsWith("fsmt-");
    }

    public boolean ofNatGateway() {
        return owner.startsWith("nat-");
    }
}
