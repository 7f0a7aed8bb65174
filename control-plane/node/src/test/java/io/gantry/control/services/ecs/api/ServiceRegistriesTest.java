package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.ecs.agent.AgentPayloads;
import io.gantry.control.services.ecs.core.command.SuspectWorker;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.servicediscovery.core.CloudMapCommands;
import io.gantry.control.services.servicediscovery.core.CloudMapNamespaces;
import io.gantry.control.services.servicediscovery.core.CloudMapState;
import io.gantry.control.services.servicediscovery.core.CloudMapState.InstanceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import io.gantry.control.services.servicediscovery.core.NamespaceRecords;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.ServiceRegistry;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.TaskSet;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;

@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
class ServiceRegistriesTest extends BalancedFixture {
    private String namespace;

    @BeforeEach
    void createNamespace() {
        Namespace draft = Namespace.builder()
                .name("corp.internal")
                .type("DNS_PRIVATE")
                .properties(p -> p.dnsProperties(_ -> {}))
                .build();
        fixture.submit(new CloudMapCommands.CreateNamespace(new NamespaceRow(draft, "vpc-1"), Map.of()));
        namespace =
                CloudMapNamespaces.find(fixture.log.state(), "corp.internal").id();
    }

    private ServiceRegistry.Builder registry(String name, String type, boolean customHealth) {
        var draft = software.amazon.awssdk.services.servicediscovery.model.Service.builder()
                .name(name)
                .namespaceId(namespace)
                .dnsConfig(d -> d.dnsRecords(r -> r.type(type).ttl(10L)));
        if (customHealth) {
            draft.healthCheckCustomConfig(_ -> {});
        }
        var stored =
                (ResourceCommands.Stored) fixture.submit(new CloudMapCommands.CreateService(draft.build(), Map.of()));
        return ServiceRegistry.builder()
                .registryArn(((ServiceRow) stored.resource().model()).service().arn());
    }

    private void createWith(ServiceRegistry.Builder... registries) {
        create(r -> r.loadBalancers(List.of())
                .serviceRegistries(Stream.of(registries)
                        .map(ServiceRegistry.Builder::build)
                        .toList()));
    }

    private List<InstanceRow> instances() {
        return CloudMapState.INSTANCES
                .list(fixture.log.state(), "")
                .map(Resource::model)
                .toList();
    }

    private List<String> answers() {
        var state = fixture.log.state();
        return new NamespaceRecords()
                .records(state, Route53State.ZONES.list(state, "").findFirst().orElseThrow()).values().stream()
                        .map(set -> set.name() + ' ' + set.values().getFirst())
                        .toList();
    }

    private String order(Task task) {
        return AgentPayloads.orders(fixture.log.state(), WorkerId.parse(id(instance)))
                .get(TaskId.parse(id(task.taskArn())));
    }

    private void setHealth(Task task, Health health) {
        var seen = new ContainerSeen("main", null, null, null, null, null, null, health);
        fixture.submit(new TaskCommand.ObserveTasks(
                List.of(new Observation(TaskId.parse(id(task.taskArn())), null, null, List.of(seen), 0, 0, 0))));
    }

    private static String answer(Task task) {
        return "web.corp.internal. " + detail(task, "privateIPv4Address");
    }

