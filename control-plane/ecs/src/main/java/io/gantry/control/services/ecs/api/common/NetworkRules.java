package io.gantry.control.services.ecs.api.common;

import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.schedule.SubnetSelector;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/**
 * Validates the network configuration of tasks, services and task sets, and fills in defaults.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_AwsVpcConfiguration.html">AwsVpcConfiguration</a>
 */
public final class NetworkRules {
    private static final int MAX_SUBNETS = 16;
    private static final int MAX_SECURITY_GROUPS = 5;

    private NetworkRules() {}

    /** The configuration to store; null unless the definition uses awsvpc. */
    public static @Nullable NetworkConfiguration check(
            ClusterState state,
            @Nullable NetworkConfiguration given,
            TaskDefinition definition,
            CapacityChoice capacity) {
        if (definition.networkMode() != NetworkMode.AWSVPC) {
            if (!Members.isEmpty(given)) {
                throw ApiErrors.invalid(
                        "Network Configuration is not valid for the given networkMode of this task definition.");
            }
            return null;
        }
        AwsVpcConfiguration vpc = given == null ? null : given.awsvpcConfiguration();
        if (vpc == null) {
            throw ApiErrors.invalid("Network Configuration must be provided when networkMode 'awsvpc' is specified.");
        }
        AwsVpcConfiguration normal = normalize(vpc);
        checkPublicIp(normal, capacity);
        checkExistence(state, normal);
        return NetworkConfiguration.builder().awsvpcConfiguration(normal).build();
    }

    /**
     * The configuration of a service after an update. It stays as it is, and starts no deployment, if the request
     * leaves it out or only reorders it.
     */
    public static @Nullable NetworkConfiguration update(
            ClusterState state,
            @Nullable NetworkConfiguration before,
            @Nullable NetworkConfiguration given,
            TaskDefinition definition,
            CapacityChoice capacity) {
        if (before == null || definition.networkMode() != NetworkMode.AWSVPC) {
            return check(state, given, definition, capacity);
        }
        AwsVpcConfiguration wanted = given == null ? null : given.awsvpcConfiguration();
        if (wanted != null && !isEquivalent(before.awsvpcConfiguration(), normalize(wanted))) {
            return check(state, given, definition, capacity);
        }
        checkPublicIp(before.awsvpcConfiguration(), capacity);
        return before;
    }

    private static void checkExistence(ClusterState state, AwsVpcConfiguration network) {
        Reply.Rejected rejected = TaskInterfaces.validate(state.state(), SubnetSelector.request(network));
        for (String id : network.securityGroups()) {
            // An AppSpec of CodeDeploy gets here without a request of ECS.
            var group = Ec2State.GROUPS.find(state.state(), id);
            if (group != null && !Managed.isVisible(group)) {
                rejected = Ec2State.GROUPS.notFound(id);
            }
        }
        for (String id : network.subnets()) {
            var subnet = Ec2State.SUBNETS.find(state.state(), id);
            if (subnet != null && !Managed.isVisible(subnet)) {
                rejected = Ec2State.SUBNETS.notFound(id);
            }
        }
        if (rejected == null) {
            return;
        }
        String cause = "%s (ErrorCode: %s)".formatted(rejected.message(), rejected.code());
        throw ApiErrors.invalid(
                switch (rejected.code()) {
                    case "InvalidSubnetID.NotFound" ->
                        "Error retrieving subnet information for " + network.subnets() + ": " + cause;
                    case "InvalidGroup.NotFound" ->
                        "Error retrieving security group information for " + network.securityGroups() + ": " + cause;
                    default -> rejected.message();
                });
    }

    private static boolean isEquivalent(AwsVpcConfiguration one, AwsVpcConfiguration other) {
        return Set.copyOf(one.subnets()).equals(Set.copyOf(other.subnets()))
                && Set.copyOf(one.securityGroups()).equals(Set.copyOf(other.securityGroups()))
                && one.assignPublicIp() == other.assignPublicIp();
    }

    private static AwsVpcConfiguration normalize(AwsVpcConfiguration given) {
        if (given.subnets().isEmpty()) {
            throw ApiErrors.invalid("subnets can not be empty.");
        }
        if (given.assignPublicIp() == AssignPublicIp.UNKNOWN_TO_SDK_VERSION) {
            throw ApiErrors.invalid("assignPublicIp must be ENABLED or DISABLED.");
        }
        return AwsVpcConfiguration.builder()
                .subnets(ids("subnets", given.subnets(), MAX_SUBNETS))
                .securityGroups(ids("securityGroups", given.securityGroups(), MAX_SECURITY_GROUPS))
                .assignPublicIp(Objects.requireNonNullElse(given.assignPublicIp(), AssignPublicIp.DISABLED))
                .build();
    }

    private static List<String> ids(String member, List<String> ids, int max) {
        if (ids.size() > max) {
            throw ApiErrors.invalid(member + " can have at most " + max + " items.");
        }
        if (ids.stream().anyMatch(id -> id == null || id.isBlank())) {
            throw ApiErrors.invalid(member + " can not contain a blank id.");
        }
        return ids.stream().distinct().toList();
    }

    private static void checkPublicIp(AwsVpcConfiguration network, CapacityChoice capacity) {
        if (network.assignPublicIp() == AssignPublicIp.ENABLED && !capacity.isFargate()) {
            throw ApiErrors.invalid("Assign public IP is not supported for this launch type.");
        }
    }
}
