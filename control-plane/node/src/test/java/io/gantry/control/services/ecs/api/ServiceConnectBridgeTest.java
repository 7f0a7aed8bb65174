package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ecs.core.connect.ServiceConnectNamespaces;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerStateChange;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.ServiceConnectService;
import software.amazon.awssdk.services.ecs.model.Task;

@SuppressWarnings("unchecked") // The SDK's builders take several lambdas as an array.
class ServiceConnectBridgeTest extends AwsvpcFixture {
    private static final String GROUP = "sg-0000000000000000a";

    @BeforeEach
    void createNamespaceAndDefinitions() {
        ecs.updateCluster(r -> r.cluster("demo").serviceConnectDefaults(d -> d.namespace("shop")));
        register(c -> c.portMappings(p -> p.name("main").containerPort(80)));
        ecs.registerTaskDefinition(r -> r.family("bridged").containerDefinitions(container("side"), container("main")));
        change(new ResourceCommands.PutResource(Resource.of(
                GROUP,
                SecurityGroup.builder()
                        .groupId(GROUP)
                        .groupName("closed")
                        .vpcId(DefaultVpc.id(fixture.log.state()))
                        .build())));
    }

    private static ContainerDefinition container(String name) {
        return ApiFixture.container(name)
                .memory(16)
                .portMappings(p -> p.name(name).containerPort(80))
                .build();
    }

    private String capableWorker(String address) {
        return fixture.worker(
                "demo",
                ENFORCED,
                ServiceConnectNamespace.BRIDGE_CAPABILITY,
                VpcNetwork.TUNNEL_ATTRIBUTE + '=' + address + ":4789");
    }

    private void create(String name, Consumer<CreateServiceRequest.Builder> more) {
        var endpoint = ServiceConnectService.builder()
                .portName("main")
                .discoveryName(name)
                .clientAliases(a -> a.dnsName(name).port(80))
                .build();
        ecs.createService(r -> r.cluster("demo")
                .serviceName(name)
                .taskDefinition(name)
                .desiredCount(1)
                .serviceConnectConfiguration(c -> c.enabled(true).services(endpoint))
                .applyMutation(more));
        fixture.reconcile(new ServiceKey("demo", name));
    }

    private Task task(String service) {
        return tasks().stream()
                .filter(each -> each.group().equals("service:" + service))
                .findFirst()
                .orElseThrow();
    }

    private Task startBridged() {
        create("bridged", _ -> {});
        Task task = task("bridged");
        ecs.submitTaskStateChange(r -> r.cluster("demo")
                .task(task.taskArn())
                .status("RUNNING")
                .containers(bound("side", 32001), bound("main", 32002)));
        return task;
    }

    private static ContainerStateChange bound(String name, int port) {
        return ContainerStateChange.builder()
                .containerName(name)
                .status("RUNNING")
                .networkBindings(b -> b.containerPort(80).hostPort(port))
                .build();
    }

    private Task startInVpc(String... groups) {
        create(
                "web",
                r -> r.networkConfiguration(
                        n -> n.awsvpcConfiguration(v -> v.subnets(A).securityGroups(groups))));
        fixture.report(task("web").taskArn(), "RUNNING");
        return task("web");
    }

