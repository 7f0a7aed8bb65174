package io.gantry.control.services.iam;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.iam.api.IamOperations;
import io.gantry.control.services.iam.auth.UnknownPrincipals;
import java.util.List;
import java.util.stream.Stream;

/** Serves IAM. */
public record IamModule(NodeContext node) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        return List.of(IamOperations.declare(node));
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return UnknownPrincipals.of(root);
    }
}
