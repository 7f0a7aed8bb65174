package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command.SetPolicy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.acm.CertificateKeys;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.elb.ElbFixture;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Compatibility;
import software.amazon.awssdk.services.ecs.model.ServiceConnectConfiguration;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.servicediscovery.ServiceDiscoveryClient;
import software.amazon.awssdk.services.servicediscovery.model.Service;

/** Workers follow random changes of services behind balancers, with discovery and Service Connect. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class NetworkUpdatesTest {
    private static final int SERVICES = 4;

    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private final Ec2Client ec2 = fixture.ec2;
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final EcsClient elsewhere = node.client(EcsClient.builder(), "eu-west-1", TestNode.ACCOUNT);
    private final ServiceDiscoveryClient cloudMap = node.client(ServiceDiscoveryClient.builder());
    private final Route53Client route53 = node.client(Route53Client.builder());
    private final List<Sessions> nodes = new ArrayList<>();
    private final List<FakeNetworkWorker> workers = new ArrayList<>();
    private final List<String> groups = new ArrayList<>();
    private final Set<String> seen = new TreeSet<>();
    private String balancer;
    private String gateway;
    private boolean routed;
    private String zone;
    private String manual;
    private String peerVpc;
    private String peerSubnet;
    private int counter;

    @BeforeEach
    void install() {
        nodes.add(node.logic.ecs().sessions());
        nodes.add(new Sessions(node.log, node.log, node.context.live(), node.time, node.time, "n1"));
        nodes.getLast().start();
        cloudMap.createPrivateDnsNamespace(r -> r.name("shop.test").vpc(fixture.vpc));
        String namespace =
                cloudMap.listNamespaces(_ -> {}).namespaces().getFirst().id();
        zone = route53.createHostedZone(r -> r.name("example.test").callerReference("one"))
                .hostedZone()
                .id();
        manual = discoveryService(namespace, "manual").id();
        for (EcsClient region : List.of(ecs, elsewhere)) {
            region.createCluster(r -> r.clusterName("default").serviceConnectDefaults(d -> d.namespace("mesh")));
            region.registerTaskDefinition(r -> r.family("web")
                    .networkMode("awsvpc")
                    .requiresCompatibilities(Compatibility.FARGATE)
                    .cpu("256")
                    .memory("512")
                    .containerDefinitions(c -> c.name("main")
                            .image("web")
                            .portMappings(p -> p.name("web").containerPort(8080))));
        }
        ecs.registerTaskDefinition(r -> r.family("bridged")
                .containerDefinitions(c -> c.name("main")
                        .image("web")
                        .memory(16)
                        .portMappings(p -> p.name("web").containerPort(8080))));
        for (int i = 1; i <= 6; i++) {
            workers.add(new FakeNetworkWorker(node, i));
            workers.getLast().connect(nodes.get(i % 2));
        }
        balancer = fixture.balancer("web", "application");
        for (int i = 0; i < SERVICES; i++) {
            createService(i, namespace);
        }
        ecs.createService(r -> r.serviceName("bridged")
                .taskDefinition("bridged")
                .desiredCount(0)
                .serviceConnectConfiguration(serving("bridged")));
        String subnet = node.client(Ec2Client.builder(), "eu-west-1", TestNode.ACCOUNT)
                .describeSubnets()
                .subnets()
                .getFirst()
                .subnetId();
        elsewhere.createService(r -> r.serviceName("far")
                .taskDefinition("web")
                .launchType("FARGATE")
                .desiredCount(0)
                .networkConfiguration(n -> n.awsvpcConfiguration(a -> a.subnets(subnet)))
                .serviceConnectConfiguration(serving("far")));
        peerVpc = ec2.createVpc(r -> r.cidrBlock("10.1.0.0/16")).vpc().vpcId();
        peerSubnet = ec2.createSubnet(r -> r.vpcId(peerVpc).cidrBlock("10.1.0.0/20"))
                .subnet()
                .subnetId();
        ecs.createService(r -> r.serviceName("peer")
                .taskDefinition("web")
                .launchType("FARGATE")
                .desiredCount(0)
                .networkConfiguration(n -> n.awsvpcConfiguration(a -> a.subnets(peerSubnet)))
                .serviceConnectConfiguration(serving("peer")));
        pass(2_000);
    }

    private Service discoveryService(String namespace, String name) {
        return cloudMap.createService(r -> r.namespaceId(namespace)
                        .name(name)
                        .healthCheckCustomConfig(_ -> {})
                        .dnsConfig(d -> d.dnsRecords(
                                each -> each.type("A").ttl(10L),
                                each -> each.type("SRV").ttl(10L))))
                .service();
    }

    private static ServiceConnectConfiguration serving(String name) {
        return ServiceConnectConfiguration.builder()
                .enabled(true)
                .services(s -> s.portName("web").discoveryName(name).clientAliases(a -> a.port(80)))
                .build();
    }

    private void createService(int number, String namespace) {
        String name = "s" + number;
        String targets = fixture.group(name);
        fixture.elb.modifyTargetGroupAttributes(r -> r.targetGroupArn(targets)
                .attributes(a -> a.key("deregistration_delay.timeout_seconds").value("2")));
        fixture.elb.createListener(r -> r.loadBalancerArn(balancer)
                .protocol("HTTP")
                .port(80 + number)
                .defaultActions(ElbFixture.forward(targets)));
        groups.add(ec2.createSecurityGroup(
                        r -> r.vpcId(fixture.vpc).groupName(name).description(name))
                .groupId());
        String registry = discoveryService(namespace, name).arn();
        ecs.createService(r -> r.serviceName(name)
                .taskDefinition("web")
                .launchType("FARGATE")
                .desiredCount(number)
                .networkConfiguration(n ->
                        n.awsvpcConfiguration(a -> a.subnets(fixture.subnets).securityGroups(groups.get(number))))
                .loadBalancers(
                        l -> l.targetGroupArn(targets).containerName("main").containerPort(8080))
                .serviceRegistries(s -> s.registryArn(registry).port(8080))
                .serviceConnectConfiguration(number % 2 == 0 ? serving(name) : null));
    }

    private void pass(int millis) {
        node.time.advance(Duration.ofMillis(millis));
    }

    private void change(Random random) {
        String service = "s" + random.nextInt(SERVICES);
        int number = ++counter;
        switch (random.nextInt(19)) {
            case 0 -> ecs.updateService(r -> r.service(service).forceNewDeployment(true));
            case 1 ->
                ecs.listTasks(r -> r.serviceName(service)).taskArns().stream()
                        .limit(1)
                        .forEach(task -> ecs.stopTask(r -> r.task(task)));
            case 2 ->
                ec2.authorizeSecurityGroupIngress(r -> r.groupId(pick(groups, random))
                        .ipPermissions(p -> p.ipProtocol("tcp")
                                .fromPort(number)
                                .toPort(number)
                                .userIdGroupPairs(g -> g.groupId(pick(groups, random)))));
            case 3 ->
                route53.changeResourceRecordSets(r -> r.hostedZoneId(zone)
                        .changeBatch(b -> b.changes(c -> c.action("UPSERT")
                                .resourceRecordSet(s -> s.name(service + ".example.test")
                                        .type("TXT")
                                        .ttl(60L)
                                        .resourceRecords(v -> v.value("\"" + number + '"'))))));
            case 4, 5 ->
                cloudMap.registerInstance(r -> r.serviceId(manual)
                        .instanceId("i" + random.nextInt(2))
                        .attributes(Map.of(
                                "AWS_INSTANCE_IPV4",
                                "10.9.0." + random.nextInt(3),
                                "AWS_INSTANCE_PORT",
                                "80",
                                "AWS_INIT_HEALTH_STATUS",
                                random.nextBoolean() ? "HEALTHY" : "UNHEALTHY")));
            case 6 -> node.submit(new SetPolicy(node.log.state().policy().withTrafficEncryption(random.nextBoolean())));
            case 7 -> elsewhere.updateService(r -> r.service("far").desiredCount(random.nextInt(4)));
            case 8 -> ecs.updateService(r -> r.service("bridged").desiredCount(random.nextInt(3)));
            case 9 -> ecs.updateService(r -> r.service("peer").desiredCount(random.nextInt(3)));
            case 10 -> togglePeering();
            case 13 -> toggleGateway();
            case 14 ->
                fixture.elb.createListener(r -> r.loadBalancerArn(balancer)
                        .protocol("HTTP")
                        .port(1_000 + number)
                        .defaultActions(a -> a.type("fixed-response").fixedResponseConfig(f -> f.statusCode("200"))));
            case 15 ->
                node.submit(new BalancerNodes.ReportNode(
                        pick(
                                        node.log
                                                .state()
                                                .get(BalancerNodes.PLACEMENTS, balancer)
                                                .nodes(),
                                        random)
                                .id(),
                        random.nextBoolean() ? null : "port in use",
                        List.of(),
                        List.of()));
            case 11 ->
                node.submit(new Targets.ReportHealth(node.log
                        .state()
                        .get(Targets.TABLE)
                        .values()
                        .map(target -> new TargetReport(target.registrationKey(), true, null, null))
                        .toList()));
            case 12 ->
                ecs.updateService(r -> r.service(service)
                        .serviceConnectConfiguration(
                                random.nextBoolean()
                                        ? serving(service + '-' + number)
                                        : ServiceConnectConfiguration.builder()
                                                .enabled(false)
                                                .build()));
            default -> ecs.updateService(r -> r.service(service).desiredCount(random.nextInt(5)));
        }
    }

    /** Lets tasks reach the internet, or not. */
    private void toggleGateway() {
        String table = ec2.describeRouteTables(
                        r -> r.filters(f -> f.name("vpc-id").values(fixture.vpc)))
                .routeTables()
                .getFirst()
                .routeTableId();
        if (gateway == null) {
            String subnet = fixture.subnets.getFirst();
            String address = ec2.allocateAddress().allocationId();
            gateway = ec2.createNatGateway(r -> r.subnetId(subnet).allocationId(address))
                    .natGateway()
                    .natGatewayId();
            String internet = ec2.createInternetGateway().internetGateway().internetGatewayId();
            ec2.attachInternetGateway(r -> r.internetGatewayId(internet).vpcId(fixture.vpc));
        }
        routed = !routed;
        if (routed) {
            ec2.createRoute(
                    r -> r.routeTableId(table).destinationCidrBlock("0.0.0.0/0").natGatewayId(gateway));
        } else {
            ec2.deleteRoute(r -> r.routeTableId(table).destinationCidrBlock("0.0.0.0/0"));
        }
    }

    private void togglePeering() {
        var active = ec2.describeVpcPeeringConnections().vpcPeeringConnections().stream()
                .filter(each -> each.status().codeAsString().equals("active"))
                .toList();
        if (active.isEmpty()) {
            String id = ec2.createVpcPeeringConnection(r -> r.vpcId(fixture.vpc).peerVpcId(peerVpc))
                    .vpcPeeringConnection()
                    .vpcPeeringConnectionId();
            ec2.acceptVpcPeeringConnection(r -> r.vpcPeeringConnectionId(id));
        } else {
            ec2.deleteVpcPeeringConnection(
                    r -> r.vpcPeeringConnectionId(active.getFirst().vpcPeeringConnectionId()));
        }
    }

    private static <T> T pick(List<T> list, Random random) {
        return list.get(random.nextInt(list.size()));
    }

    private void assertCurrent(FakeNetworkWorker worker, String when) {
        State root = node.log.state();
        GantryNetworkMessage whole = new NetworkRenderer(new CertificateKeys(node.context.keyring()))
                .render(
                        root,
                        WorkerStates.of(root, worker.id),
                        node.log.ecs().workers().get(worker.id))
                .message();
        String expected = AcsCodec.encode(whole);
        assertThat(AcsJson.mapper().readTree(AcsCodec.encode(worker.networks.withSequence(0))))
                .as("%s %s", worker.id, when)
                .isEqualTo(AcsJson.mapper().readTree(expected));
        Stream.of("draining\":true", "\"SRV\"", "\"servers\"", "\"keys\"", "\"peerings\"", "far.mesh", "bridged.mesh")
                .filter(expected::contains)
                .forEach(seen::add);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void eachWorkerEndsWithTheWholeRendering(int seed) {
        var random = new Random(seed);
        List<FakeNetworkWorker> reliable = workers.subList(0, 4);
        List<FakeNetworkWorker> faulty = workers.subList(4, 6);
        for (int step = 1; step <= 200; step++) {
            faulty.forEach(worker -> worker.faults = random);
            pick(faulty, random).writable = random.nextInt(4) > 0;
            change(random);
            if (random.nextInt(15) == 0) {
                pick(workers, random).connect(pick(nodes, random));
            }
            pass(1 + random.nextInt(2_000));
            String when = "after step " + step;
            reliable.forEach(worker -> assertCurrent(worker, when));
            if (step % 10 == 0) {
                for (FakeNetworkWorker worker : faulty) {
                    worker.faults = null;
                    worker.writable = true;
                    worker.session.reconcileAll();
                }
                pass(1);
                faulty.forEach(worker -> assertCurrent(worker, when));
            }
        }
        assertThat(seen).as("what the changes have covered").hasSize(7);
        assertThat(reliable).allMatch(worker -> worker.resetRequests == 0);
        assertThat(faulty).allMatch(worker -> worker.resetRequests > 0);
    }

    @Test
    void theProxyOfABridgeTaskLeavesTheVpcThatHasNoServersLeft() {
        ecs.updateService(r -> r.service("bridged").desiredCount(2));
        ecs.updateService(r -> r.service("peer").desiredCount(6));
        pass(10_000);
        String task = ecs.listTasks(r -> r.serviceName("bridged"))
                .taskArns()
                .getFirst()
                .replaceFirst(".*/", "");
        var vpcs = new HashSet<String>();
        for (List<String> stopped : List.of(List.of("peer"), List.of("s0", "s2"))) {
            Stream.of("peer", "s2")
                    .forEach(name -> ecs.updateService(r -> r.service(name).desiredCount(6)));
            pass(10_000);
            stopped.forEach(name -> ecs.updateService(r -> r.service(name).desiredCount(0)));
            pass(60_000);
            vpcs.add(TaskInterfaces.of(node.log.state(), task).vpcId());
            workers.forEach(worker -> assertCurrent(worker, "without " + stopped));
        }
        assertThat(vpcs).containsExactlyInAnyOrder(fixture.vpc, peerVpc);
    }

    private long charsForOneMoreTask(int before) {
        ecs.updateService(r -> r.service("peer").desiredCount(before));
        pass(120_000);
        FakeNetworkWorker worker = workers.getFirst();
        long received = worker.receivedChars;
        ecs.updateService(r -> r.service("peer").desiredCount(before + 1));
        pass(1_000);
        assertThat(worker.networks.vpcs())
                .filteredOn(vpc -> vpc.id().equals(peerVpc))
                .singleElement()
                .satisfies(vpc -> assertThat(vpc.interfaces()).hasSize(before + 1));
        return worker.receivedChars - received;
    }

    @Test
    void oneMoreTaskCostsTheSameAmongTenTimesAsManyAndWholeStatesWaitForRoom() {
        long few = charsForOneMoreTask(60);
        assertThat(charsForOneMoreTask(600)).isCloseTo(few, Percentage.withPercentage(10));

        for (FakeNetworkWorker worker : workers) {
            worker.networks = null;
            worker.stalled = true;
            worker.connect(nodes.getFirst());
        }
        pass(1_000);
        List<FakeNetworkWorker> first =
                workers.stream().filter(worker -> worker.networks != null).toList();
        assertThat(first).hasSize(1);
        pass(21_000);
        assertThat(first.getFirst().session.isClosed())
                .as("a worker that keeps others waiting")
                .isTrue();
        assertThat(workers).filteredOn(worker -> worker.networks != null).hasSize(2);
        first.getFirst().connect(nodes.getFirst());
        for (FakeNetworkWorker worker : workers) {
            worker.stalled = false;
            worker.queuedBytes = 0;
        }
        pass(1_000);
        workers.forEach(worker -> assertCurrent(worker, "after its turn"));
    }

    @Test
    void waitingWorkersGetOneStateWhileCommandsAreApplied() {
        ecs.updateService(r -> r.service("peer").desiredCount(600));
        pass(120_000);
        for (FakeNetworkWorker worker : workers) {
            worker.networks = null;
            worker.onSend = () -> node.submit(new SetPolicy(node.log.state().policy()));
            worker.connect(nodes.getFirst());
        }
        pass(1);
        long first = workers.getFirst().networks.sequence();
        assertThat(workers).allMatch(worker -> worker.networks.sequence() == first);
        assertThat(node.log.state().sequence()).isGreaterThan(first);
    }

    @Test
    void aWorkerThatReconnectsToAnotherNodeGetsLittleMoreThanWhatHasChanged() {
        ecs.updateService(r -> r.service("peer").desiredCount(600));
        pass(120_000);
        FakeNetworkWorker worker = workers.getFirst();
        worker.networks = null;
        worker.receivedChars = 0;
        worker.connect(nodes.getFirst());
        pass(1);
        long whole = worker.receivedChars;

        worker.writable = false;
        ecs.updateService(r -> r.service("peer").desiredCount(606));
        pass(1_000);
        worker.writable = true;
        worker.receivedChars = 0;
        worker.connect(nodes.getLast());
        pass(1);
        assertThat(worker.receivedChars).isLessThan(whole / 4);
        pass(10_000);
        assertCurrent(worker, "after it has resumed");
        assertThat(worker.resetRequests).isZero();
    }
}
