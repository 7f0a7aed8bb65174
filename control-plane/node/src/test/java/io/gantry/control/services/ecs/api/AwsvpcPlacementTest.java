package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.ec2.core.Ec2State;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;

class AwsvpcPlacementTest extends AwsvpcFixture {
    private static final Tag HIGH_PRIORITY =
            Tag.builder().key("gantry:priority").value("90").build();

    @Test
    void aWorkerWithoutAwsvpcGetsNoTask() {
        fixture.worker("demo", "ecs.capability.task-eni");
        assertThat(run(1, in(A)).failures()).extracting(Failure::reason).containsExactly("ATTRIBUTE");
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
        assertThat(ecs.startTask(r -> r.cluster("demo")
                                .taskDefinition("web")
                                .containerInstances(inC)
                                .networkConfiguration(in(A)))
                        .failures())
                .extracting(Failure::reason)
                .containsExactly("LOCATION");
    }

    @Test
    void theZonesOfTheFargatePoolCountForAnyCluster() {
        fixture.withCluster("pool");
        String inA =
                fixture.worker("pool", ENFORCED, "gantry.fargate-pool=containers", "ecs.availability-zone=us-east-1a");
        fixture.worker("pool", ENFORCED, "gantry.fargate-pool=containers", "ecs.availability-zone=us-east-1c");
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ApiFixture.container("main").build()));
        RunTaskResponse ran = ecs.runTask(r -> r.cluster("demo")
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
        ClusterDriver.runRounds(fixture, 3);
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
    void aServiceThatLacksAddressesReservesNoResourcesByPreemption() {
        worker("us-east-1a");
        String low = fixture.definition("low");
        ecs.createService(
                r -> r.cluster("demo").serviceName("low").taskDefinition(low).desiredCount(4));
        ClusterDriver.runRounds(fixture, 1);
        // The free memory holds 32 of its tasks, and the subnet 11.
        ecs.createService(r -> r.cluster("demo")
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(40)
                .networkConfiguration(in(A))
                .tags(HIGH_PRIORITY));
        ClusterDriver.runRounds(fixture, 1);
        ecs.updateService(r -> r.cluster("demo").service("low").desiredCount(6));
        ClusterDriver.runRounds(fixture, 1);

        assertThat(ecs.describeServices(r -> r.cluster("demo").services("web", "low"))
                        .services())
                .extracting(each -> each.runningCount())
                .containsExactly(11, 6);
    }

    @Test
    void runTaskPreemptsOnlyForTasksThatCanGetAnAddress() {
        leaveOneAddressAndNoMemory();
        run(3, in(A), HIGH_PRIORITY);
        assertThat(stoppedTasks()).hasSize(1);
    }

    @Test
    void aServicePreemptsOnlyForTasksThatCanGetAnAddress() {
        leaveOneAddressAndNoMemory();
        ecs.createService(r -> r.cluster("demo")
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(3)
                .networkConfiguration(in(A))
                .tags(HIGH_PRIORITY));
        ClusterDriver.runRounds(fixture, 3);
        assertThat(service().runningCount()).isEqualTo(1);
        assertThat(stoppedTasks()).hasSize(1);
    }

    /** Afterwards, each further task of {@code web} needs the memory of one preemptible task. */
    private void leaveOneAddressAndNoMemory() {
        worker("us-east-1a");
        assertThat(run(10, in(A), HIGH_PRIORITY).tasks()).hasSize(10);
        String low = fixture.definition("low");
        assertThat(ecs.runTask(r -> r.cluster("demo").taskDefinition(low).count(6))
                        .tasks())
                .hasSize(6);
        ClusterDriver.runRounds(fixture, 1);
        register(c -> c.memory(128));
    }

    private List<String> stoppedTasks() {
        return ecs.listTasks(r -> r.cluster("demo").desiredStatus("STOPPED")).taskArns();
    }

    @Test
    void aDeletedSubnetIsReported() {
        worker("us-east-1a");
        createService(0, in(A));
        change(Ec2State.SUBNETS.deletion(A));
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(1));
        ClusterDriver.runRounds(fixture, 1);
        assertThat(service().events().getFirst().message()).contains("no longer exists");
    }
}
