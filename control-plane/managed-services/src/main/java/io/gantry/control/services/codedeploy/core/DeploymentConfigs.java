package io.gantry.control.services.codedeploy.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.DeploymentConfigInfo;
import software.amazon.awssdk.services.codedeploy.model.TrafficRoutingConfig;
import software.amazon.awssdk.services.codedeploy.model.TrafficRoutingType;

/** The predefined deployment configurations, and the steps in which a configuration shifts traffic. */
public final class DeploymentConfigs {
    public static final String PREFIX = "CodeDeployDefault.";
    public static final String DEFAULT = PREFIX + "ECSAllAtOnce";
    static final int ALL = 100;
    static final TrafficRoutingConfig ALL_AT_ONCE =
            TrafficRoutingConfig.builder().type(TrafficRoutingType.ALL_AT_ONCE).build();

    public static final List<DeploymentConfigInfo> PREDEFINED = List.of(
            predefined(1, "ECSAllAtOnce", ALL_AT_ONCE),
            predefined(2, "ECSLinear10PercentEvery1Minutes", linear(1)),
            predefined(3, "ECSLinear10PercentEvery3Minutes", linear(3)),
            predefined(4, "ECSCanary10Percent5Minutes", canary(5)),
            predefined(5, "ECSCanary10Percent15Minutes", canary(15)));

    private DeploymentConfigs() {}

    private static DeploymentConfigInfo predefined(int id, String name, TrafficRoutingConfig routing) {
        return DeploymentConfigInfo.builder()
                .deploymentConfigId(new UUID(0, id).toString())
                .deploymentConfigName(PREFIX + name)
                .computePlatform(ComputePlatform.ECS)
                .trafficRoutingConfig(routing)
                .build();
    }

    private static TrafficRoutingConfig linear(int minutes) {
        return TrafficRoutingConfig.builder()
                .type(TrafficRoutingType.TIME_BASED_LINEAR)
                .timeBasedLinear(l -> l.linearPercentage(10).linearInterval(minutes))
                .build();
    }

    private static TrafficRoutingConfig canary(int minutes) {
        return TrafficRoutingConfig.builder()
                .type(TrafficRoutingType.TIME_BASED_CANARY)
                .timeBasedCanary(c -> c.canaryPercentage(10).canaryInterval(minutes))
                .build();
    }

    /** A predefined or custom configuration, or null. */
    public static @Nullable DeploymentConfigInfo find(View view, String name) {
        Resource<DeploymentConfigInfo> custom = DeployState.CONFIGS.find(view, name);
        return custom != null
                ? custom.model()
                : PREDEFINED.stream()
                        .filter(each -> each.deploymentConfigName().equals(name))
                        .findFirst()
                        .orElse(null);
    }

    /** The share of the traffic that follows {@code percent}. */
    static int nextPercent(TrafficRoutingConfig routing, int percent) {
        return switch (routing.type()) {
            case TIME_BASED_LINEAR ->
                Math.min(ALL, percent + routing.timeBasedLinear().linearPercentage());
            case TIME_BASED_CANARY -> percent == 0 ? routing.timeBasedCanary().canaryPercentage() : ALL;
            default -> ALL;
        };
    }

    /** The time between two steps. */
    static Duration interval(TrafficRoutingConfig routing) {
        return Duration.ofMinutes(
                switch (routing.type()) {
                    case TIME_BASED_LINEAR -> routing.timeBasedLinear().linearInterval();
                    case TIME_BASED_CANARY -> routing.timeBasedCanary().canaryInterval();
                    default -> 0;
                });
    }
}
