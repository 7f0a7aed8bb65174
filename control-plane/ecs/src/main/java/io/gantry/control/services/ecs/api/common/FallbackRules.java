package io.gantry.control.services.ecs.api.common;

import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.GantryTag;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * Validates the tag that sends tasks to other capacity providers when their own are full. It may name only providers
 * that the strategy could name.
 */
public final class FallbackRules {
    private FallbackRules() {}

    /** Throws unless the fallback in a request's tags suits its capacity and its cluster. */
    public static void check(List<Tag> tags, GantryTag.Place place, CapacityChoice capacity, Cluster cluster) {
        List<String> fallback = Preference.of(Tags.checked(tags, place), null).fallback();
        if (fallback.isEmpty()) {
            return;
        }
        if (capacity.strategy().isEmpty()) {
            throw ApiErrors.invalid(
                    "The tag " + GantryTag.CAPACITY_FALLBACK.key() + " needs a capacity provider strategy.");
        }
        for (String name : fallback) {
            if (!cluster.spec().capacityProviders().contains(name)) {
                throw ApiErrors.invalid(
                        "The tag %s cannot name the capacity provider '%s', which is not associated with the cluster. Associate the capacity provider with the cluster and try again."
                                .formatted(GantryTag.CAPACITY_FALLBACK.key(), name));
            }
            if (!Capacity.launchTypeOf(name).equals(capacity.launchType())) {
                throw ApiErrors.invalid(
                        "The tag %s cannot name the capacity provider '%s', as Fargate providers and others do not mix."
                                .formatted(GantryTag.CAPACITY_FALLBACK.key(), name));
            }
        }
    }
}
