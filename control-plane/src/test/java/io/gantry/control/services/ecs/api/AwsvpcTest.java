package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.admin.Why;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.agent.Payloads;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.ClientException;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import tools.jackson.databind.json.JsonMapper;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class AwsvpcTest {
    /** In zone a, with the eleven addresses from 172.31.100.4 to .14. */
    private static final String A = "subnet-0000000000000000a";

    /** In zone b, from 172.31.101.4 on. */
    private static final String B = "subnet-0000000000000000b";

    private static final String ENFORCED = VpcNetwork.MODE_ATTRIBUTE + "=enforced";

    private final Office office = new Office().withCluster("demo");
    private final EcsClient ecs = office.ecs;

    @BeforeEach
    void createSubnetsAndDefinition() {
        createSubnet(A, "172.31.100.0/28", "us-east-1a");
        createSubnet(B, "172.31.101.0/28", "us-east-1b");
        register(c -> c.portMappings(p -> p.containerPort(80)));
    }

    private void createSubnet(String id, String cidr, String zone) {
        var state = office.log.state();
        change(
                new ResourceCommands.PutResource(
                        VpcRows.subnet(
                                state.realm().home(),
                                id,
                                DefaultVpc.id(state),
                                cidr,
                                zone,
                                false)));
    }

    private Object change(Command write) {
        return office.submit(
                new Ec2Change(
                        Ec2Change.revisionOf(office.log.state()),
                        List.of(new Command.Atomic.Step(write)),
                        List.of()));
    }

    private TaskDefinition register(Consumer<ContainerDefinition.Builder> more) {
        var container = Office.container("main").memory(16).applyMutation(more).build();
        return ecs.registerTaskDefinition(
                        r -> r.family("web").networkMode("awsvpc").containerDefinitions(container))
                .taskDefinition();
    }

    private String worker(String zone) {
        return office.worker(
                "demo",
                ENFORCED,
                "ecs.availability-zone=" + zone,
                AcsMessage.GantryLeaseMessage.CAPABILITY,
                VpcNetwork.TUNNEL_ATTRIBUTE + "=192.0.2.1:4789");
    }

    private static NetworkConfiguration in(String... subnets) {
        return NetworkConfiguration.builder().awsvpcConfiguration(a -> a.subnets(subnets)).build();
    }

    private RunTaskResponse run(int count, NetworkConfiguration network, Tag... tags) {
        return ecs.runTask(
                r ->
                        r.cluster("demo")
                                .taskDefinition("web")
                                .count(count)
                                .networkConfiguration(network)
                                .tags(tags));
    }

    private void createService(int count, NetworkConfiguration network) {
        ecs.createService(
                r ->
                        r.cluster("demo")
                                .serviceName("web")
                                .taskDefinition("web")
                                .desiredCount(count)
                                .networkConfiguration(network));
        Life.of(office, 3);
    }

    private Service service() {
        return ecs.describeServices(r -> r.cluster("demo").services("web")).services().getFirst();
    }

    private List<Task> tasks() {
        List<String> arns = ecs.listTasks(r -> r.cluster("demo")).taskArns();
        return ecs.describeTasks(r -> r.cluster("demo").tasks(arns)).tasks();
    }

    private Task describe(Task task) {
        return ecs.describeTasks(r -> r.cluster("demo").tasks(task.taskArn())).tasks().getFirst();
    }

    private static String id(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }

    private static String detail(Task task, String name) {
        return task.attachments().getFirst().details().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }

    private boolean holdsAddress(Task task) {
        return TaskInterfaces.of(office.log.state(), id(task.taskArn())) != null;
    }

    private String why(String subject) {
        return new Why(office.log)
                .answer(
                        JsonMapper.shared()
                                .createObjectNode()
                                .put("cluster", "demo")
                                .put("subject", subject))
                .toString();
    }

    private static void invalid(String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining(message);
    }

    private void rejected(String message, Consumer<ContainerDefinition.Builder> container) {
        assertThatThrownBy(() -> register(container))
                .isInstanceOf(ClientException.class)
                .hasMessageContaining(message);
    }

    @Test
    void definitionsFollowTheRulesOfEcs() {
        var definition =
                register(
                        c ->
                                c.portMappings(
                                        p -> p.containerPort(53),
                                        p -> p.containerPort(53).hostPort(53).protocol("udp")));
        assertThat(definition.containerDefinitions().getFirst().portMappings())
                .extracting(PortMapping::hostPort)
                .containsExactly(53, 53);
        assertThat(definition.requiresAttributes())
                .anyMatch(each -> each.name().equals("ecs.capability.task-eni"));
        rejected(
                "When networkMode=awsvpc, the host ports and container ports in port mappings must match.",
                c -> c.portMappings(p -> p.containerPort(80).hostPort(8080)));
        rejected("hostname is not supported", c -> c.hostname("h"));
        rejected("DNS servers are not supported", c -> c.dnsServers("192.0.2.1"));
        rejected(
                "Extra hosts are not supported",
                c -> c.extraHosts(h -> h.hostname("h").ipAddress("192.0.2.1")));
        rejected("Links are not supported", c -> c.links("other"));
    }

    @Test
    void aHealthCheckWithoutPrefixRuns() {
        office.worker("demo", ENFORCED, "ecs.capability.container-health-check");
        register(c -> c.healthCheck(h -> h.command("test -f /ready")));
        run(1, in(A));
        register(c -> c.healthCheck(h -> h.command("test", "-f", "/ready")));
        run(1, in(A));
        var state = office.log.ecs();
        assertThat(
                        state.tasks()
                                .values()
                                .map(
                                        task ->
                                                Payloads.order(state, task)
                                                        .containers()
                                                        .getFirst()
                                                        .dockerConfig()
                                                        .config()))
                .satisfiesExactlyInAnyOrder(
                        config -> assertThat(config).contains("[\"CMD-SHELL\",\"test -f /ready\"]"),
                        config ->
                                assertThat(config)
                                        .contains("[\"CMD\",\"test\",\"-f\",\"/ready\"]"));
        rejected("must have a command", c -> c.healthCheck(h -> h.command("CMD-SHELL")));
    }

    @Test
    void networkConfigurationsAreValidated() {
        worker("us-east-1a");
        office.definition("bridged");
        invalid(
                "Network Configuration must be provided when networkMode 'awsvpc' is specified.",
                () -> run(1, null));
        invalid("Network Configuration must be provided", () -> createService(1, null));
        invalid(
                "not valid for the given networkMode",
                () ->
                        ecs.runTask(
                                r ->
                                        r.cluster("demo")
                                                .taskDefinition("bridged")
                                                .networkConfiguration(in(A))));
        invalid("subnets can not be empty.", () -> run(1, in()));
        invalid(
                "at most 16",
                () ->
                        run(
                                1,
                                in(
                                        IntStream.range(0, 17)
                                                .mapToObj(i -> "subnet-" + i)
                                                .toArray(String[]::new))));
        invalid(
                "Error retrieving subnet information for [subnet-1]: The subnet ID 'subnet-1' does not exist (ErrorCode: InvalidSubnetID.NotFound)",
                () -> createService(1, in("subnet-1")));
        invalid(
                "(ErrorCode: InvalidGroup.NotFound)",
                () ->
                        run(
                                1,
                                NetworkConfiguration.builder()
                                        .awsvpcConfiguration(
                                                a -> a.subnets(A).securityGroups("sg-1"))
                                        .build()));
        invalid(
                "Assign public IP is not supported for this launch type.",
                () ->
                        run(
                                1,
                                NetworkConfiguration.builder()
                                        .awsvpcConfiguration(
                                                a ->
                                                        a.subnets(A)
                                                                .assignPublicIp(
                                                                        AssignPublicIp.ENABLED))
                                        .build()));
    }

    @Test
    void aTaskShowsItsInterfaceAlsoAfterItStopped() {
        worker("rack-1");
        Task task = run(1, in(A)).tasks().getFirst();
        assertThat(task.availabilityZone()).isEqualTo("us-east-1a");
        var attachment = task.attachments().getFirst();
        assertThat(attachment.type()).isEqualTo("ElasticNetworkInterface");
        assertThat(attachment.details())
                .extracting(KeyValuePair::name)
                .containsExactly(
                        "subnetId",
                        "networkInterfaceId",
                        "macAddress",
                        "privateDnsName",
                        "privateIPv4Address");
        assertThat(detail(task, "privateDnsName")).isEqualTo("ip-172-31-100-4.ec2.internal");
        assertThat(task.containers().getFirst().networkInterfaces())
                .singleElement()
                .satisfies(
                        each -> {
                            assertThat(each.attachmentId()).isEqualTo(attachment.id());
                            assertThat(each.privateIpv4Address()).isEqualTo("172.31.100.4");
                        });

        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));
        assertThat(holdsAddress(task)).isTrue();
        office.report(task.taskArn(), "STOPPED");
        assertThat(holdsAddress(task)).isFalse();
        assertThat(describe(task).attachments())
                .containsExactly(attachment.toBuilder().status("DELETED").build());
        assertThat(describe(task).availabilityZone()).isEqualTo("us-east-1a");
    }

    @Test
    void theWorkerIsToldTheInterface() {
        String worker = worker("us-east-1a");
        Task task =
                ecs.startTask(
                                r ->
                                        r.cluster("demo")
                                                .taskDefinition("web")
                                                .containerInstances(worker)
                                                .networkConfiguration(in(A)))
                        .tasks()
                        .getFirst();
        var state = office.log.ecs();
        var order = Payloads.order(state, state.tasks().values().findFirst().orElseThrow());
        assertThat(order.networkMode()).isEqualTo("awsvpc");
        assertThat(order.zone()).isEqualTo("us-east-1a");
        assertThat(order.elasticNetworkInterfaces())
                .singleElement()
                .satisfies(
                        each -> {
                            assertThat(each.ec2Id()).isEqualTo(detail(task, "networkInterfaceId"));
                            assertThat(each.ipv4Addresses().getFirst().privateAddress())
                                    .isEqualTo("172.31.100.4");
                            assertThat(each.subnetGatewayIpv4Address())
                                    .isEqualTo("172.31.100.1/28");
                        });
        assertThat(TaskInterfaces.of(state.state(), id(task.taskArn())).tunnel())
                .isEqualTo("192.0.2.1:4789");
    }

    @Test
    void theInterfaceHasTheGroupsAndThePublicAddressThatWereAskedFor() {
        String group = "sg-0000000000000000a";
        change(
                new ResourceCommands.PutResource(
                        VpcRows.group(group, DefaultVpc.id(office.log.state()), "web", "web")));
        // The range has one address for tasks.
        office.worker("demo", ENFORCED, VpcNetwork.PUBLIC_RANGE_ATTRIBUTE + "=192.0.2.0/30");
        ecs.registerTaskDefinition(
                r ->
                        r.family("web")
                                .networkMode("awsvpc")
                                .cpu("256")
                                .memory("512")
                                .containerDefinitions(Office.container("main").build()));
        RunTaskResponse ran =
                ecs.runTask(
                        r ->
                                r.cluster("demo")
                                        .taskDefinition("web")
                                        .launchType("FARGATE")
                                        .count(2)
                                        .networkConfiguration(
                                                n ->
                                                        n.awsvpcConfiguration(
                                                                a ->
                                                                        a.subnets(A)
                                                                                .securityGroups(
                                                                                        group)
                                                                                .assignPublicIp(
                                                                                        AssignPublicIp
                                                                                                .ENABLED))));
        assertThat(ran.tasks()).hasSize(1);
        assertThat(ran.failures()).extracting(Failure::reason).containsExactly("RESOURCE:ENI");
        var attached = TaskInterfaces.of(office.log.state(), id(ran.tasks().getFirst().taskArn()));
        assertThat(attached.groups()).containsExactly(group);
        assertThat(attached.publicIp()).isEqualTo("192.0.2.2");
    }

    @Test
    void aWorkerWithoutAwsvpcGetsNoTask() {
        office.worker("demo", "ecs.capability.task-eni");
        assertThat(run(1, in(A)).failures())
                .extracting(Failure::reason)
                .containsExactly("ATTRIBUTE");
        createService(1, in(A));
        assertThat(why("web")).contains("gantry.network.mode (it does not support awsvpc)");
    }

    @Test
    void aSubnetIsServedByTheWorkersOfItsZoneOrElseByAll() {
        String inA = worker("us-east-1a");
        String inC = worker("us-east-1c");
        assertThat(run(4, in(A)).tasks())
                .hasSize(4)
                .extracting(Task::containerInstanceArn)
                .containsOnly(inA);
        assertThat(run(8, in(B)).tasks())
                .hasSize(8)
                .extracting(Task::containerInstanceArn)
                .containsOnly(inA, inC);
        assertThat(
                        ecs.startTask(
                                        r ->
                                                r.cluster("demo")
                                                        .taskDefinition("web")
                                                        .containerInstances(inC)
                                                        .networkConfiguration(in(A)))
                                .failures())
                .extracting(Failure::reason)
                .containsExactly("LOCATION");
    }

    @Test
    void theZonesOfTheFargatePoolCountForAnyCluster() {
        office.withCluster("pool");
        String inA =
                office.worker(
                        "pool",
                        ENFORCED,
                        "gantry.fargate-pool=containers",
                        "ecs.availability-zone=us-east-1a");
        office.worker(
                "pool",
                ENFORCED,
                "gantry.fargate-pool=containers",
                "ecs.availability-zone=us-east-1c");
        ecs.registerTaskDefinition(
                r ->
                        r.family("web")
                                .networkMode("awsvpc")
                                .cpu("256")
                                .memory("512")
                                .containerDefinitions(Office.container("main").build()));
        RunTaskResponse ran =
                ecs.runTask(
                        r ->
                                r.cluster("demo")
                                        .taskDefinition("web")
                                        .launchType("FARGATE")
                                        .count(3)
                                        .networkConfiguration(in(A)));
        assertThat(ran.tasks())
                .extracting(each -> id(each.containerInstanceArn()))
                .containsExactly(id(inA), id(inA));
        assertThat(ran.failures()).extracting(Failure::reason).contains("LOCATION");
    }

    @Test
    void aFullSubnetIsReportedAndItsAddressesAreReused() {
        worker("us-east-1a");
        Task first = run(10, in(A)).tasks().getFirst();
        RunTaskResponse last = run(2, in(A));
        assertThat(last.tasks()).hasSize(1);
        assertThat(last.failures()).extracting(Failure::reason).containsExactly("RESOURCE:ENI");
        createService(1, in(A));
        assertThat(service().events())
                .extracting(ServiceEvent::message)
                .anyMatch(each -> each.contains("has no free IP address"));
        assertThat(why("web")).contains("has no free IP address");

        ecs.stopTask(r -> r.cluster("demo").task(first.taskArn()));
        Life.of(office, 3);
        assertThat(service().runningCount()).isEqualTo(1);
        assertThat(tasks())
                .extracting(each -> detail(each, "privateIPv4Address"))
                .hasSize(11)
                .doesNotHaveDuplicates();
        assertThat(run(1, in(A, B)).tasks())
                .extracting(each -> detail(each, "subnetId"))
                .containsExactly(B);
    }

    @Test
    void aDeletedSubnetIsReported() {
        worker("us-east-1a");
        createService(0, in(A));
        change(Ec2State.SUBNETS.deletion(A));
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(1));
        Life.of(office, 1);
        assertThat(service().events().getFirst().message()).contains("no longer exists");
    }

    @Test
    void anotherNetworkStartsADeployment() {
        worker("rack-1");
        createService(2, in(A, B));
        assertThat(service().networkConfiguration().awsvpcConfiguration().assignPublicIp())
                .isEqualTo(AssignPublicIp.DISABLED);
        assertThat(
                        ecs.updateService(
                                        r ->
                                                r.cluster("demo")
                                                        .service("web")
                                                        .networkConfiguration(in(B, A)))
                                .service()
                                .deployments())
                .hasSize(1);
        assertThat(
                        ecs.updateService(
                                        r ->
                                                r.cluster("demo")
                                                        .service("web")
                                                        .networkConfiguration(in(B)))
                                .service()
                                .deployments())
                .extracting(each -> each.networkConfiguration().awsvpcConfiguration().subnets())
                .containsExactly(List.of(B), List.of(A, B));
        Life.of(office, 8);
        assertThat(tasks()).extracting(each -> detail(each, "subnetId")).containsExactly(B, B);
    }

    @Test
    void theOldRevisionOfABlueGreenDeploymentKeepsItsNetwork() {
        worker("rack-1");
        createService(1, in(A));
        Task blue = tasks().getFirst();
        ecs.updateService(
                r ->
                        r.cluster("demo")
                                .service("web")
                                .networkConfiguration(in(B))
                                .deploymentConfiguration(
                                        d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(60)));
        Life.of(office, 2);
        ecs.stopTask(r -> r.cluster("demo").task(blue.taskArn()));
        Life.of(office, 3);
        assertThat(tasks())
                .extracting(each -> detail(each, "subnetId"))
                .containsExactlyInAnyOrder(A, B);
    }

    @Test
    void eachTaskSetHasItsOwnNetwork() {
        worker("rack-1");
        ecs.createService(
                r ->
                        r.cluster("demo")
                                .serviceName("web")
                                .desiredCount(1)
                                .deploymentController(c -> c.type("EXTERNAL")));
        for (String subnet : List.of(A, B)) {
            var set =
                    ecs.createTaskSet(
                                    r ->
                                            r.cluster("demo")
                                                    .service("web")
                                                    .taskDefinition("web")
                                                    .scale(s -> s.value(100.0))
                                                    .networkConfiguration(in(subnet)))
                            .taskSet();
            assertThat(set.networkConfiguration().awsvpcConfiguration().subnets())
                    .containsExactly(subnet);
        }
        Life.of(office, 2);
        assertThat(tasks())
                .extracting(each -> detail(each, "subnetId"))
                .containsExactlyInAnyOrder(A, B);
    }

    @Test
    void theRetryOfAJobGetsAnInterface() {
        worker("us-east-1a");
        Task first =
                run(1, in(A), Tag.builder().key("gantry:retries").value("1").build())
                        .tasks()
                        .getFirst();
        ecs.submitTaskStateChange(
                r ->
                        r.cluster("demo")
                                .task(first.taskArn())
                                .status("STOPPED")
                                .containers(
                                        c ->
                                                c.containerName("main")
                                                        .status("STOPPED")
                                                        .exitCode(1)));
        office.time.advance(Duration.ofMinutes(1));
        office.submit(new Command.Tick());
        var state = office.log.ecs();
        var placing =
                new TaskCommand.Placing(
                        state.jobs().waitingIn("demo").findFirst().orElseThrow().id(),
                        state.workers().values().findFirst().orElseThrow().id());
        office.submit(new TaskCommand.PlaceJobs("demo", List.of(placing)));
        assertThat(holdsAddress(first)).isFalse();
        assertThat(tasks())
                .extracting(each -> detail(each, "privateIPv4Address"))
                .containsExactly("172.31.100.5");
    }

    @Test
    void aFencedTaskReleasesItsAddress() {
        String arn = worker("us-east-1a");
        createService(1, in(A));
        Task task = tasks().getFirst();
        office.disconnect(arn);
        assertThat(holdsAddress(task)).isTrue();
        var worker = office.log.ecs().workers().values().findFirst().orElseThrow();
        office.submit(new InstanceCommand.LoseWorker(worker.id(), worker.session(), 3_600_000));
        assertThat(describe(task).lastStatus()).isEqualTo("STOPPED");
        assertThat(holdsAddress(task)).isFalse();
    }

    @Test
    void aTaskThatMayStillRunKeepsItsAddress() {
        String worker = worker("us-east-1a");
        List<Task> tasks = run(2, in(A)).tasks();
        ecs.deregisterContainerInstance(
                r -> r.cluster("demo").containerInstance(worker).force(true));
        assertThat(tasks).hasSize(2).allMatch(this::holdsAddress);
        office.report(tasks.getFirst().taskArn(), "STOPPED");
        assertThat(tasks).extracting(this::holdsAddress).containsExactly(false, true);
        office.time.advance(Duration.ofHours(2));
        office.submit(new Command.Tick());
        assertThat(tasks).noneMatch(this::holdsAddress);
    }

    @Test
    void aServiceSaysThatItsTasksGetNoPublicAddress() {
        worker("us-east-1a");
        ecs.registerTaskDefinition(
                r ->
                        r.family("web")
                                .networkMode("awsvpc")
                                .cpu("256")
                                .memory("512")
                                .containerDefinitions(Office.container("main").build()));
        ecs.createService(
                r ->
                        r.cluster("demo")
                                .serviceName("web")
                                .taskDefinition("web")
                                .launchType("FARGATE")
                                .desiredCount(1)
                                .networkConfiguration(
                                        n ->
                                                n.awsvpcConfiguration(
                                                        a ->
                                                                a.subnets(A)
                                                                        .assignPublicIp(
                                                                                AssignPublicIp
                                                                                        .ENABLED))));
        Life.of(office, 1);
        assertThat(service().runningCount()).isEqualTo(1);
        assertThat(service().events())
                .anyMatch(each -> each.message().contains("has no public range"));
    }

    @Test
    void anExpressServiceRejectsAnAwsvpcDefinition() {
        invalid(
                "Express services do not support networkMode=awsvpc",
                () ->
                        ecs.createExpressGatewayService(
                                r ->
                                        r.cluster("demo")
                                                .serviceName("web")
                                                .infrastructureRoleArn("infrastructure")
                                                .taskDefinitionArn("web")));
    }

    @Test
    void aServiceSaysOnceThatAwsvpcIsEmulated() {
        office.worker("demo", VpcNetwork.MODE_ATTRIBUTE + "=emulated");
        createService(1, in(A));
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(2));
        office.reconcile(new ServiceKey("demo", "web"));
        assertThat(service().events())
                .filteredOn(each -> each.message().contains("security groups are not enforced"))
                .hasSize(1);
    }
}
