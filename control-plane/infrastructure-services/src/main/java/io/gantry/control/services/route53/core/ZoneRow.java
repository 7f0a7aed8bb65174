package io.gantry.control.services.route53.core;

import io.gantry.common.dns.DnsNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hosted zone, without its records.
 *
 * @param name in the form of {@link DnsNames#normalize}
 * @param vpcs the VPCs of a private zone; empty for a public one
 * @param namespaceArn the Cloud Map namespace that owns the zone and supplies its records
 */
public record ZoneRow(
        String name,
        String callerReference,
        @Nullable String comment,
        List<Vpc> vpcs,
        @Nullable String namespaceArn) {
    /** A VPC of the zone's account. As in AWS, it can be deleted while it is associated. */
    public record Vpc(String region, String id) {}

    public ZoneRow {
        name = DnsNames.normalize(name);
        vpcs = List.copyOf(vpcs);
    }

    public ZoneRow withComment(@Nullable String changed) {
        return new ZoneRow(name, callerReference, changed, vpcs, namespaceArn);
    }

    public ZoneRow withVpcs(List<Vpc> changed) {
        return new ZoneRow(name, callerReference, comment, changed, namespaceArn);
    }

    public boolean isPrivate() {
        return !vpcs.isEmpty();
    }
}
