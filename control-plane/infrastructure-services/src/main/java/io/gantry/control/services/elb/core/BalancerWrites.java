package io.gantry.control.services.elb.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/** Stores and deletes balancers, together with their addresses and references. */
final class BalancerWrites {
    private BalancerWrites() {}

    static Reply put(Tx tx, Resource<BalancerRow> row) {
        LoadBalancer balancer = row.model().balancer();
        boolean shared = row.version() == 0
                && SharedBalancers.isEligible(row)
                && !SharedBalancers.pool(tx).addresses().isEmpty();
        if (shared && BalancerAddresses.ranges(tx).isEmpty()) {
            BalancerAddresses.place(tx, row.id(), "");
            if (balancer.dnsName() == null) {
                balancer = balancer.toBuilder()
                        .dnsName(BalancerNames.of(balancer.loadBalancerName(), row.id(), BalancerNames.DEFAULT_DOMAIN))
                        .build();
            }
        } else if (row.version() == 0) {
            Rejected exceeded = BalancerAddresses.validateShare(tx, row.id());
            if (exceeded != null) {
                return exceeded;
            }
            String address = BalancerAddresses.allocate(tx, row.id());
            if (address == null) {
                return BalancerAddresses.EXHAUSTED;
            }
            if (balancer.dnsName() == null) {
                balancer = balancer.toBuilder().dnsName(address).build();
            }
        }
        var references = new ArrayList<String>();
        balancer.availabilityZones().forEach(zone -> references.add(Ec2State.SUBNETS.reference(zone.subnetId())));
        balancer.securityGroups().forEach(group -> references.add(Ec2State.GROUPS.reference(group)));
        var put = new ResourceCommands.PutResource(
                row.withModel(new BalancerRow(balancer, row.model().attributes()))
                        .withReferences(references));
        // A change of EC2 stores the default VPC if the balancer is the first to use it.
        Reply reply =
                tx.apply(new Ec2Change(Ec2Change.revisionOf(tx), List.of(new Command.Atomic.Step(put)), List.of()));
        if (shared) {
            // At once, so that its first listener is validated.
            SharedBalancers.put(tx, new SharedBalancers.Put(row.id(), List.of(), List.of(), List.of()));
        }
        return reply instanceof Reply.Rejection
                ? reply
                : new ResourceCommands.Stored(Check.present(ElbState.BALANCERS.find(tx, row.id()), row.id()));
    }

    static Reply delete(Tx tx, String arn) {
        Resource<BalancerRow> row = ElbState.BALANCERS.find(tx, arn);
        if (row == null) {
            return Reply.DONE;
        }
        if ("true".equals(row.model().attributes().get(Attributes.DELETION_PROTECTION))) {
            return new Rejected(
                    "OperationNotPermitted",
                    "Load balancer '%s' cannot be deleted because deletion protection is enabled".formatted(arn));
        }
        for (Resource<?> listener : ElbState.listeners(tx, arn).toList()) {
            if (ListenerWrites.deleteListener(tx, listener.id()) instanceof Rejected rejected) {
                return rejected;
            }
        }
        BalancerAddresses.release(tx, arn);
        return ElbState.BALANCERS.delete(tx, arn);
    }
}
