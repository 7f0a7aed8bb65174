package io.gantry.control.services.route53;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.route53.core.RenderedZone;
import io.gantry.control.services.route53.core.ZoneRenderer;
import io.gantry.control.services.route53.core.ZoneRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.AssociateVpcWithHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ChangeInfo;
import software.amazon.awssdk.services.route53.model.ChangeResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.ChangeStatus;
import software.amazon.awssdk.services.route53.model.ChangeTagsForResourceRequest;
import software.amazon.awssdk.services.route53.model.CreateHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DeleteHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.DisassociateVpcFromHostedZoneRequest;
import software.amazon.awssdk.services.route53.model.HostedZone;
import software.amazon.awssdk.services.route53.model.HostedZoneSummary;
import software.amazon.awssdk.services.route53.model.ListResourceRecordSetsRequest;
import software.amazon.awssdk.services.route53.model.RRType;
import software.amazon.awssdk.services.route53.model.ResourceRecord;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import software.amazon.awssdk.services.route53.model.Route53Exception;
import software.amazon.awssdk.services.route53.model.Tag;
import software.amazon.awssdk.services.route53.model.VPC;

final class Route53Test {
    private static final String OTHER_ACCOUNT = "222222222222";

    private TestNode node = new TestNode();
    private Route53Client dns = node.client(Route53Client.builder());
    private String zone = create("Example.com", null);
    private int references;

    private String create(String name, VPC vpc) {
        references++;
        return dns.createHostedZone(
                        r -> r.name(name).callerReference(name + references).vpc(vpc))
                .hostedZone()
                .id();
    }

