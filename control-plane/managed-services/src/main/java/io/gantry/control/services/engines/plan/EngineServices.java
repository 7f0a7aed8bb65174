package io.gantry.control.services.engines.plan;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;

/** Describes the service of a server's member, and where it may run. */
final class EngineServices {
    private static final String PIN = "ec2InstanceId == ";

    private EngineServices() {}

    /** The task starts without the user's security groups, so that a change of them needs no new task. */
    static CreateServiceRequest of(ServerView view, ServerCopy member) {
        return CreateServiceRequest.builder()
                .placementConstraints(PlacementConstraint.builder()
                        .type("memberOf")
                        .expression(String.join(" and ", constraints(view, member)))
                        .build())
                .networkConfiguration(network -> network.awsvpcConfiguration(
                        vpc -> vpc.subnets(view.spec().network().subnets())
                                .securityGroups(view.ownGroup())
                                .assignPublicIp("DISABLED")))
                .volumeConfigurations(ServiceVolumeConfiguration.builder()
                        .name(EngineTasks.VOLUME)
                        .managedEBSVolume(volume -> volume.roleArn("AWSServiceRoleForRDS")
                                .encrypted(view.spec().storage().encrypted()))
                        .build())
                .build();
    }

    /** Whether a member's service admits only its present worker. */
    static boolean isPinned(ServerCopy member) {
        Service service = member.service();
        return service != null
                && service.spec().placementConstraints().stream()
                        .anyMatch(each -> each.expression().contains(PIN));
    }

    private static List<String> constraints(ServerView view, ServerCopy member) {
        var all = new ArrayList<>(List.of("attribute:%s == enforced".formatted(VpcNetwork.MODE_ATTRIBUTE)));
        String architecture = Objects.requireNonNullElse(
                member.architecture(), Objects.toString(view.primary().architecture(), ""));
        if (!architecture.isEmpty()) {
            all.add("attribute:%s == %s".formatted(ServerCopy.ARCHITECTURE, architecture));
        }
        Worker host = view.primary().worker();
        Task task = member.task();
        Roles roles = view.server().roles();
        ServerSpec.Nodes nodes = view.spec().nodes();
        if (host != null && member.number() == roles.standby() && (nodes == null || nodes.separate())) {
            all.add("ec2InstanceId != " + host.instanceId());
        } else if (host != null
                && member.number() == roles.primary()
                && (ServerDrains.awaitsStandby(view)
                        || (ServerDrains.wouldMoveWal(view) && !ServerDrains.movesWal(view)))
                && task != null
                && task.wanted()) {
            // With no other place, a drain leaves the primary running until it has handed over or archived its WAL.
            all.add(PIN + host.instanceId());
        }
        return all;
    }
}
