package io.gantry.control.services.ecs.core.state;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.elb.core.ElbState.GroupRow;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import org.jspecify.annotations.Nullable;

/**
 * Finds the load balancer of an Express service, and what belongs to it. All ids derive from the service's name, so
 * nothing else records them.
 */
public record ExpressIngress(View view, ServiceKey service) {
    private String id() {
        String derived = Ec2Ids.derive(
                "express",
                Check.present(view.realm(), "realm").home() + "/" + service.cluster() + '/' + service.name());
        return derived.substring(derived.length() - 16);
    }

    public String name() {
        return "ecs-express-" + id().substring(6);
    }

    /** Tasks in network mode awsvpc need another type of target group than others. */
    public String groupName(boolean awsvpc) {
        return name() + (awsvpc ? "-ip" : "-instance");
    }

    public String balancerArn() {
        return arn("loadbalancer/app/" + name());
    }

    public String listenerArn() {
        return arn("listener/app/" + name() + '/' + id());
    }

    public String groupArn(boolean awsvpc) {
        return arn("targetgroup/" + groupName(awsvpc));
    }

    private String arn(String prefix) {
        InstallationIdentity identity = Check.present(view.realm(), "realm");
        return "arn:aws:elasticloadbalancing:%s:%s:%s/%s"
                .formatted(identity.region(), identity.account(), prefix, id());
    }

    /** The security group of the balancer. */
    public String balancerSecurityGroup() {
        return Ec2Ids.derive("sg", id() + "/balancer");
    }

    /** The security group by which tasks admit the balancer. */
    public String taskSecurityGroup() {
        return Ec2Ids.derive("sg", id() + "/tasks");
    }

    public @Nullable Resource<BalancerRow> balancer() {
        return ElbState.BALANCERS.find(view, balancerArn());
    }

    public @Nullable Resource<ListenerRow> listener() {
        return ElbState.LISTENERS.find(view, listenerArn());
    }

    public @Nullable Resource<GroupRow> group(boolean awsvpc) {
        return ElbState.GROUPS.find(view, groupArn(awsvpc));
    }
}
