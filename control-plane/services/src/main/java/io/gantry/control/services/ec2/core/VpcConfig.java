package io.gantry.control.services.ec2.core;

import java.util.List;

/**
 * A VPC and its attributes.
 *
 * @param cidrs the first is the primary range
 */
public record VpcConfig(
        List<String> cidrs,
        boolean isDefault,
        String tenancy,
        boolean dnsSupport,
        boolean dnsHostnames,
        boolean usageMetrics) {
    public VpcConfig {
        cidrs = List.copyOf(cidrs);
    }

    public VpcConfig withCidrs(List<String> changed) {
        return new VpcConfig(changed, isDefault, tenancy, dnsSupport, dnsHostnames, usageMetrics);
    }
}
