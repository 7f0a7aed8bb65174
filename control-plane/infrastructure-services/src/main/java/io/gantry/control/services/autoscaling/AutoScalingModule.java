package io.gantry.control.services.autoscaling;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.api.GroupPolicies;
import io.gantry.control.services.autoscaling.api.GroupReads;
import io.gantry.control.services.autoscaling.api.GroupTags;
import io.gantry.control.services.autoscaling.api.GroupWrites;
import io.gantry.control.services.autoscaling.api.Groups;
import io.gantry.control.services.autoscaling.api.LaunchConfigurations;
import io.gantry.control.services.autoscaling.api.LifecycleHooks;
import io.gantry.control.services.autoscaling.api.MachineWrites;
import io.gantry.control.services.autoscaling.api.TargetGroupAttachments;
import io.gantry.control.services.autoscaling.controller.GroupController;
import io.gantry.control.services.autoscaling.controller.InstanceController;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.autoscaling.controller.PolicyController;
import io.gantry.control.services.autoscaling.controller.TargetController;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.MachineStatus;
import io.gantry.control.services.elb.api.PublishedPorts;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Serves EC2 Auto Scaling. */
public record AutoScalingModule(
        NodeContext node, MachineProvider provider, MachineStatus.Source statuses, PublishedPorts ports)
        implements ServiceModule {
    private static final Headroom.Kind MACHINES = new Headroom.Kind(
            "machines",
            Headroom.Unit.COUNT,
            "the limit of machines",
            "raise max-machines, or check that the provider terminates machines");

    @Override
    public List<ServiceApi> services() {
        var protocol = Api.query("autoscaling", "2011-01-01", "http://autoscaling.amazonaws.com/doc/2011-01-01/");
        var service = ServiceApi.regional(node, protocol).rejectsWith(Groups.INVALID);
        GroupWrites.declare(service);
        GroupReads.declare(service);
        GroupTags.declare(service);
        MachineWrites.declare(service);
        LaunchConfigurations.declare(service);
        LifecycleHooks.declare(service);
        GroupPolicies.declare(service);
        TargetGroupAttachments.declare(service);
        return List.of(service);
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        long used = AutoScalingState.countMachines(root);
        return used == 0 ? Stream.empty() : Stream.of(Headroom.ofLimit(MACHINES, "", used, provider.maxMachines()));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(
                InstanceController.loop(node),
                PolicyController.loop(node),
                TargetController.loop(node, ports),
                groupLoop());
    }

    private RegionLoop groupLoop() {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        AutoScalingState::hasGroups,
                        false,
                        () -> new GroupController(provider, statuses)));
    }
}
