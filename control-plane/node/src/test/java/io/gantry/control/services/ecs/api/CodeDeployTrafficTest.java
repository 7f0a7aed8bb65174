package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.BalancerRows.BLUE;
import static io.gantry.control.services.ecs.api.BalancerRows.GREEN;
import static io.gantry.control.services.ecs.api.BalancerRows.PRODUCTION;
import static io.gantry.control.services.ecs.api.BalancerRows.TEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.control.aws.Authorizer;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.services.codedeploy.controller.HookInvoker;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.controller.Webhooks;
import io.gantry.control.services.elb.core.TargetRow;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.ECSTarget;
import software.amazon.awssdk.services.codedeploy.model.ECSTaskSet;
import software.amazon.awssdk.services.codedeploy.model.ErrorCode;
import software.amazon.awssdk.services.codedeploy.model.LifecycleEvent;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
class CodeDeployTrafficTest extends CodeDeployFixture {
    private record Call(URI target, JsonNode payload, CompletableFuture<Webhooks.Answer> answer) {}

    private final List<Call> calls = new ArrayList<>();

    /** The hook controller of a leader that has just been elected. */
    private HookInvoker elect() {
        var invoker = new HookInvoker(
                fixture.log,
                fixture.log,
                fixture.time,
                (target, payload) -> {
                    calls.add(new Call(target, JsonMapper.shared().readTree(payload), new CompletableFuture<>()));
                    return calls.getLast().answer();
                },
                new HookTargets(Map.of("check", URI.create("http://hooks.test/check"))),
                new Authorizer(fixture.log, fixture.time, List.of()));
        invoker.start();
        return invoker;
    }

    private void answer(int status, String body) {
        calls.getLast().answer().complete(new Webhooks.Answer(status, body));
        pass(1);
    }

    private void assertOnlyRuns(String definition, String group) {
        assertThat(service().taskDefinition()).endsWith(definition);
        assertThat(service().loadBalancers()).containsExactly(balancer(group));
        assertThat(service().taskSets())
                .singleElement()
                .matches(set -> set.status().equals("PRIMARY"));
        assertThat(targets()).extracting(TargetRow::groupArn).containsExactly(group, group);
    }

    private String startCanary() {
        updateGroup(r -> r.deploymentConfigName("CodeDeployDefault.ECSCanary10Percent5Minutes"));
        String id = start(APPSPEC);
        assertThat(watch(15)).containsExactly(0, 10);
        return id;
    }

    @Test
    void allAtOnceAlternatesTheTargetGroups() {
        String id = start(APPSPEC);
        assertRejected("DeploymentLimitExceeded", id, () -> start(APPSPEC));
        pass(10);
        assertThat(green(TEST)).isZero();
        assertThat(watch(15)).containsExactly(0, 100);
        assertThat(info(id).status()).isEqualTo(DeploymentStatus.SUCCEEDED);

        // The tasks that were replaced still drain in the group that the next deployment uses.
        String next = start(APPSPEC.replace("web:2", "web:1"));
        assertThat(watch(85)).containsExactly(100, 0);
        assertOnlyRuns("web:1", BLUE);
        assertThat(service().taskSets().getFirst().externalId()).isEqualTo(next);
        assertThat(group().lastSuccessfulDeployment().deploymentId()).isEqualTo(next);
        assertThat(deploy.listDeployments().deployments()).containsExactly(next, id);
    }

    @Test
    void aCustomLinearConfigurationShiftsInSteps() {
        deploy.createDeploymentConfig(r -> r.deploymentConfigName("forty")
                .computePlatform("ECS")
                .trafficRoutingConfig(t -> t.type("TimeBasedLinear")
                        .timeBasedLinear(l -> l.linearPercentage(40).linearInterval(1))));
        updateGroup(r -> r.deploymentConfigName("forty"));
        start(APPSPEC);
        assertThat(watch(60)).containsExactly(0, 40);
        assertThat(watch(140)).containsExactly(40, 80, 100);
        assertOnlyRuns("web:2", GREEN);
        assertRejected(
                "DeploymentConfigInUse",
                "forty",
                () -> deploy.deleteDeploymentConfig(r -> r.deploymentConfigName("forty")));
    }

