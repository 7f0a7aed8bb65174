package io.gantry.launcher.options;

import io.gantry.launcher.text.Failure;
import io.gantry.worker.network.NetworkSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The addresses of the load balancers that workers host. */
public final class BalancerRangeOption {
    @Option(
            names = "--balancer-range",
            paramLabel = "CIDR",
            description =
                    "unused LAN addresses for load balancers, /24 to /30, the same for all workers on the LAN; needs keepalived")
    private @Nullable String range;

    /** Null if it is not given. */
    public @Nullable String validated() {
        try {
            return range == null ? null : NetworkSettings.balancerRange(range.strip());
        } catch (IllegalArgumentException invalid) {
            throw new Failure("--balancer-range: " + invalid.getMessage(), invalid);
        }
    }
}
