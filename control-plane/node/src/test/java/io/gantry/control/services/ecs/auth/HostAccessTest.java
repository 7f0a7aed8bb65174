package io.gantry.control.services.ecs.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.model.TaskId;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Headroom;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.sts.Iam;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.scheduler.SchedulerClient;

/** Host access on a worker with a node, or of the Fargate pool, needs an action that {@code ecs:*} lacks. */
@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
final class HostAccessTest extends WorkerFixture {
    private static final Map<String, String> POOL = Map.of("gantry.fargate-pool", "containers");

    private final Iam iam = Iam.of(node, TestNode.ACCOUNT);
    private final EcsClient limited = client("limited", "ecs:*");
    private final EcsClient admin = client("admin", "*");

    private EcsClient client(String name, String action) {
        return node.client(EcsClient.builder(), TestNode.REGION, iam.user(name, Iam.allow(action, "*")));
    }

    private String worker(String name, boolean besideNode, Map<String, String> attributes) {
        node.workersBesideNode = besideNode;
        var request = registration().build();
        var all = Stream.concat(
                request.attributes().stream(),
                attributes.entrySet().stream()
                        .map(each -> Attribute.builder()
                                .name(each.getKey())
                                .value(each.getValue())
                                .build()));
        var key = key(name);
        EcsClient ecs = node.client(EcsClient.builder(), TestNode.REGION, key);
        var agent = new Agent(
                key,
                ecs,
                ecs.registerContainerInstance(
                                request.toBuilder().attributes(all.toList()).build())
                        .containerInstance()
                        .containerInstanceArn());
        node.submit(new InstanceCommand.ConnectWorker(agent.id(), "n1", new Worker.AgentVersion(null, null, null)));
        return agent.arn();
    }

    private String mounting() {
        return define(t -> t.volumes(v -> v.name("v").host(h -> h.sourcePath("/var/lib"))), _ -> {});
    }

    private List<Task> tasksOf(String service) {
        node.time.advance(Duration.ofSeconds(2));
        List<String> arns = root.listTasks(r -> r.serviceName(service)).taskArns();
        return arns.isEmpty()
                ? List.of()
                : root.describeTasks(r -> r.tasks(arns)).tasks();
    }

    private List<String> warnings() {
        return node.logic.modules().stream()
                .flatMap(module -> module.headroom(node.log.state()))
                .filter(Headroom::isLow)
                .map(Headroom::warning)
                .toList();
    }

    @Test
    void everyWayToStartIsDeniedIfNoWorkerIsDedicated() {
        String worker = worker("w1", true, Map.of("gantry.beside-node", "false"));
        worker("w2", false, POOL);
        String plain = define(_ -> {}, _ -> {});
        limited.createService(s -> s.serviceName("plain").taskDefinition(plain).desiredCount(1));
        limited.createService(s -> s.serviceName("sets").deploymentController(c -> c.type("EXTERNAL")));
        List<Consumer<String>> ways = List.of(
                it -> limited.runTask(r -> r.taskDefinition(it)),
                it -> limited.startTask(r -> r.taskDefinition(it).containerInstances(worker)),
                it -> limited.createService(
                        s -> s.serviceName("web").taskDefinition(it).desiredCount(1)),
                it -> limited.updateService(s -> s.service("plain").taskDefinition(it)),
                it -> limited.createTaskSet(
                        s -> s.cluster("default").service("sets").taskDefinition(it)));
        for (String definition : List.of(
                mounting(), define(_ -> {}, c -> c.privileged(true)), define(t -> t.networkMode("host"), _ -> {}))) {
            ways.forEach(
                    way -> assertThatThrownBy(() -> way.accept(definition)).hasMessageContaining("gantry:AccessHost"));
            assertThat(admin.runTask(r -> r.taskDefinition(definition)).tasks()).hasSize(1);
        }
        assertThat(tasksOf("plain")).hasSize(1);
    }

    @Test
    void withoutTheActionTasksGoOnlyToDedicatedWorkers() {
        String beside = worker("w1", true, Map.of());
        worker("w2", false, POOL);
        String dedicated = worker("w3", false, Map.of());
        String definition = mounting();

        assertThat(limited.runTask(r -> r.taskDefinition(definition).count(4)).tasks())
                .extracting(Task::containerInstanceArn)
                .containsOnly(dedicated)
                .hasSize(4);
        assertThat(limited.startTask(r -> r.taskDefinition(definition).containerInstances(beside))
                        .failures())
                .singleElement()
                .matches(failure -> failure.reason().equals("ATTRIBUTE"));
        limited.createService(
                s -> s.serviceName("web").taskDefinition(definition).desiredCount(4));
        limited.createService(
                s -> s.serviceName("each").taskDefinition(definition).schedulingStrategy("DAEMON"));
        assertThat(tasksOf("web"))
                .extracting(Task::containerInstanceArn)
                .containsOnly(dedicated)
                .hasSize(4);
        assertThat(tasksOf("each")).extracting(Task::containerInstanceArn).containsExactly(dedicated);
    }

