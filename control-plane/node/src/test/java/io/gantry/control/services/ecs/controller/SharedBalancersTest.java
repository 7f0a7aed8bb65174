package io.gantry.control.services.ecs.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.SharedPort;
import io.gantry.control.TestNode;
import io.gantry.control.admin.DnsRecords;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.live.LiveStore;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.acm.core.AcmeDomain;
import io.gantry.control.services.ecs.agent.NetworkRenderer;
import io.gantry.control.services.ecs.agent.WorkerStates;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.ResourceRecordSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Balancers on the addresses of workers that only register. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class SharedBalancersTest {
    private static final String OTHER = "111122223333";

    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final List<WorkerId> workers = new ArrayList<>();
    private int counter;

    private WorkerId worker(String addresses, String... more) {
        ecs.createCluster(r -> r.clusterName("default"));
        var attributes = new HashMap<>(BalancerAddress.attributes(Stream.of(addresses.split(",", -1))
                .filter(each -> !each.isEmpty())
                .map(BalancerAddress::parse)
                .toList()));
        attributes.put(VpcNetwork.TUNNEL_ATTRIBUTE, "10.9.0." + ++counter + ":8703");
        for (int i = 0; i < more.length; i += 2) {
            attributes.put(more[i], more[i + 1]);
        }
        String arn = ecs.registerContainerInstance(r -> r.cluster("default")
                        .totalResources(Stream.of("CPU", "MEMORY")
                                .map(name -> Resource.builder()
                                        .name(name)
                                        .type("INTEGER")
                                        .integerValue(1024)
                                        .build())
                                .toList())
                        .attributes(attributes.entrySet().stream()
                                .map(each -> Attribute.builder()
                                        .name(each.getKey())
                                        .value(each.getValue())
                                        .build())
                                .toList()))
                .containerInstance()
                .containerInstanceArn();
        WorkerId id = WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        workers.add(id);
        pass(1);
        return id;
    }

    /** Advances the time, with heartbeats and with reports that every new balancer node serves. */
    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            node.log
                    .ecs()
                    .workers()
                    .forEach((id, worker) -> node.context
                            .live()
                            .heartbeats(Map.of(
                                    id, new LiveStore.Heartbeat(worker.session(), "n1", node.time.nowMillis()))));
            node.time.advance(Duration.ofMillis(500));
            BalancerNodes.placements(node.log.state())
                    .forEach(placement -> placement.nodes().stream()
                            .filter(each ->
                                    node.log.state().in(placement.region()).get(BalancerNodes.STATUS, each.id())
                                            == null)
                            .forEach(each -> report(placement, each, null)));
            node.time.advance(Duration.ofMillis(500));
        }
    }

    private void report(Placement placement, Placement.Node from, String error) {
        node.submit(new Command.Within(
                placement.region(), new BalancerNodes.ReportNode(from.id(), error, List.of(), List.of())));
    }

    private static String account(LoadBalancer balancer) {
        return balancer.loadBalancerArn().split(":", -1)[4];
    }

    private ElasticLoadBalancingV2Client elb(String account) {
        return node.client(ElasticLoadBalancingV2Client.builder(), "us-east-1", account);
    }

    private LoadBalancer create(String account, String type, String scheme, String addressType) {
        List<String> subnets =
                node.client(Ec2Client.builder(), "us-east-1", account).describeSubnets().subnets().stream()
                        .map(Subnet::subnetId)
                        .limit(2)
                        .toList();
        return elb(account)
                .createLoadBalancer(r -> r.name("b" + ++counter)
                        .type(type)
                        .scheme(scheme)
                        .ipAddressType(addressType)
                        .subnets(subnets))
                .loadBalancers()
                .getFirst();
    }

    private LoadBalancer create(String type) {
        return create(TestNode.ACCOUNT, type, "internet-facing", "ipv4");
    }

    private String listen(LoadBalancer balancer, String protocol, int port) {
        var elb = elb(account(balancer));
        String group = elb.createTargetGroup(r -> r.name("g" + ++counter)
                        .vpcId(balancer.vpcId())
                        .targetType("ip")
                        .protocol(protocol)
                        .port(80))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
        return elb.createListener(r -> r.loadBalancerArn(balancer.loadBalancerArn())
                        .protocol(protocol)
                        .port(port)
                        .defaultActions(a -> a.type("forward").targetGroupArn(group)))
                .listeners()
                .getFirst()
                .listenerArn();
    }

    private void tag(LoadBalancer balancer, String names) {
        elb(account(balancer))
                .addTags(r -> r.resourceArns(balancer.loadBalancerArn())
                        .tags(t -> t.key("gantry:hostnames").value(names)));
        pass(1);
    }

    private String reason(LoadBalancer balancer) {
        return elb(account(balancer))
                .describeLoadBalancers(r -> r.loadBalancerArns(balancer.loadBalancerArn()))
                .loadBalancers()
                .getFirst()
                .state()
                .reason();
    }

    private Placement placement(LoadBalancer balancer) {
        return node.log.state().get(BalancerNodes.PLACEMENTS, balancer.loadBalancerArn());
    }

    private GantryNetworkMessage sentTo(WorkerId worker) {
        return new NetworkRenderer(new CertificateKeys(node.context.keyring()))
                .render(
                        node.log.state(),
                        WorkerStates.of(node.log.state(), worker),
                        node.log.ecs().workers().get(worker))
                .message();
    }

    private BalancerNode sentTo(WorkerId worker, LoadBalancer balancer) {
        return sentTo(worker).balancers().stream()
                .filter(each -> each.config().arn().equals(balancer.loadBalancerArn()))
                .findFirst()
                .orElse(null);
    }

    private List<String> names(LoadBalancer balancer) {
        return sentTo(workers.getFirst(), balancer).shared().names();
    }

    /** What the first worker's name server has. */
    private List<String> resolve(String name, String type) {
        DnsConfig dns = sentTo(workers.getFirst()).dns();
        return dns.select(dns.published()).stream()
                .flatMap(zone -> zone.records().stream())
                .filter(set -> set.name().equals(name + '.') && set.type().equals(type))
                .flatMap(set -> set.values().stream())
                .toList();
    }

    private void threeWorkers() {
        worker("192.0.2.1=10.0.0.1,2001:db8::1", DnsConfig.LISTENER_ATTRIBUTE, "10.0.0.1:53");
        worker("192.0.2.2", DnsConfig.LISTENER_ATTRIBUTE, "192.0.2.2:53");
        worker("192.0.2.3");
    }

    @Test
    void theRecordsForAnotherProviderHavePublicAddressesAndNamesOnly() {
        threeWorkers();
        LoadBalancer shop = create(TestNode.ACCOUNT, "application", "internet-facing", "dualstack");
        tag(shop, ".shop.test");
        var route53 = node.client(Route53Client.builder());
        route53.createHostedZone(r -> r.name("public.test").callerReference("one"));
        route53.createHostedZone(r -> r.name("private.test")
                .callerReference("two")
                .vpc(vpc -> vpc.vpcId(shop.vpcId()).vpcRegion("us-east-1")));
        pass(2);

        JsonNode answer =
                new DnsRecords(node.context.replica(), "lb.test").answer(JsonNodeFactory.instance.objectNode());
        assertThat(answer.path("zones"))
                .map(zone -> zone.path("name").asString())
                .containsExactly("lb.test", "public.test");
        assertThat(answer.at("/zones/1/records"))
                .map(SharedBalancersTest::line)
                .containsExactly(
                        "public.test. NS gantry-ns1.public.test.", "public.test. NS gantry-ns2.public.test.",
                        "gantry-ns1.public.test. A 192.0.2.1", "gantry-ns2.public.test. A 192.0.2.2");
        assertThat(answer.at("/balancers/0/name").asString()).isEqualTo(shop.loadBalancerName());
        assertThat(answer.at("/balancers/0/records"))
                .map(SharedBalancersTest::line)
                .containsExactly(
                        "*.shop.test. A 192.0.2.1",
                        "*.shop.test. A 192.0.2.2",
                        "*.shop.test. A 192.0.2.3",
                        "*.shop.test. AAAA 2001:db8::1");
    }

    private static String line(JsonNode record) {
        return String.join(
                " ",
                record.path("name").asString(),
                record.path("type").asString(),
                record.path("value").asString());
    }

    @Test
    void everyWorkerServesAnInternetFacingBalancerUnderTheNamesThatLeadToIt() {
        threeWorkers();
        LoadBalancer shop = create(TestNode.ACCOUNT, "application", "internet-facing", "dualstack");
        LoadBalancer plain = create("application");
        LoadBalancer internal = create(TestNode.ACCOUNT, "application", "internal", "ipv4");
        listen(shop, "HTTP", 80);
        zone(
                TestNode.ACCOUNT,
                "shop.test",
                alias("shop.test", "A", shop),
                alias("shop.test", "AAAA", shop),
                alias("*.cdn.shop.test", "A", shop),
                cname("www.shop.test", "shop.test"),
                cname("plain.shop.test", plain.dnsName()));
        tag(shop, "Elsewhere.test.  .wild.test not/a/name");
        pass(1);

        assertThat(shop.dnsName()).endsWith(".elb.gantry.internal").isNotEqualTo(plain.dnsName());
        assertThat(placement(shop).nodes())
                .extracting(Placement.Node::worker)
                .containsExactlyInAnyOrderElementsOf(workers);
        assertThat(placement(internal).nodes()).isEmpty();
        assertThat(names(shop))
                .containsExactlyInAnyOrder(
                        shop.dnsName(),
                        "shop.test",
                        "www.shop.test",
                        "*.cdn.shop.test",
                        "elsewhere.test",
                        "*.wild.test");
        assertThat(reason(shop)).contains("'not/a/name' is not a host name");
        assertThat(resolve("shop.test", "A")).containsExactly("192.0.2.1", "192.0.2.2", "192.0.2.3");
        assertThat(resolve("shop.test", "AAAA")).containsExactly("2001:db8::1");
        assertThat(resolve("plain.shop.test", "A")).hasSize(3);
        assertThat(resolve("plain.shop.test", "AAAA")).isEmpty();
        assertThat(resolve("gantry-ns3.shop.test", "A")).containsExactly("192.0.2.1", "192.0.2.2");
        assertThat(sentTo(workers.getFirst()).dns().checks())
                .hasSize(5)
                .contains(new DnsConfig.Check("192.0.2.1", "10.0.0.1", 80));

        report(placement(shop), placement(shop).nodeOn(workers.getLast()), "port in use");
        pass(1);
        assertThat(resolve("shop.test", "A")).containsExactly("192.0.2.1", "192.0.2.2");
    }

    private void zone(String account, String name, ResourceRecordSet... sets) {
        var route53 = node.client(Route53Client.builder(), "us-east-1", account);
        String zone = route53.createHostedZone(r -> r.name(name).callerReference(name))
                .hostedZone()
                .id();
        for (ResourceRecordSet set : sets) {
            route53.changeResourceRecordSets(r -> r.hostedZoneId(zone)
                    .changeBatch(b -> b.changes(c -> c.action("CREATE").resourceRecordSet(set))));
        }
        pass(1);
    }

    @Test
    void aHostedZoneReservesItsNamesForItsAccount() {
        worker("192.0.2.1", FargatePool.ATTRIBUTE, "containers", FargatePool.ACCOUNT_ATTRIBUTE + OTHER, "true");
        LoadBalancer foreign = create(OTHER, "application", "internet-facing", "ipv4");
        LoadBalancer shop = create("application");
        zone(TestNode.ACCOUNT, "eu.shop.test");
        zone(OTHER, "eu.shop.test", alias("pay.eu.shop.test", "A", foreign));
        zone(OTHER, "blog.test", alias("own.blog.test", "A", foreign));

        tag(foreign, ".shop.test www.eu.shop.test us.shop.test");
        tag(shop, "www.eu.shop.test www.blog.test own.blog.test");

        assertThat(names(foreign)).containsExactly(foreign.dnsName(), "own.blog.test", "us.shop.test");
        assertThat(reason(foreign)).contains("pay.eu.shop.test is in a domain of account " + TestNode.ACCOUNT);
        assertThat(names(shop)).containsExactly(shop.dnsName(), "www.blog.test", "www.eu.shop.test");
        var assigned = new DomainOwners(
                node.log.state(),
                List.of(new AcmeDomain(null, "corp.test"), new AcmeDomain(OTHER, "app.eu.shop.test")));
        assertThat(assigned.otherOwner("www.corp.test", OTHER)).isEqualTo(TestNode.ACCOUNT);
        assertThat(assigned.otherOwner("*.app.eu.shop.test", OTHER)).isNull();
        assertThat(assigned.otherOwner("app.eu.shop.test", TestNode.ACCOUNT)).isEqualTo(OTHER);
    }

    private static ResourceRecordSet alias(String name, String type, LoadBalancer balancer) {
        return ResourceRecordSet.builder()
                .name(name)
                .type(type)
                .aliasTarget(a -> a.dnsName("dualstack." + balancer.dnsName())
                        .hostedZoneId(balancer.canonicalHostedZoneId())
                        .evaluateTargetHealth(false))
                .build();
    }

    private static ResourceRecordSet cname(String name, String target) {
        return ResourceRecordSet.builder()
                .name(name)
                .type("CNAME")
                .ttl(60L)
                .resourceRecords(v -> v.value(target))
                .build();
    }

    @Test
    void aPlainPortHasOneOwner() {
        threeWorkers();
        LoadBalancer web = create("application");
        LoadBalancer first = create("network");
        LoadBalancer second = create("network");
        listen(web, "HTTP", 80);
        listen(create("application"), "HTTP", 80);
        String listener = listen(first, "TCP", 5432);
        listen(second, "UDP", 80);

        assertThatThrownBy(() -> listen(second, "TCP_UDP", 5432)).hasMessageContaining(first.loadBalancerArn());
        assertThatThrownBy(() -> listen(web, "HTTP", 5432)).hasMessageContaining(first.loadBalancerArn());
        assertThatThrownBy(() -> listen(first, "TCP", 80)).hasMessageContaining("is used by");
        assertThatThrownBy(() -> listen(first, "TCP", 22)).hasMessageContaining("reserved");
        elb(TestNode.ACCOUNT).deleteListener(r -> r.listenerArn(listener));
        listen(second, "TCP", 5432);
        pass(1);
        assertThat(sentTo(workers.getFirst(), second).shared().ports())
                .extracting(SharedPort::number)
                .containsExactlyInAnyOrder(80, 5432);
    }

    @Test
    void anOlderBalancerOfAnotherAccountTakesNoNameOrPort() {
        worker("192.0.2.1", FargatePool.ATTRIBUTE, "containers", FargatePool.ACCOUNT_ATTRIBUTE + OTHER, "true");
        LoadBalancer foreign = create(OTHER, "application", "internet-facing", "ipv4");
        LoadBalancer shop = create("network");
        listen(shop, "TCP", 443);
        tag(shop, "www.shop.test .cdn.test");

        tag(foreign, "www.shop.test .shop.test a.b.cdn.test own.test " + shop.dnsName());

        assertThat(names(foreign)).containsExactly(foreign.dnsName(), "own.test");
        assertThat(reason(foreign))
                .contains("The name www.shop.test belongs to a load balancer of account " + TestNode.ACCOUNT)
                .doesNotContain(shop.loadBalancerArn());
        assertThatThrownBy(() -> listen(foreign, "HTTP", 443)).hasMessageContaining("account " + TestNode.ACCOUNT);
        elb(TestNode.ACCOUNT).deleteLoadBalancer(r -> r.loadBalancerArn(shop.loadBalancerArn()));
        pass(1);
        assertThat(names(foreign)).contains("www.shop.test", "*.shop.test", "a.b.cdn.test");
    }

    @Test
    void aDrainedWorkerLeavesTheNamesBeforeItStopsListening() {
        threeWorkers();
        LoadBalancer shop = create("application");
        listen(shop, "HTTP", 80);
        pass(60);

        node.submit(new InstanceCommand.DrainWorker(workers.getLast(), 0, null));
        pass(20);
        assertThat(resolve(shop.dnsName(), "A")).containsExactly("192.0.2.1", "192.0.2.2");
        assertThat(sentTo(workers.getLast(), shop).config().listeners()).hasSize(1);
        pass(15);
        assertThat(sentTo(workers.getLast(), shop).config().listeners()).isEmpty();
        pass(30);
        assertThat(sentTo(workers.getLast(), shop)).isNull();

        workers.forEach(worker -> node.submit(new InstanceCommand.DrainWorker(worker, 0, null)));
        pass(90);
        assertThat(placement(shop).nodes()).as("the last ones stay").hasSize(2).noneMatch(Placement.Node::retired);
        assertThat(resolve(shop.dnsName(), "A")).containsExactly("192.0.2.1", "192.0.2.2");
    }

    @Test
    void balancersOfARangeKeepTheirAddressesWhenAWorkerSharesItsOwn() {
        WorkerId lan =
                worker("", BalancerNode.RANGE_ATTRIBUTE, "10.9.0.224/28", DnsConfig.LISTENER_ATTRIBUTE, "10.9.0.1:53");
        List<LoadBalancer> balancers = List.of(create("network"), create("network"));
        listen(balancers.getFirst(), "TCP", 5432);
        WorkerId edge = worker("192.0.2.1");
        listen(balancers.getLast(), "TCP", 5432);
        pass(1);

        for (LoadBalancer each : balancers) {
            assertThat(sentTo(lan, each).address()).isEqualTo(each.dnsName());
            assertThat(sentTo(lan, each).shared()).isNull();
            assertThat(sentTo(edge, each).address()).isEmpty();
        }
        assertThat(balancers)
                .flatMap(each -> sentTo(edge, each).shared().ports())
                .hasSize(1);
        assertThat(balancers)
                .map(this::reason)
                .filteredOn(Objects::nonNull)
                .singleElement()
                .asString()
                .contains("Port 5432");
        zone(
                TestNode.ACCOUNT,
                "db.test",
                alias("one.db.test", "A", balancers.getFirst()),
                alias("two.db.test", "A", balancers.getLast()));
        assertThat(resolve("one.db.test", "A")).containsExactly("192.0.2.1");
        assertThat(resolve("two.db.test", "A"))
                .containsExactly(balancers.getLast().dnsName());
    }
}
