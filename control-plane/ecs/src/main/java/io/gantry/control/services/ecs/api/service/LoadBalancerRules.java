package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.rollout.Stages;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ForwardActions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AdvancedConfiguration;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskSet;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Validates the load balancers of services and task sets. */
final class LoadBalancerRules {
    private static final int MAX_LOAD_BALANCERS = 5;
    private static final Set<String> OF_TASK_SET = Set.of("targetGroupArn", "containerName", "containerPort");
    private static final Set<String> OF_SERVICE =
            Set.of("targetGroupArn", "containerName", "containerPort", "advancedConfiguration");

    private final ClusterState state;
    private final TaskDefinition definition;
    private final @Nullable NetworkConfiguration network;

    private LoadBalancerRules(ClusterState state, TaskDefinition definition, @Nullable NetworkConfiguration network) {
        this.state = state;
        this.definition = definition;
        this.network = network;
    }

    /** The stored form: null for none. */
    static @Nullable List<LoadBalancer> stored(List<LoadBalancer> given) {
        return given.isEmpty() ? null : given;
    }

    static void validate(ClusterState state, Service spec, TaskDefinition definition) {
        new LoadBalancerRules(state, definition, spec.networkConfiguration())
                .validate(spec.loadBalancers(), OF_SERVICE);
        if (Stages.isStaged(spec.deploymentConfiguration())
                && spec.loadBalancers().stream().anyMatch(each -> each.advancedConfiguration() == null)) {
            throw ApiErrors.invalid(
                    "advancedConfiguration field is required for all loadBalancers when using the %s deployment strategy."
                            .formatted(spec.deploymentConfiguration().strategyAsString()));
        }
    }

    static void validate(ClusterState state, TaskSet spec, TaskDefinition definition) {
        new LoadBalancerRules(state, definition, spec.networkConfiguration())
                .validate(spec.loadBalancers(), OF_TASK_SET);
    }

    private void validate(List<LoadBalancer> balancers, Set<String> supported) {
        if (balancers.size() > MAX_LOAD_BALANCERS) {
            throw ApiErrors.invalid("load balancers can have at most 5 items.");
        }
        for (LoadBalancer balancer : balancers) {
            Members.rejectAllBut(supported, balancer, "loadBalancers.", ApiErrors::invalid);
            require(balancer.targetGroupArn(), "targetGroupArn");
            require(balancer.containerName(), "containerName");
            require(balancer.containerPort(), "containerPort");
            validateContainer(balancer);
            validateGroup(balancer.targetGroupArn());
            if (balancer.advancedConfiguration() != null) {
                validateAdvanced(balancer.targetGroupArn(), balancer.advancedConfiguration());
            } else if (ElbState.balancersOf(state.state(), balancer.targetGroupArn())
                    .isEmpty()) {
                throw unassociated(balancer.targetGroupArn());
            }
        }
    }

    private static void require(@Nullable Object value, String member) {
        if (Members.isEmpty(value)) {
            throw ApiErrors.invalid("loadBalancers." + member + " can not be blank.");
        }
    }

    /** Terraform retries on this text. */
    private static RuntimeException unassociated(String group) {
        return ApiErrors.invalid(
                "The target group with targetGroupArn %s does not have an associated load balancer.".formatted(group));
    }

    private void validateContainer(LoadBalancer balancer) {
        String name = balancer.containerName();
        ContainerDefinition container = definition.containerDefinitions().stream()
                .filter(each -> name.equals(each.name()))
                .findFirst()
                .orElseThrow(() ->
                        ApiErrors.invalid("The container %s does not exist in the task definition.".formatted(name)));
        if (container.portMappings().stream()
                .noneMatch(each -> balancer.containerPort().equals(each.containerPort()))) {
            throw ApiErrors.invalid("The container %s did not have a container port %d defined."
                    .formatted(name, balancer.containerPort()));
        }
    }

    private void validateGroup(String arn) {
        var row = ElbState.GROUPS.find(state.state(), arn);
        if (row == null) {
            throw ApiErrors.invalid("The target group " + arn + " does not exist.");
        }
        TargetGroup group = row.model().group();
        NetworkMode mode = Objects.requireNonNullElse(definition.networkMode(), NetworkMode.BRIDGE);
        if (!(mode == NetworkMode.AWSVPC ? "ip" : "instance").equals(group.targetTypeAsString())) {
            throw ApiErrors.invalid(
                    "The provided target group %s has target type %s, which is incompatible with the %s network mode specified in the task definition."
                            .formatted(arn, group.targetTypeAsString(), mode));
        }
        if (network != null && network.awsvpcConfiguration() != null) {
            for (String id : network.awsvpcConfiguration().subnets()) {
                var subnet = Ec2State.SUBNETS.find(state.state(), id);
                if (subnet != null && !subnet.model().vpcId().equals(group.vpcId())) {
                    throw ApiErrors.invalid("The target group %s is not in the VPC of subnet %s.".formatted(arn, id));
                }
            }
        }
    }

    private void validateAdvanced(String primary, AdvancedConfiguration advanced) {
        String alternate = advanced.alternateTargetGroupArn();
        String production = advanced.productionListenerRule();
        require(alternate, "advancedConfiguration.alternateTargetGroupArn");
        require(production, "advancedConfiguration.productionListenerRule");
        if (primary.equals(alternate)) {
            throw ApiErrors.invalid("targetGroupArn and alternateTargetGroupArn must differ.");
        }
        if (production.equals(advanced.testListenerRule())) {
            throw ApiErrors.invalid("productionListenerRule and testListenerRule must differ.");
        }
        validateGroup(alternate);
        if (ElbState.balancersOf(state.state(), primary).isEmpty()
                && ElbState.balancersOf(state.state(), alternate).isEmpty()) {
            throw unassociated(primary);
        }
        validateRule(production, primary, alternate);
        if (!Members.isEmpty(advanced.testListenerRule())) {
            validateRule(advanced.testListenerRule(), primary, alternate);
        }
    }

    private void validateRule(String rule, String primary, String alternate) {
        Map<String, Integer> weights = ForwardActions.weights(state.state(), rule);
        if (weights == null) {
            throw ApiErrors.invalid("The listener rule " + rule + " does not exist.");
        }
        if (!weights.containsKey(primary) && !weights.containsKey(alternate)) {
            throw ApiErrors.invalid(
                    "The listener rule %s forwards to neither targetGroupArn nor alternateTargetGroupArn."
                            .formatted(rule));
        }
    }
}
