package io.gantry.control.services.ec2;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.api.Ec2Operations;
import io.gantry.control.services.ec2.api.Ec2Permissions;
import io.gantry.control.services.ec2.api.InstanceSource;
import java.util.List;
import java.util.stream.Stream;

/** Serves EC2. */
public record Ec2Module(NodeContext node, InstanceSource instances) implements ServiceModule {
    @Override
    public Permissions permissions() {
        return Ec2Permissions.declare();
    }

    @Override
    public List<Api> apis() {
        var operations =
                new Operations(
                        node,
                        Api.ec2("ec2", "2016-11-15", "http://ec2.amazonaws.com/doc/2016-11-15/"));
        Ec2Operations.serve(operations, instances);
        return List.of(operations.api());
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return root.everywhere().flatMap(AddressHeadroom::ofSubnets);
    }
}
