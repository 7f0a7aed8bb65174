package io.gantry.control.services.ebs;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.ebs.controller.SnapshotStep;
import io.gantry.control.services.ebs.core.VolumeHosts;
import java.time.Duration;
import java.util.List;

/** Runs the controller of EBS. */
public record EbsModule(NodeContext node, VolumeHosts hosts) implements ServiceModule {
    private static final Duration PERIOD = Duration.ofSeconds(10);

    @Override
    public List<Controller> controllers() {
        return List.of(new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(), PERIOD, SnapshotStep::isActive, true, () -> new SnapshotStep(hosts))));
    }
}
