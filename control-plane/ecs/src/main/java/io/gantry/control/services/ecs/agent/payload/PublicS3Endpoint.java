package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.model.IpRange;
import io.gantry.control.services.ec2.core.VpcNetworks;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Task;
import java.net.InetSocketAddress;

/** A URL of the installation that works both in browsers and for the S3 clients of tasks, and its resolved address. */
public record PublicS3Endpoint(String url, InetSocketAddress address) {
    /** The other tasks keep the relay, which needs no route. */
    boolean isReachableBy(ClusterState state, Task task) {
        InterfaceAttachment attachment = task.attachment();
        IpRange target = IpRange.of(address.getAddress());
        return attachment == null || VpcNetworks.canConnect(state.state(), attachment.id(), target, address.getPort());
    }
}
