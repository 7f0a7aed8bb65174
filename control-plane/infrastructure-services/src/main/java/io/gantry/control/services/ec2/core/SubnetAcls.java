package io.gantry.control.services.ec2.core;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.NetworkAcl;
import software.amazon.awssdk.services.ec2.model.RuleAction;

/** Finds the subnets whose network ACLs deny traffic. An entry allows all traffic of its direction. Pure. */
final class SubnetAcls {

    private SubnetAcls() {}

    static List<VpcNetwork.SubnetAcl> of(View view, String vpcId) {
        List<NetworkAcl> acls = Ec2State.inVpc(view, Ec2State.NETWORK_ACLS, vpcId)
                .map(Resource::model)
                .toList();
        return Ec2State.inVpc(view, Ec2State.SUBNETS, vpcId)
                .flatMap(subnet -> acls.stream()
                        .filter(acl -> acl.associations().stream()
                                .anyMatch(link -> link.subnetId().equals(subnet.id())))
                        .findFirst()
                        .or(() -> acls.stream().filter(NetworkAcl::isDefault).findFirst())
                        .map(acl -> new VpcNetwork.SubnetAcl(
                                subnet.model().cidrBlock(), allows(acl, false), allows(acl, true)))
                        .stream())
                .filter(acl -> !acl.allowsInbound() || !acl.allowsOutbound())
                .toList();
    }

    private static boolean allows(NetworkAcl acl, boolean egress) {
        return acl.entries().stream()
                .anyMatch(entry -> entry.egress() == egress
                        && entry.ruleAction() == RuleAction.ALLOW
                        && entry.cidrBlock() != null);
    }
}
