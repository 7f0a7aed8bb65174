package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.VPC;
import software.amazon.awssdk.services.servicediscovery.ServiceDiscoveryClient;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceSummary;
import software.amazon.awssdk.services.servicediscovery.model.Service;
import software.amazon.awssdk.services.servicediscovery.model.ServiceSummary;

/** The types of Route 53 and Cloud Map. */
@Tag("slow")
class DnsTypesTest {
    private static final String VPCS = """
        A: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.1.0.0/16}}
        B: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.2.0.0/16}}
        """;
    private static final String RECORDS = """
        Zone: {Type: AWS::Route53::HostedZone, Properties: {Name: example.com}}
        One: {Type: AWS::Route53::RecordSet, DependsOn: Zone, Properties: {HostedZoneName: example.com., TTL: '60', %s}}
        Many: {Type: AWS::Route53::RecordSetGroup, Properties: {HostedZoneId: !Ref Zone, RecordSets: [%s]}}
        """;
    private static final String SET = "{Name: %s.example.com, Type: A, TTL: 60, ResourceRecords: [%s]},";

    private final TestStack stack = new TestStack();
    private final Route53Client dns = stack.node.client(Route53Client.builder());

    @Test
    void recordsChangeTheirTypeAndNameAndNeverOverwriteOthers() {
        stack.deploy(RECORDS.formatted(
                "Name: www.example.com, Type: A, ResourceRecords: [10.0.0.1]",
                SET.formatted("a", "10.0.0.2") + SET.formatted("b", "10.0.0.3")));
        assertThat(stack.id("One")).isEqualTo("www.example.com");
        String cname = "Name: www.example.com, Type: CNAME, ResourceRecords: [a.example.com]";
        String kept = SET.formatted("a", "10.0.0.4");
        stack.deploy(RECORDS.formatted(cname, kept));
        assertThat(records()).containsExactly("a.example.com. A 10.0.0.4", "www.example.com. CNAME a.example.com");

        stack.deploy(RECORDS.formatted("Name: web.example.com, Type: A, ResourceRecords: [10.0.0.5]", kept));
        assertThat(stack.fail(RECORDS.formatted(
                        "Name: web.example.com, Type: A, ResourceRecords: [10.0.0.5]",
                        SET.formatted("web", "10.0.0.5"))))
                .contains("already exists");
        assertThat(records()).containsExactly("a.example.com. A 10.0.0.4", "web.example.com. A 10.0.0.5");
        stack.delete();
        assertThat(dns.listHostedZones().hostedZones()).isEmpty();
    }

    @Test
    void privateZoneMovesToAnotherVpc() {
        String zone = VPCS
                + "Zone: {Type: AWS::Route53::HostedZone, Properties: {Name: internal, VPCs: [{VPCId: !Ref %s, VPCRegion: !Ref 'AWS::Region'}], %s}}";
        stack.deploy(zone.formatted("A", "HostedZoneConfig: {Comment: old}, HostedZoneTags: [{Key: a, Value: b}]"));
        assertThat(dns.getHostedZone(r -> r.id(stack.id("Zone")))
                        .hostedZone()
                        .config()
                        .comment())
                .isEqualTo("old");
        stack.deploy(zone.formatted("B", "HostedZoneTags: [{Key: c, Value: d}]"));
        var updated = dns.getHostedZone(r -> r.id(stack.id("Zone")));
        assertThat(updated.vpCs()).extracting(VPC::vpcId).containsExactly(stack.id("B"));
        assertThat(updated.hostedZone().config().comment()).isNullOrEmpty();
        assertThat(dns.listTagsForResource(r -> r.resourceType("hostedzone").resourceId(stack.id("Zone")))
                        .resourceTagSet()
                        .tags())
                .extracting(tag -> tag.key())
                .containsExactly("c");
        stack.delete();
        assertThat(dns.listHostedZones().hostedZones()).isEmpty();
    }

