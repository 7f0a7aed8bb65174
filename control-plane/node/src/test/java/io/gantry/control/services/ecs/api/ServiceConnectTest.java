package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import io.gantry.common.traffic.ServiceConnectNamespace.Ingress;
import io.gantry.common.traffic.ServiceConnectNamespace.Pool;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.common.traffic.ServiceConnectNamespace.Settings;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.agent.AgentPayloads;
import io.gantry.control.services.ecs.core.command.EndServiceConnectDrain;
import io.gantry.control.services.ecs.core.connect.IdleServer;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.servicediscovery.core.CloudMapState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Deployment;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.NamespaceNotFoundException;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.ServiceConnectConfiguration;
import software.amazon.awssdk.services.ecs.model.ServiceConnectService;
import software.amazon.awssdk.services.ecs.model.ServiceConnectServiceResource;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

@SuppressWarnings("unchecked") // The SDK's builders take several lambdas as an array.
class ServiceConnectTest extends AwsvpcFixture {
    private WorkerId worker;
    private String namespace = "";

    @BeforeEach
    void createNamespaceAndWorker() {
        worker = WorkerId.parse(id(worker("us-east-1a")));
        namespace = ecs.updateCluster(r -> r.cluster("demo").serviceConnectDefaults(d -> d.namespace("shop")))
                .cluster()
                .serviceConnectDefaults()
                .namespace();
        registerWith("http");
    }

    private void registerWith(String appProtocol) {
        register(c -> c.portMappings(
                p -> p.name("web").containerPort(8080).appProtocol(appProtocol),
                p -> p.name("raw").containerPort(9000),
                p -> p.name("udp").containerPort(53).protocol("udp")));
    }

    private static ServiceConnectConfiguration serving(Consumer<ServiceConnectService.Builder> change) {
        return ServiceConnectConfiguration.builder()
                .enabled(true)
                .services(s -> change.accept(s.portName("web").clientAliases(a -> a.port(80))))
                .build();
    }

    private void create(String name, ServiceConnectConfiguration configuration) {
        ecs.createService(r -> r.cluster("demo")
                .serviceName(name)
                .taskDefinition("web")
                .desiredCount(name.equals("web") ? 2 : 0)
                .networkConfiguration(in(A))
                .serviceConnectConfiguration(configuration));
    }

