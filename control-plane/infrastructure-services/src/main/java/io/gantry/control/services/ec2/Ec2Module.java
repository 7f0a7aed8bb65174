package io.gantry.control.services.ec2;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.WorkerAttributes;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.api.Ec2Operations;
import io.gantry.control.services.ec2.api.EndpointPolicies;
import io.gantry.control.services.ec2.api.InstanceSource;
import java.util.List;
import java.util.stream.Stream;

/** Serves EC2. */
public record Ec2Module(NodeContext node, InstanceSource instances, WorkerAttributes workers) implements ServiceModule {

    @Override
    public List<ServiceApi> services() {
        var protocol = Api.ec2("ec2", "2016-11-15", "http://ec2.amazonaws.com/doc/2016-11-15/");
        var service = ServiceApi.regional(node, protocol);
        Ec2Operations.declare(service, instances, workers);
        return List.of(service);
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return Stream.concat(root.everywhere().flatMap(AddressHeadroom::ofSubnets), EndpointPolicies.rejected(root));
    }
}
