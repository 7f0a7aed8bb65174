package io.gantry.control.services.autoscaling.core;

import io.gantry.common.model.Resources;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.autoscaling.model.LaunchTemplateSpecification;

/**
 * What a machine is launched with.
 *
 * @param template with the number of its version
 * @param cluster the cluster that its user data names
 * @param attributes those that its user data sets
 */
public record MachineSpec(
        LaunchTemplateSpecification template,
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