    @Test
    void cloudMap() {
        String template = VPCS + """
            Private: {Type: AWS::ServiceDiscovery::PrivateDnsNamespace, Properties: {Name: local, Vpc: !Ref A %1$s %2$s}}
            Public: {Type: AWS::ServiceDiscovery::PublicDnsNamespace, Properties: {Name: example.com %1$s %2$s}}
            Http: {Type: AWS::ServiceDiscovery::HttpNamespace, Properties: {Name: mesh %1$s}}
            Service:
              Type: AWS::ServiceDiscovery::Service
              Properties: {Name: %3$s, NamespaceId: !Ref Private, HealthCheckCustomConfig: {FailureThreshold: 1}, ServiceAttributes: {k%4$d: v},
                DnsConfig: {NamespaceId: !Ref Private, RoutingPolicy: MULTIVALUE, DnsRecords: [{Type: A, TTL: %4$d}]} %1$s}
            Instance: {Type: AWS::ServiceDiscovery::Instance, Properties: {ServiceId: !Ref Service, InstanceAttributes: {AWS_INSTANCE_IPV4: 10.1.0.%4$d}}}
            """;
        ServiceDiscoveryClient map = stack.node.client(ServiceDiscoveryClient.builder());
        stack.deploy(
                template.formatted(
                        ", Description: old, Tags: [{Key: a, Value: b}]",
                        ", Properties: {DnsProperties: {SOA: {TTL: 99}}}",
                        "web",
                        10),
                "Private.HostedZoneId",
                "Service.Arn");
        assertThat(map.listNamespaces().namespaces())
                .extracting(NamespaceSummary::description)
                .containsExactly("old", "old", "old");
        assertThat(dns.getHostedZone(r -> r.id(stack.attribute("Private.HostedZoneId")))
                        .hostedZone()
                        .name())
                .isEqualTo("local.");
        String arn = stack.attribute("Service.Arn");

        stack.deploy(template.formatted("", "", "web", 20));
        assertThat(map.listNamespaces().namespaces())
                .allSatisfy(each -> assertThat(each.description()).isNullOrEmpty());
        assertThat(map.getNamespace(r -> r.id(stack.id("Private")))
                        .namespace()
                        .properties()
                        .dnsProperties()
                        .soa()
                        .ttl())
                .isEqualTo(15);
        Service service = map.getService(r -> r.id(stack.id("Service"))).service();
        assertThat(service)
                .extracting(
                        Service::arn,
                        Service::description,
                        each -> each.dnsConfig().dnsRecords().getFirst().ttl())
                .containsExactly(arn, null, 20L);
        assertThat(map.listTagsForResource(r -> r.resourceARN(arn)).tags()).isEmpty();
        assertThat(map.getServiceAttributes(r -> r.serviceId(service.id()))
                        .serviceAttributes()
                        .attributes())
                .containsOnlyKeys("k20");
        assertThat(map.listInstances(r -> r.serviceId(service.id())).instances())
                .extracting(each -> each.attributes().get("AWS_INSTANCE_IPV4"))
                .containsExactly("10.1.0.20");

        stack.deploy(template.formatted("", "", "api", 20));
        assertThat(map.listServices().services())
                .extracting(ServiceSummary::name, ServiceSummary::instanceCount)
                .containsExactly(tuple("api", 1));
        stack.delete();
        assertThat(map.listNamespaces().namespaces()).isEmpty();
        assertThat(dns.listHostedZones().hostedZones()).isEmpty();
    }

    private List<String> records() {
        return dns.listResourceRecordSets(r -> r.hostedZoneId(stack.id("Zone"))).resourceRecordSets().stream()
                .filter(set -> !set.name().equals("example.com."))
                .map(set -> set.name()
                        + ' '
                        + set.type()
                        + ' '
                        + set.resourceRecords().stream()
                                .map(ResourceRecord::value)
                                .collect(Collectors.joining(",")))
                .toList();
    }
}