    private VPC vpc(String region) {
        Ec2Client ec2 = node.client(Ec2Client.builder(), region, TestNode.ACCOUNT);
        return VPC.builder()
                .vpcRegion(region)
                .vpcId(ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16")).vpc().vpcId())
                .build();
    }

    private static ResourceRecordSet.Builder set(String name, String type, String... values) {
        return ResourceRecordSet.builder()
                .name(name)
                .type(type)
                .ttl(60L)
                .resourceRecords(Stream.of(values)
                        .map(value -> ResourceRecord.builder().value(value).build())
                        .toList());
    }

    private static ResourceRecordSet.Builder alias(String name, String zoneId, String target) {
        return ResourceRecordSet.builder()
                .name(name)
                .type("A")
                .aliasTarget(a -> a.hostedZoneId(zoneId).dnsName(target).evaluateTargetHealth(true));
    }

    private static Change change(String action, ResourceRecordSet.Builder set) {
        return Change.builder().action(action).resourceRecordSet(set.build()).build();
    }

    private ChangeInfo submit(Change... changes) {
        return dns.changeResourceRecordSets(r -> r.hostedZoneId(zone).changeBatch(b -> b.changes(changes)))
                .changeInfo();
    }

    private void assertInvalid(String message, Change... changes) {
        assertRejected("InvalidChangeBatch", message, () -> submit(changes));
    }

    private List<String> listed() {
        var all = new ArrayList<String>();
        var request = ListResourceRecordSetsRequest.builder().hostedZoneId(zone).maxItems("2");
        while (true) {
            var page = dns.listResourceRecordSets(request.build());
            page.resourceRecordSets()
                    .forEach(set -> all.add(set.name() + ' ' + set.type() + Objects.toString(set.setIdentifier(), "")));
            if (!page.isTruncated()) {
                return all;
            }
            request.startRecordName(page.nextRecordName())
                    .startRecordType(page.nextRecordType())
                    .startRecordIdentifier(page.nextRecordIdentifier());
        }
    }

    private ZoneRenderer renderer(String account) {
        return new ZoneRenderer(node.context.replica().state(), account, List.of());
    }

    private static List<String> addresses(List<RenderedZone> zones) {
        return zones.stream()
                .flatMap(each -> each.zone().records().stream())
                .filter(set -> set.type().equals("A"))
                .flatMap(set -> set.values().stream().map(value -> set.name() + ' ' + value))
                .toList();
    }

    @Test
    void listsRecordsInRoute53sOrderAcrossPagesAndSnapshots() throws IOException {
        ChangeInfo info = submit(
                change("CREATE", set("z.a.example.com", "A", "192.0.2.1")),
                change(
                        "CREATE",
                        set("B.example.com.", "A", "192.0.2.2")
                                .setIdentifier("2")
                                .weight(1L)),
                change(
                        "CREATE",
                        set("b.example.com", "A", "192.0.2.3")
                                .setIdentifier("1")
                                .weight(0L)),
                change("CREATE", set("*.example.com", "TXT", "\"a\" \"b\"")),
                change("UPSERT", set("example.com", "MX", "10 mail.example.com")));
        create("other.com", null);
        assertThat(dns.getChange(r -> r.id(info.id())).changeInfo().status()).isEqualTo(ChangeStatus.INSYNC);
        assertRejected("NoSuchChange", "C1", () -> dns.getChange(r -> r.id("C1")));

        dns = node.restored().client(Route53Client.builder());
        assertThat(listed())
                .containsExactly(
                        "example.com. MX",
                        "example.com. NS",
                        "example.com. SOA",
                        "\\052.example.com. TXT",
                        "z.a.example.com. A",
                        "b.example.com. A1",
                        "b.example.com. A2");
        assertThat(dns.getHostedZone(r -> r.id(zone)).hostedZone().resourceRecordSetCount())
                .isEqualTo(7);
    }

    @Test
    void aBatchIsAtomic() {
        Change create = change("CREATE", set("a.example.com", "A", "192.0.2.1", "192.0.2.2"));
        submit(create);
        assertInvalid(
                "[Tried to create resource record set [name='a.example.com.', type='A'] but it already exists]",
                change("CREATE", set("b.example.com", "A", "192.0.2.1")),
                create);
        assertInvalid("but it was not found", change("DELETE", set("b.example.com", "A", "192.0.2.1")));
        assertInvalid("values provided do not match", change("DELETE", set("a.example.com", "A", "192.0.2.1")));
        Change cname = change("CREATE", set("a.example.com", "CNAME", "example.net"));
        assertInvalid("conflicts with other records with the same DNS name in zone example.com.", cname);
        assertInvalid(
                "another routing policy",
                change(
                        "CREATE",
                        set("a.example.com", "A", "192.0.2.1")
                                .setIdentifier("x")
                                .weight(1L)));

        submit(change("DELETE", set("a.example.com", "A", "192.0.2.2", "192.0.2.1")), cname);
        assertThat(listed()).containsExactly("example.com. NS", "example.com. SOA", "a.example.com. CNAME");
        assertInvalid("a conflicting RRSet of type CNAME", create);
    }

    @ParameterizedTest
    @CsvSource({
        "a.example.org, A, 192.0.2.1, is not permitted in zone example.com.",
        "badexample.com, A, 192.0.2.1, is not permitted in zone example.com.",
        "example.com, CNAME, example.net, is not permitted at apex",
        "a..example.com, A, 192.0.2.1, empty label",
        "bücher.example.com, A, 192.0.2.1, Punycode",
        "a.example.com, A, 192.0.2, ARRDATAIllegalIPv4Address",
        "a.example.com, A, 192.0.2.1 192.0.2.2, ARRDATAIllegalIPv4Address",
        "a.example.com, TXT, bare, enclosed in quotation marks",
        "a.example.com, SRV, 1 1 70000 b.example.com, InvalidSRVValue",
        "a.example.com, MX, mail.example.com, InvalidMXValue"
    })
    void rejectsAMalformedRecord(String name, String type, String value, String message) {
        assertInvalid(message, change("CREATE", set(name, type, value)));
    }

    @Test
    @Fuzzing
    void anyRecordIsStoredOrRejected() {
        var random = new Random(1);
        List<String> words = List.of(
                "1", " ", " ", "a.", "\"", "\\", "\\052", "\\999", "(", ";", "#", "=", "*", "@", "é", "65536", "alpn",
                "::");
        Supplier<String> text = () -> random.ints(random.nextInt(7), 0, words.size())
                .mapToObj(words::get)
                .collect(Collectors.joining());
        List<RRType> types = List.copyOf(RRType.knownValues());
        int stored = 0;
        for (int round = 0; round < Fuzzer.rounds(500); round++) {
            String name = (round % 3 == 0 ? text.get() : "") + "n" + round % 1_000 + ".example.com";
            try {
                submit(change(
                        "UPSERT",
                        set(name, types.get(random.nextInt(types.size())).toString(), text.get())));
                stored++;
            } catch (Route53Exception rejected) {
                assertThat(rejected.awsErrorDetails().errorCode()).isEqualTo("InvalidChangeBatch");
            }
        }
        assertThat(stored).isPositive();
    }

    @Test
    void rejectsWhatWouldNotBeHonoredOrIsTooLarge() {
        assertRejected(
                "InvalidInput",
                "Only simple, weighted",
                () -> submit(change(
                        "CREATE",
                        set("a.example.com", "A", "192.0.2.1")
                                .setIdentifier("x")
                                .failover("PRIMARY"))));
        assertRejected(
                "InvalidInput",
                "Expected exactly one",
                () -> submit(
                        change("CREATE", set("a.example.com", "A", "192.0.2.1").ttl(null))));
        assertInvalid(
                "that target was not found",
                change("CREATE", alias("a.example.com", "Z2FDTNDATAQYW2", "d1.cloudfront.net")));
        assertInvalid("that target was not found", change("CREATE", alias("a.example.com", zone, "b.example.com")));

        String text = ("\"" + "x".repeat(247) + "\" ").repeat(16);
        IntFunction<Change[]> batch = first -> IntStream.range(first, first + 8)
                .mapToObj(i -> change("CREATE", set("n" + i + ".example.com", "TXT", text)))
                .toArray(Change[]::new);
        assertInvalid(
                "limit of 32000",
                Stream.concat(Stream.of(batch.apply(0)), Stream.of(batch.apply(8)))
                        .toArray(Change[]::new));
        assertRejected(
                "InvalidChangeBatch",
                "at most 2 MiB",
                () -> IntStream.range(0, 66).forEach(i -> submit(batch.apply(8 * i))));
    }

    @Test
    void aWriteIsRejectedIfAWorkerCouldNotHoldTheZones() {
        VPC first = vpc(TestNode.REGION);
        zone = create("example.com", first);
        String text = ("\"" + "x".repeat(247) + "\" ").repeat(16);
        IntFunction<Change> record = i -> change("CREATE", set("n" + i + ".example.com", "TXT", text));
        // 240 records of about 4,150 bytes fit eight times in 8 MiB, and not nine times.
        IntStream.range(0, 30)
                .forEach(i -> submit(
                        IntStream.range(8 * i, 8 * i + 8).mapToObj(record).toArray(Change[]::new)));
        IntStream.range(0, 7)
                .forEach(_ ->
                        dns.associateVPCWithHostedZone(r -> r.hostedZoneId(zone).vpc(vpc(TestNode.REGION))));
        VPC ninth = vpc(TestNode.REGION);
        assertRejected(
                "LimitsExceeded",
                "it may use 8192 KiB",
                () -> dns.associateVPCWithHostedZone(r -> r.hostedZoneId(zone).vpc(ninth)));
        assertRejected(
                "InvalidChangeBatch",
                "once for each VPC",
                () -> IntStream.range(240, 260).forEach(i -> submit(record.apply(i))));

        submit(change("DELETE", set("n0.example.com", "TXT", text)), record.apply(300));
    }

    @Test
    void aZoneKeepsItsSoaAndNsAndIsDeletedOnlyWhenEmpty() {
        ResourceRecordSet ns = dns.listResourceRecordSets(r -> r.hostedZoneId(zone))
                .resourceRecordSets()
                .getFirst();
        assertInvalid("at least one NS record", change("DELETE", ns.toBuilder()));
        submit(
                change("DELETE", ns.toBuilder()),
                change("CREATE", set("example.com", "NS", "ns.example.net")),
                change("CREATE", set("a.example.com", "A", "192.0.2.1")));
        assertThat(listed()).hasSize(3);
        assertRejected("HostedZoneNotEmpty", "non-required", () -> dns.deleteHostedZone(r -> r.id(zone)));

        submit(change("DELETE", set("a.example.com", "A", "192.0.2.1")));
        dns.deleteHostedZone(r -> r.id(zone));
        assertRejected("NoSuchHostedZone", "No hosted zone", () -> dns.getHostedZone(r -> r.id(zone)));
    }

    @Test
    void listsZonesByNameAndRejectsInvalidOnes() {
        create("a.org", null);
        create("sub.example.com", null);
        assertThat(dns.listHostedZonesPaginator(r -> r.maxItems("1")).hostedZones())
                .hasSize(3);
        var page = dns.listHostedZonesByName(r -> r.dnsName("example.com").maxItems("2"));
        assertThat(page.hostedZones()).extracting(HostedZone::name).containsExactly("example.com.", "sub.example.com.");
        assertThat(page.nextDNSName()).isEqualTo("a.org.");
        assertRejected(
                "HostedZoneAlreadyExists",
                "caller reference",
                () -> dns.createHostedZone(r -> r.name("b.org")
                        .callerReference(page.hostedZones().getFirst().callerReference())));
        assertRejected("InvalidDomainName", "wildcard", () -> create("*.b.org", null));
    }

    @Test
    void aPrivateZoneIsRenderedOnlyForItsVpcs() {
        VPC first = vpc(TestNode.REGION);
        VPC second = vpc("eu-west-3");
        assertRejected(
                "PublicZoneVPCAssociation",
                "public",
                () -> dns.associateVPCWithHostedZone(r -> r.hostedZoneId(zone).vpc(first)));
        zone = create("app.internal", first);
        submit(change("CREATE", set("db.app.internal", "A", "10.0.0.5")));
        assertRejected("ConflictingDomainExists", first.vpcId(), () -> create("app.internal", first));
        assertRejected(
                "InvalidVPCId",
                "eu-west-3",
                () -> create(
                        "b.internal", first.toBuilder().vpcRegion("eu-west-3").build()));

        dns.associateVPCWithHostedZone(r -> r.hostedZoneId(zone).vpc(second));
        dns.disassociateVPCFromHostedZone(r -> r.hostedZoneId(zone).vpc(first));
        assertRejected(
                "LastVPCAssociation",
                "last",
                () -> dns.disassociateVPCFromHostedZone(
                        r -> r.hostedZoneId(zone).vpc(second)));
        assertThat(dns.getHostedZone(r -> r.id(zone)).vpCs()).containsExactly(second);
        assertThat(dns.listHostedZonesByVPC(r -> r.vpcId(second.vpcId()).vpcRegion("eu-west-3"))
                        .hostedZoneSummaries())
                .extracting(HostedZoneSummary::name)
                .containsExactly("app.internal.");

        var associated = new ZoneRow.Vpc("eu-west-3", second.vpcId());
        assertThat(addresses(renderer(TestNode.ACCOUNT).privateZones(associated)))
                .containsExactly("db.app.internal. 10.0.0.5");
        assertThat(renderer(TestNode.ACCOUNT).privateZones(new ZoneRow.Vpc(TestNode.REGION, first.vpcId())))
                .isEmpty();
        assertThat(renderer(OTHER_ACCOUNT).privateZones(associated)).isEmpty();
        assertThat(renderer(TestNode.ACCOUNT).published("192.0.2.53"))
                .extracting(each -> each.zone().name())
                .containsExactly("example.com.");
    }

    private LoadBalancer balancer(String region) {
        List<String> subnets =
                node.client(Ec2Client.builder(), region, TestNode.ACCOUNT).describeSubnets().subnets().stream()
                        .map(Subnet::subnetId)
                        .toList();
        return node.client(ElasticLoadBalancingV2Client.builder(), region, TestNode.ACCOUNT)
                .createLoadBalancer(r -> r.name("Web").subnets(subnets))
                .loadBalancers()
                .getFirst();
    }

    @Test
    void aliasesAndCnamesLeadToABalancerWithoutAName() {
        LoadBalancer balancer = balancer("eu-west-3");
        submit(
                change(
                        "CREATE",
                        alias("example.com", balancer.canonicalHostedZoneId(), "dualstack." + balancer.dnsName())),
                change("CREATE", set("www.example.com", "CNAME", balancer.dnsName())));
        assertThat(addresses(renderer(TestNode.ACCOUNT).publicZones()))
                .containsExactly("example.com. 127.77.0.1", "www.example.com. 127.77.0.1");

        node.client(ElasticLoadBalancingV2Client.builder(), "eu-west-3", TestNode.ACCOUNT)
                .deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        assertThat(addresses(renderer(TestNode.ACCOUNT).publicZones())).isEmpty();
    }

    @Test
    void balancersHaveNamesInTheConfiguredDomain() {
        node = new TestNode(State.EMPTY, NodeContext.Storage.inMemory(), "lb.test");
        dns = node.client(Route53Client.builder());
        zone = create("lb.test", null);
        LoadBalancer balancer = balancer(TestNode.REGION);
        assertThat(balancer.dnsName()).matches("web-[0-9a-f]{16}\\.lb\\.test");
        submit(change("CREATE", alias("shop.lb.test", balancer.canonicalHostedZoneId(), balancer.dnsName())));

        assertThat(addresses(renderer(TestNode.ACCOUNT).published("192.0.2.53")))
                .contains(
                        balancer.dnsName() + ". 127.77.0.1",
                        "shop.lb.test. 127.77.0.1",
                        "gantry-ns1.lb.test. 192.0.2.53");
        assertThat(renderer(OTHER_ACCOUNT).published("192.0.2.53")).isEmpty();
    }

    @Test
    void aRetriedChangeSucceedsAndTakesEffectOnce() {
        VPC first = vpc(TestNode.REGION);
        VPC second = vpc(TestNode.REGION);
        sendTwice(CreateHostedZoneRequest.builder()
                .name("a.org")
                .callerReference("a")
                .vpc(first)
                .build());
        assertThat(dns.listHostedZones().hostedZones()).hasSize(2);

        var created =
                dns.listHostedZonesByName(r -> r.dnsName("a.org")).hostedZones().getFirst();
        String id = created.id().replace("/hostedzone/", "");
        sendTwice(AssociateVpcWithHostedZoneRequest.builder()
                .hostedZoneId(id)
                .vpc(second)
                .build());
        sendTwice(DisassociateVpcFromHostedZoneRequest.builder()
                .hostedZoneId(id)
                .vpc(first)
                .build());
        assertThat(dns.getHostedZone(r -> r.id(id)).vpCs()).containsExactly(second);

        sendTwice(DeleteHostedZoneRequest.builder().id(id).build());
        assertThat(dns.listHostedZones().hostedZones()).hasSize(1);

        Change create = change("CREATE", set("a.example.com", "A", "192.0.2.1"));
        sendTwice(ChangeResourceRecordSetsRequest.builder()
                .hostedZoneId(zone)
                .changeBatch(b -> b.changes(create))
                .build());
        assertThat(listed()).containsOnlyOnce("a.example.com. A");
    }

    private void sendTwice(SdkPojo request) {
        var caller = new Identity(TestNode.ACCOUNT, TestNode.REGION, "route53");
        for (int attempt = 0; attempt < 2; attempt++) {
            node.dispatcher.call(caller, request, Map.of("amz-sdk-invocation-id", "repeated"));
        }
    }

    @Test
    void aConditionOnTagsGrantsNothing() {
        var tag = Tag.builder().key("team").value("team").build();
        var change = ChangeTagsForResourceRequest.builder()
                .resourceType("hostedzone")
                .resourceId(zone)
                .addTags(tag)
                .removeTagKeys("team")
                .build();
        dns.changeTagsForResource(change);
        for (String key : List.of("aws:ResourceTag/team", "aws:RequestTag/team", "aws:TagKeys")) {
            var user = node.client(Route53Client.builder(), TestNode.REGION, TestUsers.allowedIf(node, key, "team"));
            assertThatThrownBy(() -> user.changeTagsForResource(change), key).hasMessageContaining("not authorized");
        }
    }
}