    private void stop(Task task) {
        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));
        fixture.report(task.taskArn(), "STOPPED");
    }

    private ServiceConnectNamespace seenBy(Task client, boolean foreign) {
        return namespaces(WorkerId.parse(id(client.containerInstanceArn())), foreign).stream()
                .filter(each -> each.clients().stream().map(Client::task).anyMatch(id(client.taskArn())::equals))
                .findFirst()
                .orElseThrow();
    }

    private List<String> servers(Task client, boolean foreign) {
        return seenBy(client, foreign).endpoints().stream()
                .flatMap(each -> each.pools().getFirst().servers().stream())
                .filter(Server::ready)
                .map(each -> each.address() + ':' + each.port() + (each.published() ? " on a host" : ""))
                .toList();
    }

    @Test
    void onlyAWorkerWithTheCapabilityGetsTheTasks() {
        worker("us-east-1a");
        create("bridged", _ -> {});
        create(
                "daemon",
                r -> r.taskDefinition("bridged").schedulingStrategy("DAEMON").desiredCount(null));
        assertThat(ecs.listTasks(r -> r.cluster("demo")).taskArns()).isEmpty();
        assertThat(why("bridged")).contains("gantry.capability.service-connect.bridge");
        String capable = capableWorker("192.0.2.7");
        fixture.reconcile(new ServiceKey("demo", "bridged"));
        fixture.reconcile(new ServiceKey("demo", "daemon"));
        assertThat(tasks()).extracting(Task::containerInstanceArn).containsExactly(capable, capable);
    }

    @Test
    void bothModesSeeEachOtherAndTheHostPortOfTheNamedMapping() {
        capableWorker("192.0.2.7");
        for (Task client : List.of(startBridged(), startInVpc())) {
            assertThat(servers(client, false)).containsExactly("192.0.2.7:32002 on a host", "172.31.100.4:80");
            assertThat(servers(client, true)).hasSize(2);
        }
    }

    @Test
    void aTaskHasAnInterfaceOnlyWhileItRunsAndServersAreInAVpc() {
        capableWorker("192.0.2.7");
        Task bridged = startBridged();
        assertThat(holdsAddress(bridged)).isFalse();
        Task server = startInVpc();
        assertThat(holdsAddress(bridged)).isTrue();
        stop(server);
        assertThat(holdsAddress(bridged)).isFalse();
        fixture.reconcile(new ServiceKey("demo", "web"));
        assertThat(holdsAddress(bridged)).isTrue();
        stop(bridged);
        assertThat(holdsAddress(bridged)).isFalse();
    }

    @Test
    void aClientWithoutAnEgressRuleGetsNoHostPort() {
        capableWorker("192.0.2.7");
        startBridged();
        assertThat(servers(startInVpc(GROUP), false)).containsExactly("172.31.100.4:80");
    }

    @Test
    void neitherAnotherAccountNorAnOlderWorkerCallsTheHostsLoopback() {
        worker("us-east-1a");
        Task onOlderWorker = startInVpc();
        capableWorker("127.0.0.1");
        Task bridged = startBridged();
        assertThat(servers(bridged, false)).contains("127.0.0.1:32002 on a host");
        assertThat(servers(bridged, true)).containsExactly("172.31.100.4:80");
        assertThat(seenBy(bridged, true).clients()).extracting(Client::foreign).containsExactly(true);
        assertThat(servers(onOlderWorker, false)).containsExactly("172.31.100.4:80");
    }

    @Test
    void aNewTaskOfAServiceWithoutEndpointsIsSentToItsWorker() {
        capableWorker("192.0.2.7");
        create("bridged", r -> r.desiredCount(0).serviceConnectConfiguration(c -> c.enabled(true)));
        ecs.updateService(r -> r.cluster("demo").service("bridged").desiredCount(1));
        var before = fixture.log.state();
        fixture.reconcile(new ServiceKey("demo", "bridged"));
        assertThat(ServiceConnectNamespaces.changed(before, fixture.log.state()))
                .isTrue();
        assertThat(seenBy(task("bridged"), false).clients()).hasSize(1).allMatch(Client::onBridge);
    }

    @Test
    void noClientCallsAnInstanceAtAReservedAddress() {
        capableWorker("224.0.0.7");
        startBridged();
        assertThat(servers(startInVpc(), false)).containsExactly("172.31.100.4:80");
    }

    @Test
    void aTaskGetsItsInterfaceOnceAFullSubnetHasAnAddress() {
        capableWorker("192.0.2.7");
        startInVpc();
        List<Task> others = run(10, in(A)).tasks();
        Task bridged = startBridged();
        ClusterDriver.runRounds(fixture, 60);
        assertThat(holdsAddress(bridged)).isFalse();

        stop(others.getFirst());
        fixture.time.advance(Duration.ofSeconds(10));
        fixture.submit(new Command.Tick());

        assertThat(holdsAddress(bridged)).isTrue();
    }
}
