package io.gantry.control.services.elb.core;

import org.jspecify.annotations.Nullable;

/**
 * A target in a target group.
 *
 * @param id the address, or the instance id in a group of type {@code instance}
 * @param inVpc whether the address is called from the balancer's network interface
 * @param owner the id of the ECS task; null if a user registered the target
 * @param registration the number of the command that registered it
 * @param reason AWS's code for an unhealthy target
 * @param sinceMillis when it entered its state
 */
public record TargetRow(
        String groupArn,
        String id,
        int port,
        String address,
        boolean inVpc,
        @Nullable String owner,
        long registration,
        Health health,
        @Nullable String reason,
        @Nullable String description,
        long sinceMillis) {
    /** The stored states; {@code unused} is derived. */
    public enum Health {
        INITIAL,
        HEALTHY,
        UNHEALTHY,
        DRAINING
    }

    public static String key(String groupArn, String id, int port) {
        return groupArn + ' ' + id + ' ' + port;
    }

    public String key() {
        return key(groupArn, id, port);
    }

    /** How data planes name this registration. */
    public String registrationKey() {
        return key() + ' ' + registration;
    }

    TargetRow with(Health changed, @Nullable String newReason, @Nullable String newDescription, long nowMillis) {
        return new TargetRow(
                groupArn,
                id,
                port,
                address,
                inVpc,
                owner,
                registration,
                changed,
                newReason,
                newDescription,
                changed == health ? sinceMillis : nowMillis);
    }
}
