package io.gantry.control.services.elb.api;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import org.jspecify.annotations.Nullable;

/** Declares the operations of Elastic Load Balancing. */
public final class ElbOperations {
    private ElbOperations() {}

    public static ServiceApi declare(NodeContext node, PublishedPorts ports, @Nullable String dnsDomain) {
        var service = ServiceApi.regional(
                node,
                Api.query(
                        ElbRequests.SERVICE,
                        "2015-12-01",
                        "http://elasticloadbalancing.amazonaws.com/doc/2015-12-01/"));
        LoadBalancers.declare(service, dnsDomain);
        TargetGroups.declare(service);
        new TargetRegistrations(ports).declare(service);
        Listeners.declare(service);
        ListenerCertificates.declare(service);
        Rules.declare(service);
        ElbAttributes.declare(service);
        ElbResources.declareTags(service);
        SslPolicies.declare(service);
        return service.rejectsWith(ElbRequests::unsupported);
    }
}
