package io.gantry.control.services.ecs.api.common;

import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.state.Cluster;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;

/**
 * Validates a capacity provider strategy by itself. Whether the cluster has its providers is validated at apply.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_CapacityProviderStrategyItem.html">CapacityProviderStrategyItem</a>
 */
public final class CapacityStrategyRules {
    private static final int MAX_ITEMS = 20;
    private static final int MAX_BASE = 100_000;
    private static final int MAX_WEIGHT = 1_000;

    private CapacityStrategyRules() {}

    /** Throws unless tasks can be placed by the strategy; without items they always can. */
    public static List<CapacityProviderStrategyItem> usable(List<CapacityProviderStrategyItem> items) {
        List<CapacityProviderStrategyItem> checked = checked(items);
        if (!checked.isEmpty() && !hasWeight(checked)) {
            throw ApiErrors.invalid("A capacity provider strategy must contain at least one capacity provider with"
                    + " a weight greater than zero.");
        }
        return checked;
    }

    /** The default of a cluster, which may have been set without weights, where it is used. */
    static List<CapacityProviderStrategyItem> usableDefault(Cluster cluster) {
        List<CapacityProviderStrategyItem> items = cluster.spec().defaultCapacityProviderStrategy();
        if (!items.isEmpty() && !hasWeight(items)) {
            throw ApiErrors.invalid("There are no capacity providers with a weight value greater than zero defined"
                    + " in the default capacity provider strategy. At least one capacity"
                    + " provider must have a weight value greater than zero specified."
                    + " Update the cluster's default capacity provider strategy or specify"
                    + " a valid capacity provider strategy and try again.");
        }
        return items;
    }

    private static boolean hasWeight(List<CapacityProviderStrategyItem> items) {
        return items.stream().anyMatch(item -> item.weight() != null && item.weight() > 0);
    }

    /** Throws unless a cluster may have the strategy as its default. */
    public static List<CapacityProviderStrategyItem> checked(List<CapacityProviderStrategyItem> items) {
        if (items.isEmpty()) {
            return List.of();
        }
        if (items.size() > MAX_ITEMS) {
            throw ApiErrors.invalid("A capacity provider strategy can have up to 20 capacity providers.");
        }
        Set<String> names = new HashSet<>();
        for (CapacityProviderStrategyItem item : items) {
            check(item);
            if (!names.add(item.capacityProvider())) {
                throw ApiErrors.invalid("A capacity provider strategy cannot contain a duplicate capacity"
                        + " provider: "
                        + item.capacityProvider());
            }
        }
        checkTogether(items);
        return items.stream().map(CapacityStrategyRules::complete).toList();
    }

    private static void check(CapacityProviderStrategyItem item) {
        if (item.capacityProvider() == null || item.capacityProvider().isBlank()) {
            throw ApiErrors.invalid("A capacity provider strategy must name capacity providers.");
        }
        if (item.base() != null && (item.base() < 0 || item.base() > MAX_BASE)) {
            throw ApiErrors.invalid("The base value must be between 0 and 100000.");
        }
        if (item.weight() != null && (item.weight() < 0 || item.weight() > MAX_WEIGHT)) {
            throw ApiErrors.invalid("The weight value must be between 0 and 1000.");
        }
    }

    private static void checkTogether(List<CapacityProviderStrategyItem> items) {
        if (items.stream()
                        .filter(item -> item.base() != null && item.base() > 0)
                        .count()
                > 1) {
            throw ApiErrors.invalid(
                    "A capacity provider strategy can contain only one capacity provider with a" + " base value.");
        }
        long ofFargate = items.stream()
                .filter(item -> Capacity.isFargate(item.capacityProvider()))
                .count();
        if (ofFargate != 0 && ofFargate != items.size()) {
            throw ApiErrors.invalid("A capacity provider strategy cannot contain a mix of capacity providers using"
                    + " Auto Scaling groups and Fargate providers. Specify one or the other"
                    + " and try again.");
        }
    }

    /** With the values that ECS fills in. */
    private static CapacityProviderStrategyItem complete(CapacityProviderStrategyItem item) {
        return item.toBuilder()
                .base(item.base() == null ? 0 : item.base())
                .weight(item.weight() == null ? 0 : item.weight())
                .build();
    }
}
