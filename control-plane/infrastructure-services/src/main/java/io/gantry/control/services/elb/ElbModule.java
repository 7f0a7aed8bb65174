package io.gantry.control.services.elb;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.api.AccessLogExport;
import io.gantry.control.services.elb.api.ElbOperations;
import io.gantry.control.services.elb.api.PublishedPorts;
import io.gantry.control.services.elb.core.BalancerAddresses;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the API of Elastic Load Balancing. */
public record ElbModule(
        NodeContext node, PublishedPorts ports, @Nullable String dnsDomain) implements ServiceModule {
    private static final Headroom.Kind ADDRESSES = new Headroom.Kind(
            "balancer_range",
            Headroom.Unit.ADDRESSES,
            "the workers' balancer-range",
            "delete a load balancer or widen the range");

    @Override
    public List<ServiceApi> services() {
        return List.of(ElbOperations.declare(node, ports, dnsDomain));
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        long capacity = BalancerAddresses.capacity(root);
        return Stream.of(Headroom.ofLimit(ADDRESSES, "", BalancerAddresses.countUsed(root), capacity));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(AccessLogExport.loop(node));
    }
}
