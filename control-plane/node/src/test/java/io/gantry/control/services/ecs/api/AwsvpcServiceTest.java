package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.Task;

class AwsvpcServiceTest extends AwsvpcFixture {
    @Test
    void anotherNetworkStartsADeployment() {
        worker("rack-1");
        createService(2, in(A, B));
        assertThat(service().networkConfiguration().awsvpcConfiguration().assignPublicIp())
                .isEqualTo(AssignPublicIp.DISABLED);
        assertThat(ecs.updateService(r -> r.cluster("demo").service("web").networkConfiguration(in(B, A)))
                        .service()
                        .deployments())
                .hasSize(1);
        assertThat(ecs.updateService(r -> r.cluster("demo").service("web").networkConfiguration(in(B)))
                        .service()
                        .deployments())
                .extracting(each ->
                        each.networkConfiguration().awsvpcConfiguration().subnets())
                .containsExactly(List.of(B), List.of(A, B));
        ClusterDriver.runRounds(fixture, 8);
        assertThat(tasks()).extracting(each -> detail(each, "subnetId")).containsExactly(B, B);
    }

    @Test
    void theOldRevisionOfABlueGreenDeploymentKeepsItsNetwork() {
        worker("rack-1");
        createService(1, in(A));
        Task blue = tasks().getFirst();
        ecs.updateService(r -> r.cluster("demo")
                .service("web")
                .networkConfiguration(in(B))
                .deploymentConfiguration(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(60)));
        ClusterDriver.runRounds(fixture, 2);
        ecs.stopTask(r -> r.cluster("demo").task(blue.taskArn()));
        ClusterDriver.runRounds(fixture, 3);
        assertThat(tasks()).extracting(each -> detail(each, "subnetId")).containsExactlyInAnyOrder(A, B);
    }

    @Test
    void eachTaskSetHasItsOwnNetwork() {
        worker("rack-1");
        ecs.createService(r ->
                r.cluster("demo").serviceName("web").desiredCount(1).deploymentController(c -> c.type("EXTERNAL")));
        for (String subnet : List.of(A, B)) {
            var set = ecs.createTaskSet(r -> r.cluster("demo")
                            .service("web")
                            .taskDefinition("web")
                            .scale(s -> s.value(100.0))
                            .networkConfiguration(in(subnet)))
                    .taskSet();
            assertThat(set.networkConfiguration().awsvpcConfiguration().subnets())
                    .containsExactly(subnet);
        }
        ClusterDriver.runRounds(fixture, 2);
        assertThat(tasks()).extracting(each -> detail(each, "subnetId")).containsExactlyInAnyOrder(A, B);
    }

    @Test
    void aServiceSaysThatItsTasksGetNoPublicAddress() {
        worker("us-east-1a");
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ApiFixture.container("main").build()));
        ecs.createService(r -> r.cluster("demo")
                .serviceName("web")
                .taskDefinition("web")
                .launchType("FARGATE")
                .desiredCount(1)
                .networkConfiguration(
                        n -> n.awsvpcConfiguration(a -> a.subnets(A).assignPublicIp(AssignPublicIp.ENABLED))));
        ClusterDriver.runRounds(fixture, 1);
        assertThat(service().runningCount()).isEqualTo(1);
        assertThat(service().events()).anyMatch(each -> each.message().contains("has no public range"));
    }

    @Test
    void aServiceSaysOnceThatAwsvpcIsEmulated() {
        fixture.worker("demo", VpcNetwork.MODE_ATTRIBUTE + "=emulated");
        createService(1, in(A));
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(2));
        fixture.reconcile(new ServiceKey("demo", "web"));
        assertThat(service().events())
                .filteredOn(each -> each.message().contains("security groups are not enforced"))
                .hasSize(1);
    }
}
