package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AvailabilityZoneRebalancing;
import software.amazon.awssdk.services.ecs.model.LaunchType;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;

/**
 * Validates Availability Zone rebalancing. A new service has it enabled by default if it supports it; an update keeps
 * the setting.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/service-rebalancing.html">Balancing an
 *     Amazon ECS service across Availability Zones</a>
 */
final class RebalancingRules {
    private static final String ZONE = "ecs.availability-zone";
    private static final int FULL = 100;

    private RebalancingRules() {}

    /** Applies the requested or default setting to a new service. */
    static Service begin(Service spec, @Nullable AvailabilityZoneRebalancing asked) {
        AvailabilityZoneRebalancing wanted = asked != null
                ? asked
                : violation(spec) == null ? AvailabilityZoneRebalancing.ENABLED : AvailabilityZoneRebalancing.DISABLED;
        return checked(spec, wanted);
    }

    /** Applies the requested setting to an updated service, or keeps its own; a missing one is DISABLED. */
    static Service change(Service spec, @Nullable AvailabilityZoneRebalancing asked) {
        AvailabilityZoneRebalancing before = spec.availabilityZoneRebalancing();
        AvailabilityZoneRebalancing known = before == null ? AvailabilityZoneRebalancing.DISABLED : before;
        return checked(spec, asked == null ? known : asked);
    }

    private static Service checked(Service spec, AvailabilityZoneRebalancing wanted) {
        String violation = wanted == AvailabilityZoneRebalancing.ENABLED ? violation(spec) : null;
        if (violation != null) {
            throw ApiErrors.invalid("Availability Zone Rebalancing does not support " + violation);
        }
        return spec.toBuilder().availabilityZoneRebalancing(wanted).build();
    }

    /** The feature of a service that rules out rebalancing; null for none. */
    private static @Nullable String violation(Service spec) {
        if (spec.schedulingStrategy() == SchedulingStrategy.DAEMON) {
            return "the DAEMON scheduling strategy";
        }
        if (spec.launchType() == LaunchType.EXTERNAL) {
            return "the EXTERNAL launch type";
        }
        if (!spreadsOverZones(spec.placementStrategy())) {
            return "a placement strategy that does not begin with a spread over " + "attribute:" + ZONE;
        }
        boolean bound = spec.placementConstraints().stream()
                .anyMatch(each -> each.expression() != null && each.expression().contains(ZONE));
        if (bound) {
            return "a placement constraint on " + ZONE;
        }
        Integer maximum = spec.deploymentConfiguration().maximumPercent();
        return maximum != null && maximum <= FULL ? "maximumPercent <= 100%" : null;
    }

    private static boolean spreadsOverZones(List<PlacementStrategy> strategies) {
        return strategies.isEmpty()
                || ("spread".equals(strategies.getFirst().typeAsString())
                        && ("attribute:" + ZONE).equals(strategies.getFirst().field()));
    }
}
