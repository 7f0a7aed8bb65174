package io.gantry.control.services.ec2.core;

import java.util.List;
import java.util.Objects;

/**
 * A VPC and its attributes.
 *
 * @param cidrs the first is the primary range
 * @param ipv6Cidrs ranges from which no address is assigned
 */
public record VpcConfig(
        List<String> cidrs,
        boolean isDefault,
        String tenancy,
        boolean dnsSupport,
        boolean dnsHostnames,
        boolean usageMetrics,
        List<String> ipv6Cidrs) {
    public VpcConfig {
        cidrs = List.copyOf(cidrs);
        ipv6Cidrs = List.copyOf(Objects.requireNonNullElse(ipv6Cidrs, List.of()));
    }

    public VpcConfig withCidrs(List<String> changed) {
        return new VpcConfig(changed, isDefault, tenancy, dnsSupport, dnsHostnames, usageMetrics, ipv6Cidrs);
    }

    public VpcConfig withIpv6Cidrs(List<String> changed) {
        return new VpcConfig(cidrs, isDefault, tenancy, dnsSupport, dnsHostnames, usageMetrics, changed);
    }
}
