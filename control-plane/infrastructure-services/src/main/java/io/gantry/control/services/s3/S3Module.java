package io.gantry.control.services.s3;

import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.s3.api.BucketAccess;
import io.gantry.control.services.s3.api.S3Endpoint;
import io.gantry.control.services.s3.api.S3Operations;
import io.gantry.control.services.s3.controller.LifecycleStep;
import io.gantry.control.services.s3.core.S3State;
import java.util.List;
import java.util.stream.Stream;

/** Serves S3. */
public final class S3Module implements ServiceModule {
    private final NodeContext node;
    private final BucketAccess access;
    private final List<String> hostNames;

    /**
     * Creates the service.
     *
     * @param hostNames the names under which clients reach the node
     */
    public S3Module(NodeContext node, Authorizer authorizer, List<String> hostNames) {
        this.node = node;
        this.access = new BucketAccess(authorizer);
        this.hostNames = hostNames;
    }

    @Override
    public List<ServiceApi> services() {
        return List.of(new S3Operations(node, access).service());
    }

    @Override
    public List<Controller> controllers() {
        return List.of(LifecycleStep.loop(node));
    }

    @Override
    public List<TransferEndpoint> transferEndpoints(TransferEndpoint.Context context) {
        return List.of(new S3Endpoint(node, context, hostNames));
    }

    @Override
    public Stream<Content> contents(State region) {
        return S3State.contents(region);
    }
}
