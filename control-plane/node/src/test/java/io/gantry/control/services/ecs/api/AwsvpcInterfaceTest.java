package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class AwsvpcInterfaceTest extends AwsvpcFixture {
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
                        "subnetId", "networkInterfaceId", "macAddress", "privateDnsName", "privateIPv4Address");
        assertThat(detail(task, "privateDnsName")).isEqualTo("ip-172-31-100-4.ec2.internal");
        assertThat(task.containers().getFirst().networkInterfaces())
                .singleElement()
                .satisfies(each -> {
                    assertThat(each.attachmentId()).isEqualTo(attachment.id());
                    assertThat(each.privateIpv4Address()).isEqualTo("172.31.100.4");
                });

        ecs.stopTask(r -> r.cluster("demo").task(task.taskArn()));
        assertThat(holdsAddress(task)).isTrue();
        fixture.report(task.taskArn(), "STOPPED");
        assertThat(holdsAddress(task)).isFalse();
        assertThat(describe(task).attachments())
                .containsExactly(attachment.toBuilder().status("DELETED").build());
        assertThat(describe(task).availabilityZone()).isEqualTo("us-east-1a");
    }

    @Test
    void theWorkerIsToldTheInterface() {
        String worker = worker("us-east-1a");
        Task task = ecs.startTask(r -> r.cluster("demo")
                        .taskDefinition("web")
                        .containerInstances(worker)
                        .networkConfiguration(in(A)))
                .tasks()
                .getFirst();
        var state = fixture.log.ecs();
        var order = Payloads.order(state, state.tasks().values().findFirst().orElseThrow());
        assertThat(order.networkMode()).isEqualTo("awsvpc");
        assertThat(order.zone()).isEqualTo("us-east-1a");
        assertThat(order.elasticNetworkInterfaces()).singleElement().satisfies(each -> {
            assertThat(each.ec2Id()).isEqualTo(detail(task, "networkInterfaceId"));
            assertThat(each.ipv4Addresses().getFirst().privateAddress()).isEqualTo("172.31.100.4");
            assertThat(each.subnetGatewayIpv4Address()).isEqualTo("172.31.100.1/28");
        });
        assertThat(TaskInterfaces.of(state.state(), id(task.taskArn())).tunnel())
                .isEqualTo("192.0.2.1:4789");
    }

    @Test
    void theInterfaceHasTheGroupsAndThePublicAddressThatWereAskedFor() {
        String group = "sg-0000000000000000a";
        change(new ResourceCommands.PutResource(
                VpcRows.group(group, DefaultVpc.id(fixture.log.state()), "web", "web")));
        // The range has one address for tasks.
        fixture.worker("demo", ENFORCED, VpcNetwork.PUBLIC_RANGE_ATTRIBUTE + "=192.0.2.0/30");
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ApiFixture.container("main").build()));
        RunTaskResponse ran = ecs.runTask(r -> r.cluster("demo")
                .taskDefinition("web")
                .launchType("FARGATE")
                .count(2)
                .networkConfiguration(n -> n.awsvpcConfiguration(
                        a -> a.subnets(A).securityGroups(group).assignPublicIp(AssignPublicIp.ENABLED))));
        assertThat(ran.tasks()).hasSize(1);
        assertThat(ran.failures()).extracting(Failure::reason).containsExactly("RESOURCE:ENI");
        var attached =
                TaskInterfaces.of(fixture.log.state(), id(ran.tasks().getFirst().taskArn()));
        assertThat(attached.groups()).containsExactly(group);
        assertThat(attached.publicIp()).isEqualTo("192.0.2.2");
    }

    @Test
    void theRetryOfAJobGetsAnInterface() {
        worker("us-east-1a");
        Task first = run(
                        1, in(A), Tag.builder().key("gantry:retries").value("1").build())
                .tasks()
                .getFirst();
        ecs.submitTaskStateChange(r -> r.cluster("demo")
                .task(first.taskArn())
                .status("STOPPED")
                .containers(c -> c.containerName("main").status("STOPPED").exitCode(1)));
        fixture.time.advance(Duration.ofMinutes(1));
        fixture.submit(new Command.Tick());
        var state = fixture.log.ecs();
        var placing = new TaskCommand.Placing(
                state.jobs().waitingIn("demo").findFirst().orElseThrow().id(),
                state.workers().values().findFirst().orElseThrow().id());
        fixture.submit(new TaskCommand.PlaceJobs("demo", List.of(placing)));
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
        fixture.disconnect(arn);
        assertThat(holdsAddress(task)).isTrue();
        var worker = fixture.log.ecs().workers().values().findFirst().orElseThrow();
        fixture.submit(new InstanceCommand.LoseWorker(worker.id(), worker.session(), 3_600_000));
        assertThat(describe(task).lastStatus()).isEqualTo("STOPPED");
        assertThat(holdsAddress(task)).isFalse();
    }

    @Test
    void aLostTaskThatIsNotFencedKeepsItsAddressUntilItsWorkerIsDeregistered() {
        fixture.submit(new Command.SetPolicy(Policy.DEFAULT.withSelectiveFencing(true)));
        String arn = worker("us-east-1a");
        createService(1, in(A));
        Task task = tasks().getFirst();
        fixture.disconnect(arn);
        var worker = fixture.log.ecs().workers().values().findFirst().orElseThrow();
        fixture.submit(new InstanceCommand.LoseWorker(worker.id(), worker.session(), 3_600_000));
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(0));
        fixture.log.ecs().services().values().toList().forEach(each -> fixture.reconcile(each.key()));
        assertThat(describe(task).lastStatus()).isEqualTo("STOPPED");

        fixture.time.advance(Duration.ofHours(5));
        fixture.submit(new Command.Tick());
        assertThat(holdsAddress(task)).isTrue();

        ecs.deregisterContainerInstance(
                r -> r.cluster("demo").containerInstance(arn).force(true));
        assertThat(holdsAddress(task)).isFalse();
    }

    @Test
    void aTaskThatMayStillRunKeepsItsAddress() {
        String worker = worker("us-east-1a");
        List<Task> tasks = run(2, in(A)).tasks();
        ecs.deregisterContainerInstance(
                r -> r.cluster("demo").containerInstance(worker).force(true));
        assertThat(tasks).hasSize(2).allMatch(this::holdsAddress);
        fixture.report(tasks.getFirst().taskArn(), "STOPPED");
        assertThat(tasks).extracting(this::holdsAddress).containsExactly(false, true);
        fixture.time.advance(Duration.ofHours(2));
        fixture.submit(new Command.Tick());
        assertThat(tasks).noneMatch(this::holdsAddress);
    }
}