    private void update(Consumer<UpdateServiceRequest.Builder> change) {
        ecs.updateService(r -> change.accept(r.cluster("demo").service("web")));
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            fixture.reconcile(new ServiceKey("demo", "web"));
            AgentPayloads.orders(fixture.log.state(), worker)
                    .forEach((task, status) -> fixture.report(task.toString(), status));
            fixture.time.advance(Duration.ofSeconds(1));
            fixture.submit(new Command.Tick());
        }
    }

    private List<ServiceConnectNamespace> rendered() {
        return namespaces(worker, false);
    }

    private Endpoint endpoint() {
        return rendered().getFirst().endpoints().getFirst();
    }

    private List<String> ready() {
        return endpoint().pools().stream()
                .flatMap(pool -> pool.servers().stream())
                .filter(Server::ready)
                .map(Server::task)
                .toList();
    }

    private List<String> discoveryArns() {
        return CloudMapState.SERVICES
                .list(fixture.log.state(), "")
                .map(row -> row.model().service().arn())
                .toList();
    }

    private void assertRejected(String message, ServiceConnectConfiguration configuration) {
        assertThatThrownBy(() -> create("other", configuration))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aClusterCreatesItsDefaultNamespaceOnce() {
        assertThat(namespace).matches("arn:aws:servicediscovery:.*:namespace/ns-\\w+");
        for (String reference : List.of("shop", namespace)) {
            assertThat(ecs.createCluster(r -> r.clusterName("c" + reference.length())
                                    .serviceConnectDefaults(d -> d.namespace(reference)))
                            .cluster()
                            .serviceConnectDefaults()
                            .namespace())
                    .isEqualTo(namespace);
        }
        assertThatThrownBy(() -> ecs.createCluster(r -> r.serviceConnectDefaults(d -> d.namespace(namespace + "0"))))
                .isInstanceOf(NamespaceNotFoundException.class);

        assertThat(ecs.updateCluster(r -> r.cluster("demo").serviceConnectDefaults(d -> d.namespace("")))
                        .cluster()
                        .serviceConnectDefaults())
                .isNull();
        assertRejected("Namespace is missing", serving(_ -> {}));
    }

    @Test
    void aServiceGetsDefaultNamesAndACloudMapServiceUntilItIsDeleted() {
        create("web", serving(_ -> {}));
        pass(2);

        Deployment shown = service().deployments().getFirst();
        assertThat(shown.serviceConnectConfiguration())
                .isEqualTo(
                        serving(s -> s.discoveryName("web")
                                        .clientAliases(a -> a.port(80).dnsName("web.shop")))
                                .toBuilder()
                                .namespace(namespace)
                                .build());
        assertThat(shown.serviceConnectResources())
                .extracting(ServiceConnectServiceResource::discoveryArn)
                .hasSize(1)
                .isEqualTo(discoveryArns());
        assertThat(ecs.describeServiceRevisions(r -> r.serviceRevisionArns(
                                service().currentServiceRevisions().getFirst().arn()))
                        .serviceRevisions()
                        .getFirst()
                        .serviceConnectConfiguration())
                .isEqualTo(shown.serviceConnectConfiguration());
        assertThat(endpoint().alias()).isEqualTo(new Alias("web.shop", 80));
        assertThat(endpoint().settings())
                .isEqualTo(new Settings("web", AppProtocol.HTTP, 300, 15, "x-amzn-ecs-blue-green-test", null));
        assertThat(endpoint().pools().getFirst().servers())
                .containsExactlyInAnyOrderElementsOf(tasks().stream()
                        .map(task -> new Server(id(task.taskArn()), detail(task, "privateIPv4Address"), 8080, true))
                        .toList());

        ecs.deleteService(r -> r.cluster("demo").service("web").force(true));
        pass(2);
        assertThat(discoveryArns()).isEmpty();
        assertThat(rendered()).isEmpty();
    }

    @Test
    void overridesAndTimeoutsReachTheWorker() {
        create("web", serving(s -> s.portName("raw").ingressPortOverride(9443).timeout(t -> t.idleTimeoutSeconds(7))));
        pass(2);

        assertThat(endpoint().settings())
                .extracting(Settings::protocol, Settings::idleSeconds)
                .containsExactly(AppProtocol.TCP, 7);
        assertThat(endpoint().pools().getFirst().servers())
                .extracting(Server::port)
                .containsExactly(9443, 9443);
        assertThat(rendered().getFirst().clients().getFirst().ingress()).containsExactly(new Ingress(9443, 9000));
    }

    @Test
    void aTestTrafficRuleReachesTheWorker() {
        create(
                "web",
                serving(s -> s.clientAliases(a -> a.port(80)
                        .testTrafficRules(t -> t.header(h -> h.name("x-next").value(v -> v.exact("yes")))))));
        pass(2);

        assertThat(endpoint().settings())
                .extracting(Settings::testHeader, Settings::testValue)
                .containsExactly("x-next", "yes");
    }

    @Test
    void servicesAreListedByNamespace() {
        ecs.createCluster(r -> r.clusterName("second").serviceConnectDefaults(d -> d.namespace("elsewhere")));
        var client = ServiceConnectConfiguration.builder().enabled(true).build();
        List.of("a", "b", "c").forEach(name -> create(name, client));
        create("d", client.toBuilder().namespace("elsewhere").build());
        create("e", null);

        assertThat(ecs.listServicesByNamespacePaginator(r -> r.namespace("shop").maxResults(2))
                        .serviceArns())
                .map(AwsvpcFixture::id)
                .containsExactly("a", "b", "c");
        ecs.updateService(r -> r.cluster("demo").service("b").serviceConnectConfiguration(c -> c.enabled(false)));
        assertThat(ecs.listServicesByNamespace(r -> r.namespace(namespace)).serviceArns())
                .map(AwsvpcFixture::id)
                .containsExactly("a", "c");
    }

    @Test
    void invalidConfigurationsAreRejected() {
        assertRejected("portName(none) does not refer", serving(s -> s.portName("none")));
        assertRejected("single TCP", serving(s -> s.portName("udp")));
        assertRejected("discoveryName 'A b'", serving(s -> s.discoveryName("A b")));
        assertRejected("dnsName", serving(s -> s.clientAliases(a -> a.port(80).dnsName("a\n1.2.3.4 b"))));
        assertRejected("port", serving(s -> s.clientAliases(a -> a.dnsName("a"))));
        assertRejected("between 1 and", serving(s -> s.clientAliases(a -> a.port(0))));
        assertRejected("at most 1", serving(s -> s.clientAliases(a -> a.port(80), a -> a.port(81))));
        assertRejected("9000 is used more than once", serving(s -> s.ingressPortOverride(9000)));
        assertRejected(
                "Per request timeout", serving(s -> s.portName("raw").timeout(t -> t.perRequestTimeoutSeconds(1))));
        assertRejected(
                "services.tls",
                serving(s -> s.tls(t -> t.issuerCertificateAuthority(a -> a.awsPcaAuthorityArn("arn")))));
        assertRejected(
                "accessLogConfiguration",
                serving(_ -> {}).toBuilder()
                        .accessLogConfiguration(a -> a.format("JSON"))
                        .build());
        assertRejected(
                "discoveryName x is used more than once",
                ServiceConnectConfiguration.builder()
                        .enabled(true)
                        .services(
                                s -> s.portName("web").discoveryName("x"),
                                s -> s.portName("raw").discoveryName("x"))
                        .build());
        assertThatThrownBy(() -> create(
                        "other", serving(_ -> {}).toBuilder().namespace("none").build()))
                .isInstanceOf(NamespaceNotFoundException.class);

        ecs.registerTaskDefinition(r -> r.family("hosted")
                .networkMode("host")
                .containerDefinitions(ApiFixture.container("main").memory(16).build()));
        assertThatThrownBy(() -> ecs.createService(r -> r.cluster("demo")
                        .serviceName("b")
                        .taskDefinition("hosted")
                        .desiredCount(1)
                        .serviceConnectConfiguration(c -> c.enabled(true))))
                .hasMessageContaining("only the network modes awsvpc and bridge");
        assertThat(discoveryArns()).isEmpty();
    }

    @Test
    void namesBelongToOneServiceAndKeepTheirProtocol() {
        create("web", serving(_ -> {}));

        assertRejected("discovery name web is already used", serving(_ -> {}));
        assertRejected(
                "web.shop:80 is already used by service demo/web",
                serving(s -> s.discoveryName("x").clientAliases(a -> a.port(80).dnsName("web.shop"))));
        registerWith("grpc");
        assertThatThrownBy(() -> update(r -> r.taskDefinition("web"))).hasMessageContaining("appProtocol");
        register(c -> c.portMappings(p -> p.containerPort(8080)));
        assertThatThrownBy(() -> update(r -> r.taskDefinition("web"))).hasMessageContaining("portName(web)");
        assertThatThrownBy(() -> update(r -> r.deploymentController(c -> c.type("EXTERNAL"))))
                .hasMessageContaining("Service Connect");
    }

    @Test
    void onlyAChangedConfigurationStartsADeployment() {
        create("web", serving(_ -> {}));
        pass(60);
        update(r -> r.serviceConnectConfiguration(serving(_ -> {})));
        assertThat(service().deployments()).hasSize(1);

        update(r -> r.serviceConnectConfiguration(serving(s -> s.discoveryName("next"))));
        pass(2);
        assertThat(rendered().getFirst().endpoints())
                .extracting(each -> each.alias().dnsName())
                .containsExactly("next.shop", "web.shop");
        ecs.stopServiceDeployment(r ->
                r.serviceDeploymentArn(service().currentServiceDeployment()).stopType("ROLLBACK"));
        pass(120);
        assertThat(rendered().getFirst().endpoints())
                .extracting(each -> each.alias().dnsName())
                .containsExactly("web.shop");
        assertThat(discoveryArns()).hasSize(1);

        update(r -> r.serviceConnectConfiguration(c -> c.enabled(false)));
        pass(120);
        assertThat(rendered()).isEmpty();
        assertThat(discoveryArns()).isEmpty();
    }

    @Test
    void aTaskLeavesTheEndpointAndDrainsBeforeItIsStopped() {
        create("web", serving(s -> s.timeout(t -> t.perRequestTimeoutSeconds(5))));
        pass(60);
        Task task = tasks().getFirst();
        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));

        assertThat(ready()).hasSize(1).doesNotContain(id(task.taskArn()));
        pass(6);
        assertThat(describe(task).lastStatus()).isEqualTo("DEACTIVATING");
        assertThat(rendered().getFirst().clients()).hasSize(3);
        pass(2);
        assertThat(describe(task).lastStatus()).isEqualTo("STOPPED");
    }

    @Test
    void anIdleTaskStopsBeforeItsDrainHasRunOut() {
        create("web", serving(_ -> {}));
        pass(60);
        Task task = tasks().getFirst();
        var idle = new EndServiceConnectDrain(TaskId.parse(id(task.taskArn())));
        fixture.submit(idle);
        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));
        pass(3);
        assertThat(describe(task).lastStatus()).isEqualTo("DEACTIVATING");
        assertThat(rendered().getFirst().clients())
                .filteredOn(client -> !client.drainingPorts().isEmpty())
                .extracting(client -> client.task())
                .containsExactly(id(task.taskArn()));

        fixture.submit(idle);
        pass(1);
        assertThat(describe(task).lastStatus()).isEqualTo("STOPPED");
        pass(20);
        assertThat(fixture.log.state().get(IdleServer.TABLE).size()).isZero();
    }

    @Test
    void anIdleTaskKeepsItsTimerWhileAWorkerMayNotKnowThatItLeaves() {
        create("web", serving(_ -> {}));
        pass(60);
        Task task = tasks().getFirst();
        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));
        fixture.disconnect(task.containerInstanceArn());
        fixture.submit(new EndServiceConnectDrain(TaskId.parse(id(task.taskArn()))));

        assertThat(describe(task).lastStatus()).isEqualTo("DEACTIVATING");
        assertThat(fixture.log.state().get(IdleServer.TABLE).size()).isZero();
    }

    @Test
    void aRollingDeploymentAlwaysHasReadyTasks() {
        create("web", serving(_ -> {}));
        pass(60);
        List<String> old = ready();
        update(r -> r.forceNewDeployment(true));

        for (int second = 0; second < 120; second++) {
            assertThat(ready()).hasSizeGreaterThanOrEqualTo(2);
            pass(1);
        }
        assertThat(ready()).hasSize(2).doesNotContainAnyElementsOf(old);
    }

    /** The distinct weights in turn, as "production/test" of each pool, newest first. */
    private List<String> watch(int seconds) {
        var seen = new ArrayList<String>();
        for (int second = 0; second < seconds; second++) {
            List<Pool> pools = endpoint().pools();
            assertThat(pools)
                    .allMatch(pool ->
                            pool.production() == 0 || pool.servers().stream().anyMatch(Server::ready));
            seen.add(pools.stream()
                    .map(pool -> pool.production() + "/" + pool.test())
                    .collect(Collectors.joining(" ")));
            pass(1);
        }
        return seen.stream().distinct().toList();
    }

    private void beginCanary() {
        create("web", serving(_ -> {}));
        pass(60);
        update(r -> r.forceNewDeployment(true)
                .deploymentConfiguration(d -> d.strategy("CANARY")
                        .bakeTimeInMinutes(1)
                        .canaryConfiguration(c -> c.canaryPercent(12.5).canaryBakeTimeInMinutes(1))));
        assertThat(watch(60)).containsExactly("0/0 1000/1000", "0/1000 1000/0", "125/1000 875/0");
    }

    @Test
    void aCanaryShiftsTestTrafficAndThenProductionTraffic() {
        beginCanary();

        assertThat(watch(160)).containsExactly("125/1000 875/0", "1000/1000 0/0", "1/1");
    }

    @Test
    void aRollbackReturnsTheTrafficAtOnce() {
        beginCanary();
        String blue = endpoint().pools().getLast().id();
        ecs.stopServiceDeployment(r ->
                r.serviceDeploymentArn(service().currentServiceDeployment()).stopType("ROLLBACK"));
        fixture.submit(new Command.Tick());

        assertThat(endpoint().pools())
                .filteredOn(pool -> pool.production() > 0)
                .extracting(Pool::id)
                .containsExactly(blue);
        assertThat(watch(60)).endsWith("1/1");
    }

    @Test
    void namesThatDifferOnlyInCaseAreRejected() {
        create("web", serving(_ -> {}));
        assertRejected(
                "differs only in case from web.shop",
                serving(s -> s.discoveryName("other")
                        .clientAliases(a -> a.dnsName("Web.shop").port(81))));
        create(
                "other",
                serving(s -> s.discoveryName("other")
                        .clientAliases(a -> a.dnsName("web.shop").port(81))));
    }

    @Test
    void aNamespaceHasAtMostAThousandAliases() {
        register(c -> c.portMappings(IntStream.range(0, 100)
                .mapToObj(i -> PortMapping.builder()
                        .name("p" + i)
                        .containerPort(8000 + i)
                        .build())
                .toList()));
        IntFunction<ServiceConnectConfiguration> hundred = service -> ServiceConnectConfiguration.builder()
                .enabled(true)
                .services(IntStream.range(0, 100)
                        .mapToObj(i -> ServiceConnectService.builder()
                                .portName("p" + i)
                                .discoveryName("s" + service + "-" + i)
                                .clientAliases(a -> a.port(80))
                                .build())
                        .toList())
                .build();
        IntStream.range(0, 10).forEach(service -> create("s" + service, hundred.apply(service)));
        assertRejected("at most 1000 client aliases", hundred.apply(10));
    }
}
