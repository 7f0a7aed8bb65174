package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.core.EncryptionWaiver;
import org.jspecify.annotations.Nullable;

/** The reason why a worker was not chosen. */
public record Refusal(WorkerId worker, Reason reason) {

    /** Reasons from the least to the most nearly satisfied, which is the order of checking. */
    public enum Reason {
        INACTIVE("INACTIVE", "is not active"),
        AGENT("AGENT", "encountered error \"AGENT\""),
        IMPAIRED("AGENT", "is impaired: its container engine does not work, or its disk is full"),
        ATTRIBUTE("ATTRIBUTE", "is missing an attribute required by your task"),
        VOLUME("RESOURCE:EBS", "does not have the volume of your task"),
        PLAIN_VOLUME(
                "ATTRIBUTE",
                "cannot encrypt the volume of your task. Add a worker with dm-crypt, or accept plain text with \"gantry waivers add %s\""
                        .formatted(EncryptionWaiver.VOLUMES.id())),
        VOLUME_ENCRYPTION(HostGuarantee.VOLUME_ENCRYPTION),
        EPHEMERAL_STORAGE(HostGuarantee.EPHEMERAL_STORAGE),
        TRAFFIC_ENCRYPTION(HostGuarantee.TRAFFIC_ENCRYPTION),
        SECURITY_GROUPS("ATTRIBUTE", "cannot enforce security groups"),
        HOST_PORT_FILTER("ATTRIBUTE", "cannot restrict who calls host ports"),
        WIREGUARD(
                "ATTRIBUTE",
                "lacks WireGuard, which encrypts the traffic between workers (the operator can do without: gantry waivers add traffic-encryption)"),
        SUBNET(
                "MISSING",
                "cannot attach a network interface, because a subnet or security group of your task no longer exists"),
        LOCATION("LOCATION", "is not in the Availability Zone of any subnet of your task"),
        ADDRESS("RESOURCE:ENI", "has no free IP address for your task in its subnets, or no free public address"),
        ADDRESS_SHARE("RESOURCE:ENI", "has no public address left in the account's share"),
        DAEMON("DAEMON", "does not run all of its daemons yet"),
        CONSTRAINT("MemberOf placement constraint unsatisfied.", "does not meet the placement constraints"),
        DISTINCT_INSTANCE("DistinctInstance placement constraint unsatisfied.", "already runs a task of the group"),
        VOLUME_SPACE("RESOURCE:EBS", "has insufficient space available for volumes"),
        PORTS("RESOURCE:PORTS", "is already using a port required by your task"),
        MEMORY("RESOURCE:MEMORY", "has insufficient memory available"),
        CPU("RESOURCE:CPU", "has insufficient CPU units available"),
        GPU("RESOURCE:GPU", "has insufficient GPUs available"),
        FAILING("AGENT", "keeps failing to start tasks that other container instances start");

        private final String code;
        private final String sentence;

        Reason(String code, String sentence) {
            this.code = code;
            this.sentence = sentence;
        }

        Reason(HostGuarantee missing) {
            this(
                    "ATTRIBUTE",
                    "does not enforce %s (%s: %s)"
                            .formatted(missing.description(), HostGuarantee.SETTING, missing.id()));
        }

        /** Whether the worker could run the task if it ran fewer others. */
        boolean isLackOfRoom() {
            return compareTo(DISTINCT_INSTANCE) >= 0 && this != FAILING;
        }

        /** As in the {@code failures} of RunTask. */
        public String code() {
            return code;
        }

        /** The {@code detail} of such a failure, where its code would mislead. */
        public @Nullable String detail() {
            return code.equals(ATTRIBUTE.code) && this != ATTRIBUTE ? "The container instance " + sentence + '.' : null;
        }

        /** As in service events, after the name of the instance. */
        public String sentence() {
            return sentence;
        }
    }
}