    @Test
    void aWorkerThatJoinsLaterIsSafeUntilAnAdministratorDeploysTheDefinition() {
        String definition = mounting();
        limited.createService(
                s -> s.serviceName("web").taskDefinition(definition).desiredCount(1));
        worker("w1", true, Map.of());
        admin.updateService(s -> s.service("web").desiredCount(2).forceNewDeployment(true));
        assertThat(tasksOf("web")).isEmpty();

        admin.updateService(s -> s.service("web").taskDefinition(definition));
        limited.updateService(s -> s.service("web").desiredCount(3));
        node.time.advance(Duration.ofMinutes(1));
        assertThat(tasksOf("web")).hasSize(3);
    }

    @Test
    void everyTaskOfTheProcessEngineHasHostAccess() {
        worker("w1", true, Map.of("gantry.capability.process-engine", ""));
        String plain = define(_ -> {}, _ -> {});
        assertThatThrownBy(() -> limited.runTask(r -> r.taskDefinition(plain)))
                .hasMessageContaining("gantry:AccessHost");
        assertThat(admin.runTask(r -> r.taskDefinition(plain)).tasks()).hasSize(1);
    }

    @Test
    void anotherPrincipalCannotRegisterAWorkerAgainAsDedicated() {
        String worker = worker("w1", true, POOL);
        node.workersBesideNode = false;
        limited.registerContainerInstance(
                registration().containerInstanceArn(worker).build());
        String definition = mounting();
        assertThatThrownBy(() -> limited.runTask(r -> r.taskDefinition(definition)))
                .hasMessageContaining("gantry:AccessHost");
    }

    @Test
    void theStatusNamesWhatLacksTheAction() {
        worker("w1", true, Map.of());
        String definition = mounting();
        admin.createService(s -> s.serviceName("web").taskDefinition(definition).desiredCount(1));
        assertThat(tasksOf("web")).hasSize(1);
        assertThat(warnings()).isEmpty();

        iam.client()
                .putUserPolicy(r -> r.userName("admin")
                        .policyName("less")
                        .policyDocument(Iam.policy(Iam.allow("gantry:*", "*").replace("Allow", "Deny"))));
        String role = iam.role("timer", Iam.trust("Service", "scheduler.amazonaws.com"), Iam.allow("ecs:RunTask", "*"));
        String cluster = root.describeClusters().clusters().getFirst().clusterArn();
        node.client(SchedulerClient.builder())
                .createSchedule(s -> s.name("nightly")
                        .scheduleExpression("rate(1 day)")
                        .flexibleTimeWindow(w -> w.mode("OFF"))
                        .target(t -> t.arn(cluster).roleArn(role).ecsParameters(e -> e.taskDefinitionArn(definition))));
        assertThat(warnings())
                .hasSize(2)
                .allMatch(text -> text.contains("gantry:AccessHost"))
                .anyMatch(text -> text.startsWith("the service default/web"))
                .anyMatch(text -> text.contains("nightly"));
    }

    @Test
    void aDaemonOfAnAdministratorCanBeNeitherEnteredNorMovedOffItsWorkers() {
        worker("w1", true, Map.of(GantryStreamMessage.CAPABILITY, "", GantryStreamMessage.TTY_CAPABILITY, ""));
        String definition = mounting();
        admin.createService(s -> s.serviceName("each")
                .taskDefinition(definition)
                .schedulingStrategy("DAEMON")
                .enableExecuteCommand(true));
        String arn = tasksOf("each").getFirst().taskArn();
        ClusterState state = ClusterState.of(node.log.state());
        var task = state.tasks().get(TaskId.parse(arn.substring(arn.lastIndexOf('/') + 1)));
        assertThatThrownBy(() -> new HostRights(_ -> false).requireToEnter(state, task))
                .hasMessageContaining("access to its host");

        worker("w2", false, Map.of());
        String next = mounting();
        assertThatThrownBy(() -> limited.updateService(s -> s.service("each").taskDefinition(next)))
                .hasMessageContaining("gantry:AccessHost");
    }
}
