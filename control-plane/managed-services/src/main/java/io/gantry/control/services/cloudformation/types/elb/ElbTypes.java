package io.gantry.control.services.cloudformation.types.elb;

import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;

/** Lists the resource types of Elastic Load Balancing. */
public final class ElbTypes {
    private ElbTypes() {}

    public static List<ResourceHandler> all() {
        return List.of(
                LoadBalancerType.handler(),
                TargetGroupType.handler(),
                ListenerTypes.listener(),
                ListenerTypes.rule(),
                ListenerTypes.certificate());
    }
}
