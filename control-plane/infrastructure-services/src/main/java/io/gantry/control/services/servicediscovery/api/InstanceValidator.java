package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.INVALID;
import static io.gantry.control.services.servicediscovery.core.CloudMapInstances.ALIAS;
import static io.gantry.control.services.servicediscovery.core.CloudMapInstances.CNAME;
import static io.gantry.control.services.servicediscovery.core.CloudMapInstances.INITIAL_HEALTH;
import static io.gantry.control.services.servicediscovery.core.CloudMapInstances.IPV4;
import static io.gantry.control.services.servicediscovery.core.CloudMapInstances.IPV6;
import static io.gantry.control.services.servicediscovery.core.CloudMapInstances.PORT;

import io.gantry.common.model.IpRange;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Map;
import software.amazon.awssdk.services.servicediscovery.model.DnsConfig;
import software.amazon.awssdk.services.servicediscovery.model.Instance;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.RecordType;
import software.amazon.awssdk.services.servicediscovery.model.RoutingPolicy;
import software.amazon.awssdk.services.servicediscovery.model.Service;

/** Validates the attributes of an instance against the DNS records of its service. */
final class InstanceValidator {
    private static final int MAX_CUSTOM_ATTRIBUTES = 30;
    private static final int MAX_TOTAL_LENGTH = 5_000;
    private static final int MAX_PORT = 65_535;

    private InstanceValidator() {}

    static void validate(Service service, Namespace namespace, Instance instance) {
        Map<String, String> attributes = instance.attributes();
        CloudMapRequests.validateAttributeLengths(attributes);
        long customAttributes = attributes.keySet().stream()
                .filter(key -> !key.startsWith("AWS_"))
                .count();
        INVALID.unless(
                customAttributes <= MAX_CUSTOM_ATTRIBUTES,
                "An instance can have at most %d custom attributes.".formatted(MAX_CUSTOM_ATTRIBUTES));
        int totalLength = attributes.entrySet().stream()
                .mapToInt(each -> each.getKey().length() + each.getValue().length())
                .sum();
        INVALID.unless(
                totalLength <= MAX_TOTAL_LENGTH,
                "The attributes can have at most %d characters in all.".formatted(MAX_TOTAL_LENGTH));
        INVALID.unless(
                !attributes.containsKey("AWS_EC2_INSTANCE_ID"),
                "Gantry does not support AWS_EC2_INSTANCE_ID. Set AWS_INSTANCE_IPV4.");
        attributes.forEach((key, value) ->
                INVALID.unless(isValid(key, value), "'%s' is not a valid value of %s.".formatted(value, key)));
        DnsConfig dns = service.dnsConfig();
        if (attributes.containsKey(ALIAS)) {
            INVALID.unless(
                    dns != null
                            && dns.routingPolicy() == RoutingPolicy.WEIGHTED
                            && hasOnlyAddressRecords(dns)
                            && attributes.keySet().stream().noneMatch(key -> key.startsWith("AWS_INSTANCE_")),
                    ALIAS
                            + " needs a WEIGHTED service with A or AAAA records, and excludes the AWS_INSTANCE attributes.");
        } else if (dns != null) {
            String prefix = service.name().equals(".") ? "" : service.name() + '.';
            String host = instance.id() + '.' + prefix + namespace.name();
            dns.dnsRecords().forEach(record -> validate(record.type(), attributes, host));
        }
    }

    private static boolean hasOnlyAddressRecords(DnsConfig dns) {
        return dns.dnsRecords().stream()
                .allMatch(record -> record.type() == RecordType.A || record.type() == RecordType.AAAA);
    }

    private static void validate(RecordType type, Map<String, String> attributes, String host) {
        String required = switch (type) {
            case A -> IPV4;
            case AAAA -> IPV6;
            case CNAME -> CNAME;
            case SRV, UNKNOWN_TO_SDK_VERSION -> PORT;
        };
        INVALID.unless(
                attributes.containsKey(required),
                "%s is required for a service with %s records.".formatted(required, type));
        if (type == RecordType.SRV) {
            INVALID.unless(
                    attributes.containsKey(IPV4) || attributes.containsKey(IPV6),
                    "%s or %s is required for a service with SRV records.".formatted(IPV4, IPV6));
            INVALID.unless(
                    CloudMapRequests.isDomainName(host),
                    "The instance id makes %s the target of its SRV record, which is not a valid domain name."
                            .formatted(host));
        }
    }

    private static boolean isValid(String key, String value) {
        return switch (key) {
            // A load balancer's DNSName is its address.
            case IPV4, ALIAS -> IpRange.ipv4Block(value + "/32") != null;
            case IPV6 -> isIpv6(value);
            case PORT -> value.matches("\\d{1,5}") && Integer.parseInt(value) <= MAX_PORT;
            case CNAME -> CloudMapRequests.isDomainName(value);
            case INITIAL_HEALTH -> value.equals("HEALTHY") || value.equals("UNHEALTHY");
            default -> true;
        };
    }

    private static boolean isIpv6(String text) {
        try {
            return text.matches("[\\p{XDigit}:.]+") && InetAddress.ofLiteral(text) instanceof Inet6Address;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
