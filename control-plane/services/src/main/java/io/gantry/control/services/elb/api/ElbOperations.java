package io.gantry.control.services.elb.api;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import org.jspecify.annotations.Nullable;

/** Registers the handlers of Elastic Load Balancing. */
public final class ElbOperations {
    private ElbOperations() {}

    public static Api api(NodeContext node, PublishedPorts ports, @Nullable String dnsDomain) {
        var operations =
                new Operations(
                        node,
                        Api.query(
                                ElbRequests.SERVICE,
                                "2015-12-01",
                                "http://elasticloadbalancing.amazonaws.com/doc/2015-12-01/"));
        LoadBalancers.serve(operations, dnsDomain);
        TargetGroups.serve(operations);
        new TargetRegistrations(ports).serve(operations);
        Listeners.serve(operations);
        ListenerCertificates.serve(operations);
        Rules.serve(operations);
        ElbAttributes.serve(operations);
        ElbTags.serve(operations);
        SslPolicies.serve(operations);
        return operations.api();
    }
}