    @Test
    void aStopWithRollbackReturnsTheTrafficAtOnce() {
        String id = startCanary();
        ECSTarget target = deploy.getDeploymentTarget(r -> r.deploymentId(id).targetId("demo:web"))
                .deploymentTarget()
                .ecsTarget();
        assertThat(target.taskSetsInfo())
                .extracting(set -> set.targetGroup().name(), ECSTaskSet::trafficWeight, ECSTaskSet::runningCount)
                .containsExactly(tuple("green", 10.0, 2L), tuple("blue", 90.0, 2L));
        assertThat(target.lifecycleEvents())
                .extracting(LifecycleEvent::statusAsString)
                .endsWith("Succeeded", "InProgress", "Pending");

        deploy.stopDeployment(r -> r.deploymentId(id).autoRollbackEnabled(true));
        assertThat(watch(70)).containsExactly(0);
        assertThat(green(TEST)).isZero();
        assertOnlyRuns("web:1", BLUE);
        assertThat(info(id).status()).isEqualTo(DeploymentStatus.STOPPED);
        DeploymentInfo rollback = info(info(id).rollbackInfo().rollbackDeploymentId());
        assertThat(rollback.status()).isEqualTo(DeploymentStatus.SUCCEEDED);
        assertThat(rollback.rollbackInfo().rollbackTriggeringDeploymentId()).isEqualTo(id);
        assertRejected("DeploymentAlreadyCompleted", id, () -> deploy.stopDeployment(r -> r.deploymentId(id)));
    }

    @Test
    void aStopWithoutRollbackKeepsTheWeightsUntilTheNextDeployment() {
        String id = startCanary();
        deploy.stopDeployment(r -> r.deploymentId(id));
        skip(10);
        assertThat(green(PRODUCTION)).isEqualTo(10);
        start(APPSPEC);
        assertThat(watch(20)).containsExactly(0, 10);
        skip(5);
        assertThat(watch(70)).containsExactly(100);
        assertOnlyRuns("web:2", GREEN);
    }

    private String startWithWaits() {
        updateGroup(r -> r.blueGreenDeploymentConfiguration(c -> c.deploymentReadyOption(
                        o -> o.actionOnTimeout("STOP_DEPLOYMENT").waitTimeInMinutes(5))
                .terminateBlueInstancesOnDeploymentSuccess(
                        o -> o.action("TERMINATE").terminationWaitTimeInMinutes(30))));
        String id = start(APPSPEC);
        assertRejected("DeploymentIsNotInReadyState", id, () -> deploy.continueDeployment(r -> r.deploymentId(id)));
        assertThat(watch(15)).containsExactly(0);
        assertThat(green(TEST)).isEqualTo(100);
        assertThat(info(id).status()).isEqualTo(DeploymentStatus.READY);
        return id;
    }

    @Test
    void bothWaitsCanBeEnded() {
        String id = startWithWaits();
        deploy.continueDeployment(r -> r.deploymentId(id));
        assertThat(watch(70)).containsExactly(100);
        assertThat(info(id).instanceTerminationWaitTimeStarted()).isTrue();
        assertThat(targets()).hasSize(4);
        deploy.continueDeployment(r -> r.deploymentId(id).deploymentWaitType("TERMINATION_WAIT"));
        watch(65);
        assertOnlyRuns("web:2", GREEN);
    }

    @Test
    void aRollbackInTheTerminationWaitRestoresThePrimaryTaskSet() {
        String id = startWithWaits();
        deploy.continueDeployment(r -> r.deploymentId(id));
        watch(5);
        deploy.stopDeployment(r -> r.deploymentId(id).autoRollbackEnabled(true));
        assertThat(watch(70)).containsExactly(0);
        assertOnlyRuns("web:1", BLUE);
    }

    @Test
    void theReadyWaitTimesOut() {
        String id = startWithWaits();
        skip(5);
        assertThat(info(id).status()).isEqualTo(DeploymentStatus.STOPPED);
        assertThat(green(PRODUCTION)).isZero();
    }

    @Test
    void tasksThatNeverBecomeHealthyAreRolledBack() {
        updateGroup(r -> r.autoRollbackConfiguration(c -> c.enabled(true).eventsWithStrings("DEPLOYMENT_FAILURE")));
        String id = start(APPSPEC);
        pass(5);
        skip(60);
        assertThat(info(id).errorInformation().code()).isEqualTo(ErrorCode.TIMEOUT);
        assertThat(watch(70)).containsExactly(0);
        assertOnlyRuns("web:1", BLUE);
    }

