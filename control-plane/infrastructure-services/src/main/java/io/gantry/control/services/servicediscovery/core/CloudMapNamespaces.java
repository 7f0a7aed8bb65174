package io.gantry.control.services.servicediscovery.core;

import io.gantry.common.check.Check;
import io.gantry.common.dns.DnsNames;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.servicediscovery.model.DnsProperties;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceProperties;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceType;

/** Finds, creates and deletes namespaces, with their hosted zones. */
public final class CloudMapNamespaces {
    private CloudMapNamespaces() {}

    /** Finds a namespace by its ARN, id or name. */
    public static @Nullable Resource<NamespaceRow> find(View view, String reference) {
        Resource<NamespaceRow> row = CloudMapState.NAMESPACES.find(view, CloudMapIds.idOf(reference));
        return row != null ? row : CloudMapState.NAMESPACES.findByName(view, reference);
    }

    /** Creates an HTTP namespace. Returns {@link ResourceCommands.Stored} or a rejection. */
    public static Reply createHttp(Tx tx, String name, Map<String, String> tags) {
        return create(
                tx,
                new NamespaceRow(
                        Namespace.builder().name(name).type(NamespaceType.HTTP).build(), null),
                tags);
    }

    /** Stores a namespace, adding its id, ARN, date, HTTP name and hosted zone. */
    static Reply create(Tx tx, NamespaceRow draft, Map<String, String> tags) {
        Namespace given = draft.namespace();
        String id = CloudMapIds.newId(tx, "ns-", given.name());
        if (isDuplicate(tx, draft)) {
            return new Reply.Rejected("NamespaceAlreadyExists", "Namespace %s already exists.".formatted(given.name()));
        }
        // Namespaces of different types or VPCs may share a name, but not an HTTP name.
        boolean reused = CloudMapState.NAMESPACES.findByName(tx, given.name()) != null;
        String httpName = reused ? given.name() + id.substring(2) : given.name();
        NamespaceProperties.Builder properties =
                given.properties() == null ? NamespaceProperties.builder() : given.properties().toBuilder();
        String arn = CloudMapIds.arn(tx, "namespace/" + id);
        if (given.type() != NamespaceType.HTTP) {
            String zoneId = Route53State.zoneId(CloudMapIds.derive(tx, arn));
            if (Route53State.ZONES.put(tx, Resource.of(zoneId, zone(tx, draft, arn)))
                    instanceof Reply.Rejected rejected) {
                return rejected;
            }
            properties.dnsProperties(given.properties().dnsProperties().toBuilder()
                    .hostedZoneId(zoneId)
                    .build());
        }
        Namespace namespace = given.toBuilder()
                .id(id)
                .arn(arn)
                .createDate(Instant.ofEpochMilli(tx.nowMillis()))
                .properties(properties
                        .httpProperties(http -> http.httpName(httpName))
                        .build())
                .build();
        return CloudMapState.NAMESPACES.put(
                tx, Resource.of(id, new NamespaceRow(namespace, draft.vpcId())).withTags(tags));
    }

    private static ZoneRow zone(View view, NamespaceRow draft, String arn) {
        String region = Check.present(view.realm(), "realm").region();
        String vpcId = draft.vpcId();
        return new ZoneRow(
                draft.namespace().name(),
                arn,
                "Created by AWS Cloud Map namespace with ARN " + arn,
                vpcId == null ? List.of() : List.of(new ZoneRow.Vpc(region, vpcId)),
                arn);
    }

    /** Deletes a namespace that has no services. */
    static Reply delete(Tx tx, String id) {
        Resource<NamespaceRow> row = CloudMapState.NAMESPACES.find(tx, id);
        Reply reply = CloudMapState.NAMESPACES.delete(tx, id);
        DnsProperties dns =
                row == null ? null : row.model().namespace().properties().dnsProperties();
        return dns == null || reply instanceof Reply.Rejection
                ? reply
                : Route53State.ZONES.delete(tx, dns.hostedZoneId());
    }

    private static boolean isDuplicate(View view, NamespaceRow draft) {
        return CloudMapState.NAMESPACES
                .list(view, "")
                .anyMatch(row -> identity(row.model()).equals(identity(draft)));
    }

    private static String identity(NamespaceRow row) {
        Namespace namespace = row.namespace();
        String name = namespace.type() == NamespaceType.HTTP ? namespace.name() : DnsNames.normalize(namespace.name());
        return namespace.type() + " " + row.vpcId() + " " + name;
    }
}
