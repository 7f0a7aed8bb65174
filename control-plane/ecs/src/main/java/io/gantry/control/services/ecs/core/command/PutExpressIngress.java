package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates what is missing of an Express service's load balancer, and updates the rest.
 *
 * @param subnets of one VPC
 * @param port of the listener, if it is new
 * @param healthCheckPath null to keep it
 */
public record PutExpressIngress(
        ServiceKey service,
        List<String> subnets,
        boolean isPublic,
        boolean awsvpc,
        int port,
        @Nullable String healthCheckPath)
        implements Command {}
