package io.gantry.control.services.autoscaling.core;

import io.gantry.control.services.ec2.core.StoredInstance;
import software.amazon.awssdk.services.autoscaling.model.Activity;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.ScalingActivityStatusCode;
import software.amazon.awssdk.services.autoscaling.model.SuspendedProcess;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;

/** Gives each instance of RunInstances a hidden group, which launches one machine and never replaces it. */
public final class SingleInstances {
    /** The name of a user's group has no colon. */
    private static final String PREFIX = "instance:";

    private SingleInstances() {}

    public static boolean owns(StoredGroup group) {
        return group.name().startsWith(PREFIX);
    }

    public static String groupName(String instanceId) {
        return PREFIX + instanceId;
    }

    public static String instanceId(StoredGroup group) {
        return group.name().substring(PREFIX.length());
    }

    public static StoredGroup groupOf(StoredInstance stored) {
        String name = groupName(stored.instance().instanceId());
        return StoredGroup.created(AutoScalingGroup.builder()
                .autoScalingGroupName(name)
                .autoScalingGroupARN(name)
                .minSize(0)
                .maxSize(1)
                .desiredCapacity(1)
                .availabilityZones(stored.instance().placement().availabilityZone())
                .newInstancesProtectedFromScaleIn(false)
                .suspendedProcesses(
                        SuspendedProcess.builder().processName("HealthCheck").build())
                .build());
    }

    /** A pending or running instance in the state of its machine. */
    public static StoredInstance following(StoredInstance stored, StoredGroup group) {
        for (Activity activity : group.activities()) {
            if (activity.statusCode() == ScalingActivityStatusCode.FAILED) {
                return stored.entering(InstanceStateName.SHUTTING_DOWN, activity.statusMessage());
            }
        }
        if (group.activities().isEmpty()) {
            return stored;
        }
        Activity last = group.activities().getFirst();
        if (group.activeMachines().isEmpty()) {
            return stored.entering(InstanceStateName.SHUTTING_DOWN, last.cause());
        }
        return last.statusCode() == ScalingActivityStatusCode.SUCCESSFUL
                ? stored.entering(InstanceStateName.RUNNING, null)
                : stored;
    }
}