    @Test
    void deletingTheServiceFailsItsDeployment() {
        String id = startCanary();
        ecs.updateService(r -> r.cluster("demo").service("web").desiredCount(0));
        ecs.deleteService(r -> r.cluster("demo").service("web"));
        pass(2);
        assertThat(info(id).errorInformation().code()).isEqualTo(ErrorCode.INVALID_ECS_SERVICE);
    }

    @Test
    void hooksAreRetriedAndAFailedOneRollsBack() {
        updateGroup(r -> r.autoRollbackConfiguration(c -> c.enabled(true).eventsWithStrings("DEPLOYMENT_FAILURE")));
        String id =
                start(APPSPEC + "Hooks:\n  - BeforeInstall: check\n  - AfterAllowTraffic: http://hooks.test/last\n");
        elect().stop();
        HookInvoker leader = elect();
        answer(503, "");
        pass(30);
        assertThat(calls).extracting(call -> call.target().getPath()).containsExactly("/check", "/check", "/check");
        answer(202, "");
        leader.stop();
        leader = elect();
        pass(40);
        assertThat(calls).hasSize(3);
        assertThat(service().taskSets()).hasSize(1);

        assertThat(calls.getLast().payload().path("DeploymentId").asString()).isEqualTo(id);
        String execution =
                calls.getLast().payload().path("LifecycleEventHookExecutionId").asString();
        Consumer<String> succeed = given -> deploy.putLifecycleEventHookExecutionStatus(
                r -> r.deploymentId(id).lifecycleEventHookExecutionId(given).status("Succeeded"));
        assertRejected("InvalidLifecycleEventHookExecutionId", "", () -> succeed.accept("other"));
        succeed.accept(execution);
        assertRejected("LifecycleEventAlreadyCompleted", "", () -> succeed.accept(execution));
        assertThat(watch(15)).containsExactly(0, 100);

        leader.changed(fixture.log.state(), Changes.NONE);
        pass(1);
        answer(200, "{\"hookStatus\": \"FAILED\"}");
        assertThat(info(id).errorInformation().message()).isEqualTo("The AfterAllowTraffic hook failed.");
        assertThat(watch(70)).containsExactly(0);
        assertOnlyRuns("web:1", BLUE);
    }

    @Test
    void aHookThatNeverReportsTimesOut() {
        String id = start(APPSPEC + "Hooks: [{BeforeInstall: 'arn:aws:lambda:us-east-1:123456789012:function:check'}]");
        skip(60);
        assertThat(info(id).errorInformation().code()).isEqualTo(ErrorCode.HOOK_EXECUTION_FAILURE);
    }

    @Test
    void aDeploymentAfterAStoppedOneStartsFromTheTaskSetWithMostOfTheTraffic() {
        updateGroup(r -> r.deploymentConfigName("CodeDeployDefault.ECSLinear10PercentEvery1Minutes"));
        String id = start(APPSPEC);
        assertThat(watch(380)).endsWith(70);
        deploy.stopDeployment(r -> r.deploymentId(id));

        register(c -> c.portMappings(p -> p.containerPort(80)));
        updateGroup(r -> r.deploymentConfigName("CodeDeployDefault.ECSAllAtOnce"));
        start(APPSPEC.replace("web:2", "web:3"));
        assertThat(green(PRODUCTION)).isEqualTo(100);
        assertThat(service().taskDefinition()).endsWith("web:2");
        assertThat(watch(150)).containsExactly(100, 0);
        assertOnlyRuns("web:3", BLUE);
    }

    @Test
    void aDeploymentAfterAStoppedTerminationWaitKeepsTheNewRevision() {
        String id = startWithWaits();
        deploy.continueDeployment(r -> r.deploymentId(id));
        assertThat(watch(70)).containsExactly(100);
        assertRejected("DeploymentLimitExceeded", id, () -> start(APPSPEC));

        deploy.stopDeployment(r -> r.deploymentId(id));
        start(APPSPEC);
        assertThat(watch(60)).containsExactly(100);
    }
}
