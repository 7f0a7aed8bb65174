package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.BalancerRows.BLUE;
import static io.gantry.control.services.ecs.api.BalancerRows.GREEN;
import static io.gantry.control.services.ecs.api.BalancerRows.HOSTS;
import static io.gantry.control.services.elb.core.TargetRow.Health.DRAINING;
import static io.gantry.control.services.elb.core.TargetRow.Health.HEALTHY;
import static io.gantry.control.services.elb.core.TargetRow.Health.INITIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.elb.core.TargetRow;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.Task;

@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
class LoadBalancersTest extends BalancedFixture {
    private void rejected(String text, Consumer<CreateServiceRequest.Builder> change) {
        assertThatThrownBy(() -> create(change))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining(text);
    }

    private void rejected(String text, LoadBalancer.Builder balancer) {
        rejected(text, r -> r.loadBalancers(balancer.build()));
    }

    @Test
    void invalidLoadBalancersAreRejected() {
        rejected("does not have an associated load balancer", balancer(GREEN).toBuilder());
        rejected("does not exist", balancer(BLUE + "0").toBuilder());
        rejected("target type instance, which is incompatible with the awsvpc", balancer(HOSTS).toBuilder());
        rejected("The container x does not exist", balancer(BLUE).toBuilder().containerName("x"));
        rejected("did not have a container port 81", balancer(BLUE).toBuilder().containerPort(81));
        rejected("containerPort can not be blank", balancer(BLUE).toBuilder().containerPort(null));
        rejected(
                "loadBalancerName' is not supported", balancer(BLUE).toBuilder().loadBalancerName("x"));
        rejected("at most 5", r -> r.loadBalancers(Collections.nCopies(6, balancer(BLUE))));
        rejected("advancedConfiguration field is required", r -> r.deploymentConfiguration(d -> d.strategy("CANARY")));
        create(_ -> {});
        register(_ -> {});
        assertThatThrownBy(() ->
                        ecs.updateService(r -> r.cluster("demo").service("web").taskDefinition("web")))
                .hasMessageContaining("did not have a container port 80");
    }

    @Test
    void aServiceWithALoadBalancerShowsItsRole() {
        create(r -> r.role("ecsServiceRole"));
        assertThat(service().roleArn()).isEqualTo("arn:aws:iam::123456789012:role/ecsServiceRole");
    }

    @Test
    void aServiceIsSteadyOnlyWhenItsTargetsAreHealthy() {
        create(_ -> {});
        pass(100);
        assertThat(targets(INITIAL)).extracting(TargetRow::id).containsExactly("172.31.100.4", "172.31.100.5");
        assertThat(tasks()).extracting(Task::lastStatus).containsOnly("ACTIVATING");
        assertThat(service().deployments().getFirst().rolloutStateAsString()).isEqualTo("IN_PROGRESS");

        report(INITIAL, true);

        assertThat(tasks()).extracting(Task::lastStatus).containsOnly("RUNNING");
        assertThat(service().loadBalancers()).containsExactly(balancer(BLUE));
        assertThat(events())
                .contains(
                        "(service web) has reached a steady state.",
                        "(service web) registered 1 targets in (target-group " + BLUE + ")");
    }

