package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.stream.Stream;

/** One state of the caller's account and region, with its default VPC. */
record Scope(RequestContext context, View view) {
    static Scope current(RequestContext context) {
        return new Scope(context, DefaultVpc.include(context.state()));
    }

    /** Throws the type's error if there is no such resource. */
    <M> Resource<M> get(ResourceType<M> type, String id) {
        Resource<M> found = type.find(view, id);
        if (found == null) {
            throw AwsErrors.of(type.notFound(id));
        }
        return found;
    }

    <M> Stream<Resource<M>> all(ResourceType<M> type) {
        return type.list(view, "").filter(Managed::isVisible);
    }

    <M> Stream<Resource<M>> inVpc(ResourceType<M> type, String vpcId) {
        return Ec2State.inVpc(view, type, vpcId);
    }

    String defaultVpcId() {
        String id = DefaultVpc.id(view);
        Ec2Errors.require(Ec2State.VPCS.find(view, id) != null, "VPCIdNotSpecified", "No default VPC for this user");
        return id;
    }

    String account() {
        return context.region().account();
    }

    String region() {
        return context.region().region();
    }
}
