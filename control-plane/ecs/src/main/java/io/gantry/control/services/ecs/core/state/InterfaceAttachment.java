package io.gantry.control.services.ecs.core.state;

/**
 * The network interface of a task, as it was when the task was placed.
 *
 * @param zone the Availability Zone of the subnet, which the worker need not be in
 */
public record InterfaceAttachment(
        String id,
        String subnet,
        String subnetCidr,
        String zone,
        String macAddress,
        String privateIp,
        String privateDnsName) {}
