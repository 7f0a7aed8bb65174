package io.gantry.control.services.ecs.api;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.control.admin.Why;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.codedeploy.api.DeployApi;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.connect.ServiceConnectNamespaces;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import tools.jackson.databind.json.JsonMapper;

/** A cluster with two subnets and the awsvpc task definition {@code web}. */
@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
abstract class AwsvpcFixture {
    /** In zone a, with the eleven addresses from 172.31.100.4 to .14. */
    static final String A = "subnet-0000000000000000a";

    /** In zone b, from 172.31.101.4 on. */
    static final String B = "subnet-0000000000000000b";

    static final String ENFORCED = VpcNetwork.MODE_ATTRIBUTE + "=enforced";

    private static final HookTargets HOOKS = new HookTargets(Map.of("check", URI.create("http://hooks.test/check")));

    final ApiFixture fixture = new ApiFixture((node, context) ->
                    List.of(new DeployApi(node, context, HOOKS).service().protocol()))
            .withCluster("demo");
    final EcsClient ecs = fixture.ecs;

    @BeforeEach
    void createSubnetsAndDefinition() {
        createSubnet(A, "172.31.100.0/28", "us-east-1a");
        createSubnet(B, "172.31.101.0/28", "us-east-1b");
        register(c -> c.portMappings(p -> p.containerPort(80)));
    }

    private void createSubnet(String id, String cidr, String zone) {
        var state = fixture.log.state();
        change(new ResourceCommands.PutResource(
                VpcRows.subnet(state.realm().home(), id, DefaultVpc.id(state), cidr, zone, false)));
    }

    Object change(Command write) {
        return fixture.submit(new Ec2Change(
                Ec2Change.revisionOf(fixture.log.state()), List.of(new Command.Atomic.Step(write)), List.of()));
    }

    TaskDefinition register(Consumer<ContainerDefinition.Builder> more) {
        var container =
                ApiFixture.container("main").memory(16).applyMutation(more).build();
        return ecs.registerTaskDefinition(
                        r -> r.family("web").networkMode("awsvpc").containerDefinitions(container))
                .taskDefinition();
    }

    String worker(String zone) {
        return fixture.worker(
                "demo",
                ENFORCED,
                "ecs.availability-zone=" + zone,
                AcsMessage.GantryLeaseMessage.CAPABILITY,
                VpcNetwork.TUNNEL_ATTRIBUTE + "=192.0.2.1:4789");
    }

    static NetworkConfiguration in(String... subnets) {
        return NetworkConfiguration.builder()
                .awsvpcConfiguration(a -> a.subnets(subnets))
                .build();
    }

    RunTaskResponse run(int count, NetworkConfiguration network, Tag... tags) {
        return ecs.runTask(r -> r.cluster("demo")
                .taskDefinition("web")
                .count(count)
                .networkConfiguration(network)
                .tags(tags));
    }

    void createService(int count, NetworkConfiguration network) {
        ecs.createService(r -> r.cluster("demo")
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(count)
                .networkConfiguration(network));
        ClusterDriver.runRounds(fixture, 3);
    }

    Service service() {
        return ecs.describeServices(r -> r.cluster("demo").services("web"))
                .services()
                .getFirst();
    }

    List<Task> tasks() {
        List<String> arns = ecs.listTasks(r -> r.cluster("demo")).taskArns();
        return ecs.describeTasks(r -> r.cluster("demo").tasks(arns)).tasks();
    }

    Task describe(Task task) {
        return ecs.describeTasks(r -> r.cluster("demo").tasks(task.taskArn()))
                .tasks()
                .getFirst();
    }

    static String id(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }

    static String detail(Task task, String name) {
        return task.attachments().getFirst().details().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }

    boolean holdsAddress(Task task) {
        return TaskInterfaces.of(fixture.log.state(), id(task.taskArn())) != null;
    }

    String why(String subject) {
        return new Why(fixture.log)
                .answer(JsonMapper.shared()
                        .createObjectNode()
                        .put("cluster", "demo")
                        .put("subject", subject))
                .toString();
    }

    /** The Service Connect namespaces of a worker. */
    List<ServiceConnectNamespace> namespaces(WorkerId worker, boolean foreign) {
        var renderer = new ServiceConnectNamespaces(ClusterState.of(fixture.log.state()));
        return renderer.clients(worker, foreign, renderer::hasHostPorts).entrySet().stream()
                .map(each -> new ServiceConnectNamespace(renderer.endpoints(each.getKey()), each.getValue()))
                .toList();
    }
}