    @Test
    void aRollingDeploymentDrainsOldTasksOnceNewOnesAreHealthy() {
        serve(_ -> {});
        List<TargetRow> old = targets();
        redeploy();
        pass(100);
        assertThat(targets(HEALTHY)).isEqualTo(old);

        report(INITIAL, true);
        pass(59);

        assertThat(targets(DRAINING)).hasSize(2);
        assertThat(old).extracting(target -> owner(target).lastStatus()).containsOnly("DEACTIVATING");
        pass(2);
        assertThat(old).extracting(target -> owner(target).lastStatus()).containsOnly("STOPPED");
        assertThat(service().deployments()).hasSize(1);
        assertThat(events())
                .contains(
                        "(service web) has begun draining connections on 2 tasks.",
                        "(service web) deregistered 2 targets in (target-group " + BLUE + ")");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "scale", "delete", "drain"})
    void aTaskDrainsBeforeItsAgentStopsIt(String cause) {
        serve(r -> r.desiredCount(1).deploymentConfiguration(d -> d.minimumHealthyPercent(0)));
        TargetRow target = targets().getFirst();
        switch (cause) {
            case "stop" -> ecs.stopTask(r -> r.cluster("demo").task(target.owner()));
            case "scale" ->
                ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(0));
            case "delete" ->
                ecs.deleteService(r -> r.cluster("demo").service("web").force(true));
            default ->
                ecs.updateContainerInstancesState(
                        r -> r.cluster("demo").containerInstances(instance).status("DRAINING"));
        }
        pass(59);
        assertThat(owner(target).lastStatus()).isEqualTo("DEACTIVATING");
        assertThat(owner(target).desiredStatus()).isEqualTo("STOPPED");
        assertThat(why(target.owner())).contains("deregistration delay");
        pass(2);
        assertThat(owner(target).lastStatus()).isEqualTo("STOPPED");
    }

    @Test
    void anInterruptedTaskDrainsWithinItsNotice() {
        serve(_ -> {});
        TargetRow target = targets().getFirst();
        fixture.submit(new InstanceCommand.InterruptWorker(WorkerId.parse(id(instance)), 120_000));
        pass(89);
        assertThat(targets(HEALTHY)).hasSize(2);
        pass(30);
        assertThat(targets(DRAINING)).hasSize(2);
        pass(2);
        assertThat(targets()).isEmpty();
        assertThat(owner(target).lastStatus()).isEqualTo("STOPPED");
        assertThat(owner(target).stopCodeAsString()).isEqualTo("SpotInterruption");
    }

    @Test
    void aTaskThatEndsOrIsLostLosesItsTargetAtOnce() {
        serve(_ -> {});
        fixture.report(targets().getFirst().owner(), "STOPPED");
        assertThat(targets()).hasSize(1);

        fixture.disconnect(instance);
        var worker = Check.present(fixture.log.ecs().workers().get(WorkerId.parse(id(instance))), instance);
        fixture.submit(new InstanceCommand.LoseWorker(worker.id(), worker.session(), 3_600_000));

        assertThat(targets()).isEmpty();
    }

    @Test
    void anUnhealthyTargetIsReplacedAfterTheGracePeriod() {
        serve(r -> r.healthCheckGracePeriodSeconds(100));
        TargetRow bad = targets().getFirst();
        String text = "(port 80) is unhealthy in (target-group " + BLUE + ") due to (reason Request timed out).";
        report(List.of(bad), false);
        pass(80);
        assertThat(targets()).hasSize(2);
        assertThat(why("web")).contains("Task " + bad.owner() + " " + text);

        pass(20);
        report(INITIAL, true);
        pass(1);

        assertThat(owner(bad).stoppedReason())
                .isEqualTo("Task failed ELB health checks in (target-group " + BLUE + ")");
        assertThat(targets(HEALTHY)).hasSize(2);
        assertThat(events()).contains("(service web) " + text);
    }

    @Test
    void unhealthyTargetsTripTheCircuitBreakerAndTheOldTasksKeepServing() {
        serve(r -> r.deploymentConfiguration(
                d -> d.deploymentCircuitBreaker(b -> b.enable(true).rollback(true))));
        List<TargetRow> old = targets();
        redeploy();
        for (int round = 0; round < 20; round++) {
            pass(10);
            report(INITIAL, false);
            assertThat(targets(HEALTHY)).isEqualTo(old);
        }
        assertThat(events()).anyMatch(event -> event.contains("rolling back to deployment"));
        assertThat(targets()).isEqualTo(old);
    }

    @Test
    void aBridgeTaskRegistersItsHostAndFollowsItsPort() {
        ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ApiFixture.container("main")
                        .portMappings(p -> p.containerPort(80))
                        .build()));
        create(r -> r.desiredCount(1)
                .networkConfiguration((NetworkConfiguration) null)
                .loadBalancers(balancer(HOSTS)));
        pass(1);
        for (int port : List.of(32_768, 32_769)) {
            fixture.reportBindings(
                    tasks().getFirst().taskArn(),
                    NetworkBinding.builder()
                            .containerPort(80)
                            .hostPort(port)
                            .protocol("tcp")
                            .build());
            assertThat(targets()).singleElement().satisfies(target -> {
                assertThat(target.id())
                        .isEqualTo(ecs.describeContainerInstances(
                                        r -> r.cluster("demo").containerInstances(instance))
                                .containerInstances()
                                .getFirst()
                                .ec2InstanceId());
                assertThat(target.address()).isEqualTo("192.0.2.1");
                assertThat(target.port()).isEqualTo(port);
            });
            assertThat(tasks().getFirst().lastStatus()).isEqualTo(port == 32_768 ? "ACTIVATING" : "RUNNING");
            report(INITIAL, true);
        }
    }

    @Test
    void removingTheLoadBalancerDeploysTasksWithoutTargets() {
        serve(_ -> {});
        ecs.updateService(r -> r.cluster("demo").service("web").loadBalancers(List.of()));
        pass(110);
        assertThat(targets()).isEmpty();
        assertThat(service().runningCount()).isEqualTo(2);
    }

    @Test
    void aTaskSetIsStableOnlyWhenItsTargetsAreHealthy() {
        ecs.createService(r ->
                r.cluster("demo").serviceName("web").desiredCount(2).deploymentController(c -> c.type("EXTERNAL")));
        ecs.createTaskSet(r -> r.cluster("demo")
                .service("web")
                .taskDefinition("web")
                .networkConfiguration(in(A))
                .loadBalancers(balancer(BLUE))
                .scale(s -> s.value(100.0)));
        pass(5);
        assertThat(service().taskSets().getFirst().stabilityStatusAsString()).isEqualTo("STABILIZING");
        report(INITIAL, true);
        assertThat(service().taskSets().getFirst().stabilityStatusAsString()).isEqualTo("STEADY_STATE");
        assertThat(service().taskSets().getFirst().loadBalancers()).containsExactly(balancer(BLUE));
    }

    @Test
    void aDrainedTaskIsStoppingUntilItsAgentReports() {
        serve(r -> r.desiredCount(1));
        TargetRow target = targets().getFirst();
        ecs.stopTask(r -> r.cluster("demo").task(target.owner()));
        fixture.time.advance(Duration.ofSeconds(61));
        fixture.submit(new Command.Tick());

        assertThat(owner(target).lastStatus()).isEqualTo("STOPPING");
        pass(1);
        assertThat(owner(target).lastStatus()).isEqualTo("STOPPED");
    }
}
