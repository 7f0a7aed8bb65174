package io.gantry.control.services.ec2.api;

import io.gantry.control.kernel.state.View;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.Instance;

/** Supplies the hosts that EC2 shows as instances. */
public interface InstanceSource {
    /** Those of an account and region. Each has an id, a state and a placement, whose zone may be null. */
    Stream<Instance> instances(View view);

    /** Whether the owner of a network interface is a managed task, whose id is hidden. */
    default boolean isManagedTask(View view, String owner) {
        return false;
    }
}
