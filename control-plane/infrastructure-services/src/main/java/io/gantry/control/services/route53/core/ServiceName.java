package io.gantry.control.services.route53.core;

import io.gantry.common.dns.RecordSet;
import io.gantry.control.kernel.resource.ResourceType;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The DNS names of a database or cache.
 *
 * @param address its private address; null while it has no task
 * @param publicAddress the answer outside its VPC; null if it has none
 */
public record ServiceName(
        List<String> names,
        String vpcId,
        @Nullable String address,
        @Nullable String publicAddress) {
    public static final ResourceType<ServiceName> TYPE = ResourceType.of(
                    "route53.serviceNames", ServiceName.class, "The name", "AlreadyExists")
            .build();

    private static final long TTL = 5;

    /** The records for a client in a VPC, or outside all VPCs with null. */
    Stream<RecordSet> records(@Nullable String clientVpc) {
        String answer =
                clientVpc == null || (publicAddress != null && !clientVpc.equals(vpcId)) ? publicAddress : address;
        return clientVpc == null && answer == null
                ? Stream.empty()
                : names.stream()
                        .map(name -> RecordSet.simple(name, "A", TTL, answer == null ? List.of() : List.of(answer)));
    }
}