    @Test
    void aTaskLeavesTheAnswersBeforeItsAgentStopsIt() {
        createWith(registry("web", "A", true));
        fixture.reconcile(new ServiceKey("demo", "web"));
        assertThat(answers()).isEmpty();
        pass(1);
        Task first = tasks().getFirst();
        Task second = tasks().getLast();
        assertThat(answers()).containsExactlyInAnyOrder(answer(first), answer(second));
        assertThat(instances().getFirst().instance().attributes())
                .containsAllEntriesOf(Map.of(
                        "AVAILABILITY_ZONE",
                        "us-east-1a",
                        "REGION",
                        "us-east-1",
                        "ECS_CLUSTER_NAME",
                        "demo",
                        "ECS_SERVICE_NAME",
                        "web",
                        "ECS_TASK_DEFINITION_FAMILY",
                        "web"));

        ecs.stopTask(r -> r.cluster("demo").task(first.taskArn()));
        assertThat(answers()).containsExactly(answer(second));
        assertThat(describe(first).lastStatus()).isEqualTo("DEACTIVATING");
        assertThat(order(first)).isNotEqualTo("STOPPED");
        pass(2);
        assertThat(order(first)).isEqualTo("STOPPED");
        assertThat(answers()).hasSize(2).doesNotContain(answer(first));

        ecs.deleteService(r -> r.cluster("demo").service("web").force(true));
        pass(4);
        assertThat(instances()).isEmpty();
        assertThat(service().runningCount()).isZero();
    }

