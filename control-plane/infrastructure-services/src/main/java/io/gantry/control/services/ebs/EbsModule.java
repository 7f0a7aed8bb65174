package io.gantry.control.services.ebs;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.controller.SnapshotStep;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ebs.core.VolumeHosts;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs the controller of EBS. */
public record EbsModule(NodeContext node, VolumeHosts hosts) implements ServiceModule {
    private static final Duration PERIOD = Duration.ofSeconds(10);

    @Override
    public Stream<String> unencrypted(EncryptionWaiver kind, State root, State region) {
        if (kind != EncryptionWaiver.VOLUMES) {
            return Stream.empty();
        }
        AccountRegion owner = Check.present(region.realm(), "realm").home();
        return EbsState.VOLUMES
                .list(region, "")
                .filter(row -> Managed.isVisible(row) && VolumeEncryption.isMissing(row.model()))
                .map(row -> new Arn("ec2", owner.region(), owner.account(), "volume/" + row.id()).toString());
    }

    @Override
    public List<Controller> controllers() {
        return List.of(new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(), PERIOD, SnapshotStep::isActive, true, () -> new SnapshotStep(hosts))));
    }
}
