package io.gantry.control.services.autoscaling.core;

import io.gantry.common.model.Resources;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;

/**
 * What a machine is launched with.
 *
 * @param template with the number of its version; null without a launch template
 * @param configuration the name of its launch configuration, if it has one
 * @param cluster the cluster that its user data names
 * @param attributes those that its user data sets
 */
public record MachineSpec(
        @Nullable LaunchTemplateSpecification template,
        @Nullable String configuration,
        String instanceType,
        Resources size,
        String zone,
        boolean spot,
        String cluster,
        Map<String, String> attributes) {
    public MachineSpec {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** The value of a worker's {@code capacity-type}. */
    public String capacityType() {
        return spot ? "spot" : "on-demand";
    }
}