    @Test
    void aLongerDrainOfTargetsStillHolds() {
        ServiceRegistry registry = registry("web", "A", true).build();
        serve(r -> r.serviceRegistries(registry));
        Task task = tasks().getFirst();
        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));
        pass(55);
        assertThat(describe(task).lastStatus()).isEqualTo("DEACTIVATING");
        pass(10);
        assertThat(describe(task).lastStatus()).isEqualTo("STOPPED");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyHealthyTasksAreAnswered(boolean customHealth) {
        var checked = register(c -> c.healthCheck(h -> h.command("CMD", "true")));
        Stream<String> capabilities = checked.requiresAttributes().stream().map(attribute -> attribute.name());
        instance = fixture.worker(
                "demo",
                Stream.concat(Stream.of(ENFORCED, "ecs.availability-zone=us-east-1a"), capabilities)
                        .toArray(String[]::new));
        createWith(registry("web", "A", customHealth));
        pass(1);
        assertThat(answers()).isEmpty();
        assertThat(instances()).hasSize(customHealth ? 2 : 0);
        Task task = tasks().getFirst();
        setHealth(task, Health.HEALTHY);
        assertThat(answers()).containsExactly(answer(task));
        setHealth(task, Health.UNHEALTHY);
        assertThat(answers()).isEmpty();
    }

    @Test
    void anUpdateMovesTheTasksToAnotherRegistry() {
        createWith(registry("web", "A", true));
        pass(1);
        ServiceRegistry other = registry("other", "A", true).build();
        ecs.updateService(r -> r.cluster("demo").service("web").serviceRegistries(other));
        pass(100);
        assertThat(service().serviceRegistries()).containsExactly(other);
        assertThat(answers()).hasSize(2).allMatch(answer -> answer.startsWith("other."));
        ecs.updateService(r -> r.cluster("demo").service("web").serviceRegistries(List.of()));
        pass(100);
        assertThat(instances()).isEmpty();
    }

    @Test
    void aRegistryCanBeEmptiedAndDeletedWhileTasksRun() {
        createWith(registry("web", "A", true));
        pass(1);
        List<InstanceRow> rows = instances();
        rows.forEach(row -> fixture.submit(new CloudMapCommands.DeregisterInstance(
                row.serviceId(), row.instance().id())));
        pass(1);
        assertThat(fixture.submit(
                        CloudMapState.SERVICES.deletion(rows.getFirst().serviceId())))
                .isInstanceOf(ResourceCommands.Stored.class);
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(0));
        pass(4);
        assertThat(service().runningCount()).isZero();
    }

    @Test
    void aBridgeTaskOfATaskSetIsAnsweredWithItsHostPort() {
        ecs.registerTaskDefinition(r -> r.family("bridge")
                .containerDefinitions(ApiFixture.container("main")
                        .portMappings(p -> p.containerPort(80))
                        .build()));
        ecs.createService(r ->
                r.cluster("demo").serviceName("web").desiredCount(1).deploymentController(c -> c.type("EXTERNAL")));
        ServiceRegistry registry = registry("web", "SRV", true)
                .containerName("main")
                .containerPort(80)
                .build();
        TaskSet set = ecs.createTaskSet(r -> r.cluster("demo")
                        .service("web")
                        .taskDefinition("bridge")
                        .externalId("blue")
                        .scale(s -> s.unit("PERCENT").value(100.0))
                        .serviceRegistries(registry))
                .taskSet();
        assertThat(set.serviceRegistries()).containsExactly(registry);
        fixture.reconcile(new ServiceKey("demo", "web"));
        String task = id(tasks().getFirst().taskArn());
        fixture.reportBindings(
                task,
                NetworkBinding.builder()
                        .containerPort(80)
                        .hostPort(32768)
                        .protocol("tcp")
                        .build());
        String host = task + ".web.corp.internal.";
        assertThat(answers()).containsExactly("web.corp.internal. 1 1 32768 " + host, host + " 192.0.2.1");
        assertThat(instances().getFirst().instance().attributes())
                .containsEntry("ECS_TASK_SET_EXTERNAL_ID", "blue")
                .containsKey("EC2_INSTANCE_ID");
    }

    @Test
    void registriesAreValidatedAgainstRecordsAndNetworkMode() {
        assertInvalid("at most 1", registry("a", "A", true), registry("b", "A", true));
        assertInvalid(
                "do not require a value for 'containerPort'",
                registry("c", "A", true).containerName("main").containerPort(80));
        assertInvalid("either 'port' or", registry("d", "SRV", true));
        assertInvalid(
                "either 'port' or",
                registry("e", "SRV", true).port(80).containerName("main").containerPort(80));
        assertInvalid(
                "container other is not valid",
                registry("f", "SRV", true).containerName("other").containerPort(80));
        assertInvalid(
                "container port 81",
                registry("g", "SRV", true).containerName("main").containerPort(81));
        assertInvalid("A or SRV", registry("h", "CNAME", true));
        fixture.definition("bridge");
        ServiceRegistry address =
                registry("i", "A", true).containerName("main").containerPort(80).build();
        assertThatThrownBy(() -> ecs.createService(r -> r.cluster("demo")
                        .serviceName("web")
                        .taskDefinition("bridge")
                        .desiredCount(1)
                        .serviceRegistries(address)))
                .hasMessageContaining("only SRV records");
    }

    private void assertInvalid(String message, ServiceRegistry.Builder... registries) {
        assertThatThrownBy(() -> createWith(registries))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining(message);
    }

    @Test
    void theTasksOfASuspectedWorkerLeaveTheAnswersUntilItReturns() {
        createWith(registry("web", "A", false));
        pass(1);
        String silent = instance;
        instance = worker("us-east-1a");
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(3));
        pass(2);
        List<String> all = answers();
        Task other = tasks().stream()
                .filter(task -> task.containerInstanceArn().equals(instance))
                .findFirst()
                .orElseThrow();

        fixture.disconnect(silent);
        var id = WorkerId.parse(id(silent));
        fixture.submit(new SuspectWorker(id, fixture.log.ecs().workers().get(id).session()));
        pass(2);
        assertThat(answers()).containsExactly(answer(other));
        assertThat(tasks()).as("none is replaced").hasSize(3);

        fixture.connect(silent);
        assertThat(answers()).hasSize(3).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void aTaskWhoseTargetIsIdleOutlivesItsCachedAnswers() {
        ServiceRegistry registry = registry("web", "A", false).build();
        serve(r -> r.desiredCount(1).serviceRegistries(registry));
        Task task = tasks().getFirst();
        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));
        // The fixture's balancer has no nodes, so one report with any interface's id is all of them.
        String key = targets(TargetRow.Health.DRAINING).getFirst().registrationKey();
        fixture.submit(
                new BalancerNodes.ReportNode(id(task.taskArn()), null, List.of(TargetReport.idle(key)), List.of()));
        assertThat(targets()).isEmpty();

        pass(11);
        assertThat(describe(task).lastStatus()).isEqualTo("DEACTIVATING");
        pass(3);
        assertThat(describe(task).lastStatus()).isEqualTo("STOPPED");
    }
}
