package io.gantry.control.services.ec2.core;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.ec2.model.Route;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.RouteTableAssociation;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.VpcPeeringConnection;

/** Decides where a subnet's traffic to the outside goes. */
public final class Routing {
    /** The working target of a subnet's default route. */
    enum Exit {
        NONE,
        INTERNET_GATEWAY,
        NAT_GATEWAY
    }

    private Routing() {}

    /** Whether the target of a route still exists in the VPC. */
    public static boolean isActive(View view, String vpcId, Route route) {
        if (route.vpcPeeringConnectionId() != null) {
            return peers(view, vpcId).containsKey(route.vpcPeeringConnectionId());
        }
        if (route.egressOnlyInternetGatewayId() != null) {
            return Ec2State.EGRESS_GATEWAYS.find(view, route.egressOnlyInternetGatewayId()) != null;
        }
        return route.natGatewayId() != null
                ? Ec2State.NAT_GATEWAYS.find(view, route.natGatewayId()) != null
                : Ec2State.inVpc(view, Ec2State.INTERNET_GATEWAYS, vpcId)
                        .anyMatch(gateway -> gateway.id().equals(route.gatewayId()));
    }

    private static RouteTable tableOf(View view, String vpcId, String subnetId) {
        List<RouteTable> tables = Ec2State.inVpc(view, Ec2State.ROUTE_TABLES, vpcId)
                .map(Resource::model)
                .toList();
        return tables.stream()
                .filter(each -> each.associations().stream().anyMatch(link -> subnetId.equals(link.subnetId())))
                .findFirst()
                .or(() -> tables.stream()
                        .filter(each -> each.associations().stream().anyMatch(RouteTableAssociation::main))
                        .findFirst())
                .orElseThrow();
    }

    static Exit exitOf(View view, String vpcId, String subnetId) {
        return tableOf(view, vpcId, subnetId).routes().stream()
                .filter(route -> IpRange.ANYWHERE.equals(route.destinationCidrBlock()) && isActive(view, vpcId, route))
                .map(route -> route.natGatewayId() == null ? Exit.INTERNET_GATEWAY : Exit.NAT_GATEWAY)
                .findFirst()
                .orElse(Exit.NONE);
    }

    public static String otherSide(VpcPeeringConnection connection, String vpcId) {
        String requester = connection.requesterVpcInfo().vpcId();
        return requester.equals(vpcId) ? connection.accepterVpcInfo().vpcId() : requester;
    }

    /** The ids of a VPC's peers, by those of its accepted connections. */
    public static Map<String, String> peers(View view, String vpcId) {
        var peers = new TreeMap<String, String>();
        Ec2State.inVpc(view, Ec2State.PEERINGS, vpcId)
                .filter(row -> row.model().status().codeAsString().equals("active"))
                .forEach(row -> peers.put(row.id(), otherSide(row.model(), vpcId)));
        return peers;
    }

    /** Leaves out a peer that has never had a task, as it has no VXLAN identifier yet. */
    static List<VpcNetwork.Peering> peerings(View view, String vpcId) {
        var peerings = new ArrayList<VpcNetwork.Peering>();
        peers(view, vpcId).forEach((connection, peer) -> {
            if (view.get(Vnis.TABLE, peer) != null) {
                peerings.add(new VpcNetwork.Peering(peer, routesTo(view, vpcId, connection)));
            }
        });
        return peerings;
    }

    private static List<VpcNetwork.PeerRoute> routesTo(View view, String vpcId, String connection) {
        var routes = new ArrayList<VpcNetwork.PeerRoute>();
        for (Resource<Subnet> subnet :
                Ec2State.inVpc(view, Ec2State.SUBNETS, vpcId).toList()) {
            for (Route route : tableOf(view, vpcId, subnet.id()).routes()) {
                if (connection.equals(route.vpcPeeringConnectionId()) && route.destinationCidrBlock() != null) {
                    routes.add(new VpcNetwork.PeerRoute(subnet.model().cidrBlock(), route.destinationCidrBlock()));
                }
            }
        }
        return routes;
    }
}
