package io.gantry.control.services.route53.api;

import static io.gantry.control.services.route53.api.Route53Requests.INVALID;

import io.gantry.common.dns.DnsNames;
import io.gantry.common.dns.RecordSet.Routing;
import io.gantry.common.dns.ZoneFileSyntax;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.elb.core.BalancerNames;
import io.gantry.control.services.route53.core.ChangeRecords;
import io.gantry.control.services.route53.core.RecordRow;
import io.gantry.control.services.route53.core.ZoneRenderer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.services.route53.model.AliasTarget;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeAction;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;

/**
 * Validates one change by itself and converts it to a row.
 *
 * @param balancers the addresses of the account's balancers by name
 */
record RecordValidator(String zoneId, String apex, Map<String, BalancerNames.Addresses> balancers) {
    private static final int MAX_VALUES = 400;

    /** Throws {@link IllegalArgumentException} for a problem of the batch. */
    ChangeRecords.Change validate(Change change) {
        ResourceRecordSet set = change.resourceRecordSet();
        Routing routing = routing(set);
        AliasTarget target = set.aliasTarget();
        List<String> values =
                set.resourceRecords().stream().map(ResourceRecord::value).toList();
        if (target == null ? set.ttl() == null || values.isEmpty() : set.ttl() != null || !values.isEmpty()) {
            throw INVALID.apply(
                    "Invalid request: Expected exactly one of [AliasTarget, all of [TTL, and ResourceRecords]] in Change with [Action=%s, Name=%s, Type=%s]"
                            .formatted(change.actionAsString(), set.name(), set.typeAsString()));
        }
        var row = new RecordRow(
                zoneId,
                DomainNames.parse(set.name()),
                set.typeAsString(),
                Objects.requireNonNullElse(set.setIdentifier(), ""),
                routing,
                Objects.requireNonNullElse(set.weight(), 0L),
                Objects.requireNonNullElse(set.ttl(), 0L),
                values,
                target == null
                        ? null
                        : new RecordRow.Alias(
                                Route53Requests.bareId(target.hostedZoneId()),
                                DomainNames.parse(target.dnsName()),
                                target.evaluateTargetHealth()));
        if (change.action() != ChangeAction.DELETE) {
            validatePlace(row);
            validateContent(row);
        }
        return new ChangeRecords.Change(ChangeRecords.Action.valueOf(change.actionAsString()), row);
    }

    private static Routing routing(ResourceRecordSet set) {
        if (set.healthCheckId() != null) {
            throw AwsErrors.of("NoSuchHealthCheck", "Route 53 health checks are not supported.");
        } else if (Stream.of(
                        set.regionAsString(),
                        set.geoLocation(),
                        set.geoProximityLocation(),
                        set.failoverAsString(),
                        set.cidrRoutingConfig(),
                        set.azAffinity(),
                        set.trafficPolicyInstanceId())
                .anyMatch(Objects::nonNull)) {
            throw INVALID.apply("Only simple, weighted and multivalue answer routing are supported.");
        }
        boolean weighted = set.weight() != null;
        boolean multivalue = Boolean.TRUE.equals(set.multiValueAnswer());
        if ((weighted && multivalue) || (weighted || multivalue) == (set.setIdentifier() == null)) {
            throw INVALID.apply("Invalid request: SetIdentifier goes with exactly one of [Weight, MultiValueAnswer]");
        }
        return weighted ? Routing.WEIGHTED : multivalue ? Routing.MULTIVALUE : Routing.SIMPLE;
    }

    private void validatePlace(RecordRow row) {
        String subject = "RRSet of type %s with DNS name %s is not permitted".formatted(row.type(), row.name());
        require(
                DnsNames.isWithin(row.name(), apex),
                "RRSet with DNS name %s is not permitted in zone %s".formatted(row.name(), apex));
        require(!(row.type().equals("CNAME") && row.name().equals(apex)), subject + " at apex in zone " + apex);
        require(!row.type().equals("SOA") || row.name().equals(apex), subject + " below the apex of zone " + apex);
        require(!(row.type().equals("NS") && row.name().startsWith("\\052.")), subject + " as a wildcard");
        require(
                !Set.of("SOA", "NS").contains(row.type()) || (row.routing() == Routing.SIMPLE && row.alias() == null),
                subject + " as an alias or with a routing policy");
        require(
                row.routing() != Routing.MULTIVALUE || (!row.type().equals("CNAME") && row.alias() == null),
                subject + " with multivalue answer routing as a CNAME or an alias");
    }

    private void validateContent(RecordRow row) {
        RecordRow.Alias alias = row.alias();
        if (alias != null && !alias.hostedZoneId().equals(zoneId)) {
            require(
                    Set.of("A", "AAAA").contains(row.type())
                            && ZoneRenderer.balancerAddress(balancers, alias.dnsName()) != null,
                    ChangeRecords.targetNotFound(row, alias));
        }
        int max = Set.of("CNAME", "SOA").contains(row.type()) ? 1 : MAX_VALUES;
        require(
                row.values().size() <= max,
                "RRSet of type %s with DNS name %s can have at most %d resource record(s)"
                        .formatted(row.type(), row.name(), max));
        var seen = new HashSet<String>();
        for (String value : row.values()) {
            require(seen.add(value), "Duplicate Resource Record: '%s'".formatted(value));
            try {
                validateValue(row, value);
            } catch (IllegalArgumentException malformed) {
                throw new IllegalArgumentException(
                        "Invalid Resource Record: 'FATAL problem: %s encountered with '%s''"
                                .formatted(malformed.getMessage(), value),
                        malformed);
            }
        }
    }

    private static void validateValue(RecordRow row, String value) {
        require(value.chars().noneMatch(Character::isISOControl), "InvalidCharacter (Value has a control character)");
        String stripped = value.strip();
        require(
                !Set.of("TXT", "SPF").contains(row.type()) || (stripped.startsWith("\"") && stripped.endsWith("\"")),
                "InvalidCharacterString (Value should be enclosed in quotation marks)");
        try {
            var _ = ZoneFileSyntax.record(ZoneFileSyntax.name(row.name()), row.type(), row.ttl(), value);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    switch (row.type()) {
                        case "A" -> "ARRDATAIllegalIPv4Address (Value is not a valid IPv4 address)";
                        case "AAAA" -> "AAAARRDATAIllegalIPv6Address (Value is not a valid IPv6 address)";
                        default -> "Invalid%sValue (%s)".formatted(row.type(), malformed.getMessage());
                    },
                    malformed);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
