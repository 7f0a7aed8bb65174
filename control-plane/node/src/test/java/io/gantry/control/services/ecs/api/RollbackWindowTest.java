package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import io.gantry.control.services.elb.core.ForwardActions;
import io.gantry.control.services.elb.core.TargetRow.Health;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;

/** The group drains for 60 s and finds a broken target within 90 s, so a window lasts 150 s. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
class RollbackWindowTest extends BalancedFixture {
    private void deploy(Consumer<DeploymentConfiguration.Builder> configuration) {
        serve(r -> r.loadBalancers(balancer(BalancerRows.BLUE).toBuilder()
                .advancedConfiguration(a ->
                        a.alternateTargetGroupArn(BalancerRows.GREEN).productionListenerRule(BalancerRows.PRODUCTION))
                .build()));
        deployAgain(configuration);
    }

    private void deployAgain(Consumer<DeploymentConfiguration.Builder> configuration) {
        String definition =
                register(c -> c.portMappings(p -> p.containerPort(80))).taskDefinitionArn();
        ecs.updateService(r ->
                r.cluster("demo").service("web").taskDefinition(definition).deploymentConfiguration(configuration));
        runUntilOver();
        assertThat(status()).isEqualTo("SUCCESSFUL");
    }

    private static void withBreaker(DeploymentConfiguration.Builder configuration) {
        configuration.deploymentCircuitBreaker(b -> b.enable(true).rollback(true));
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            pass(1);
            report(Health.INITIAL, true);
        }
    }

    private void runUntilOver() {
        run(1);
        for (int i = 0; i < 400 && !status().endsWith("SUCCESSFUL"); i++) {
            run(1);
        }
    }

    /** Each replacement becomes healthy. */
    private void crash(int times, int secondsBefore) {
        for (int i = 0; i < times; i++) {
            run(secondsBefore);
            fixture.report(targets(Health.HEALTHY).getFirst().owner(), "STOPPED");
        }
    }

    private String status() {
        return ecs.listServiceDeployments(r -> r.cluster("demo").service("web"))
                .serviceDeployments()
                .getFirst()
                .statusAsString();
    }

    private void assertRolledBackTo(int revision) {
        runUntilOver();
        assertThat(status()).isEqualTo("ROLLBACK_SUCCESSFUL");
        assertThat(service().taskDefinition()).endsWith("web:" + revision);
        assertThat(tasks()).hasSize(2).allMatch(task -> task.taskDefinitionArn().endsWith("web:" + revision));
    }

    private void assertKept() {
        run(10);
        assertThat(status()).isEqualTo("SUCCESSFUL");
        assertThat(service().taskDefinition()).endsWith("web:2");
        assertThat(targets(Health.HEALTHY)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROLLING", "BLUE_GREEN"})
    void aRevisionThatCrashesAfterItsCompletionIsRolledBack(String strategy) {
        deploy(d -> withBreaker(d.strategy(strategy).bakeTimeInMinutes(0)));
        crash(3, 20);
        assertRolledBackTo(1);
        assertThat(events()).anyMatch(event -> event.contains("deployment failed: tasks failed to start"));
        assertThat(ForwardActions.weights(fixture.log.state(), BalancerRows.PRODUCTION))
                .containsEntry(BalancerRows.BLUE, strategy.equals("ROLLING") ? 1 : 100);
    }

    @Test
    void eachFailureKeepsTheWindowOpen() {
        deploy(RollbackWindowTest::withBreaker);
        crash(3, 140);
        assertRolledBackTo(1);
    }

    @Test
    void failedHealthChecksCountToo() {
        deploy(RollbackWindowTest::withBreaker);
        for (int round = 0; round < 2; round++) {
            run(60);
            report(Health.HEALTHY, false);
            run(5);
        }
        assertRolledBackTo(1);
    }

    @Test
    void fewerFailuresThanTheThresholdChangeNothing() {
        deploy(RollbackWindowTest::withBreaker);
        crash(2, 20);
        assertKept();
    }

    @Test
    void laterFailuresChangeNothing() {
        deploy(RollbackWindowTest::withBreaker);
        run(150);
        crash(4, 5);
        assertKept();
    }

    @Test
    void aDeploymentWithAwsTimingIsFinal() {
        fixture.submit(new Command.SetPolicy(fixture.log.state().policy().withAwsTiming(true)));
        deploy(RollbackWindowTest::withBreaker);
        crash(4, 5);
        assertKept();
    }

    @Test
    void theNextDeploymentReturnsToThisOne() {
        deploy(RollbackWindowTest::withBreaker);
        crash(1, 20);
        deployAgain(RollbackWindowTest::withBreaker);
        crash(3, 20);
        assertRolledBackTo(2);
    }

    @Test
    void failuresDoNotKeepTheWindowOpenForEver() {
        deploy(d -> d.deploymentCircuitBreaker(b -> b.enable(true)
                .rollback(true)
                .thresholdConfiguration(t -> t.type("COUNT").value(4))));
        crash(4, 140);
        assertKept();
    }

    @Test
    void theGracePeriodLengthensTheWindow() {
        deploy(RollbackWindowTest::withBreaker);
        ecs.updateService(r -> r.cluster("demo").service("web").healthCheckGracePeriodSeconds(200));
        deployAgain(RollbackWindowTest::withBreaker);
        run(300);
        crash(3, 5);
        assertRolledBackTo(2);
    }

    @Test
    void anAlarmRollsBackWithinTheWindow() {
        DeploymentAlarmsTest.setAlarm(fixture, AlarmState.OK);
        deploy(d -> d.alarms(a -> a.enable(true).rollback(true).alarmNames("errors")));
        run(100);
        DeploymentAlarmsTest.setAlarm(fixture, AlarmState.ALARM);
        run(1);
        assertRolledBackTo(1);
    }
}
