package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.BalancerRows.BLUE;
import static io.gantry.control.services.ecs.api.BalancerRows.GREEN;
import static io.gantry.control.services.ecs.api.BalancerRows.PRODUCTION;
import static io.gantry.control.services.ecs.api.BalancerRows.TEST;
import static io.gantry.control.services.elb.core.TargetRow.Health.HEALTHY;
import static io.gantry.control.services.elb.core.TargetRow.Health.INITIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.elb.core.ForwardActions;
import io.gantry.control.services.elb.core.TargetRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;

class TrafficShiftTest extends BalancedFixture {
    private static LoadBalancer shifting(String rule) {
        return balancer(BLUE).toBuilder()
                .advancedConfiguration(a -> a.alternateTargetGroupArn(GREEN)
                        .productionListenerRule(rule)
                        .testListenerRule(TEST))
                .build();
    }

    private void serveWith(Consumer<DeploymentConfiguration.Builder> strategy) {
        serveWith(strategy, 200);
    }

    private void serveWith(Consumer<DeploymentConfiguration.Builder> strategy, int seconds) {
        serve(r -> r.loadBalancers(shifting(PRODUCTION)).deploymentConfiguration(strategy));
        pass(seconds);
        assertThat(service().deployments().getFirst().rolloutStateAsString()).isEqualTo("COMPLETED");
    }

    private List<Integer> weights(String rule) {
        Map<String, Integer> weights = Check.present(ForwardActions.weights(fixture.log.state(), rule), rule);
        return List.of(weights.getOrDefault(BLUE, 0), weights.getOrDefault(GREEN, 0));
    }

    /** The production weights in turn; a group with weight must always have its healthy targets. */
    private List<List<Integer>> watch(int seconds) {
        var seen = new ArrayList<List<Integer>>();
        for (int second = 0; second < seconds; second++) {
            List<Integer> now = weights(PRODUCTION);
            if (seen.isEmpty() || !seen.getLast().equals(now)) {
                seen.add(now);
            }
            for (int i = 0; i < 2; i++) {
                String group = List.of(BLUE, GREEN).get(i);
                if (now.get(i) > 0) {
                    assertThat(targets(HEALTHY))
                            .filteredOn(target -> target.groupArn().equals(group))
                            .hasSize(2);
                }
            }
            pass(1);
            report(INITIAL, true);
        }
        return seen;
    }

    @Test
    void blueGreenShiftsTestTrafficFirstAndAlternatesItsGroups() {
        serveWith(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(1));
        redeploy();
        pass(30);
        assertThat(targets(INITIAL)).extracting(TargetRow::groupArn).containsExactly(GREEN, GREEN);
        assertThat(weights(TEST)).containsExactly(100, 0);

        report(INITIAL, true);

        assertThat(weights(TEST)).containsExactly(0, 100);
        assertThat(watch(140)).containsExactly(List.of(100, 0), List.of(0, 100));
        assertThat(targets()).extracting(TargetRow::groupArn).containsExactly(GREEN, GREEN);
        redeploy();
        assertThat(watch(140)).containsExactly(List.of(0, 100), List.of(100, 0));
        assertThat(service().loadBalancers()).containsExactly(shifting(PRODUCTION));
    }

    @Test
    void aFirstDeploymentLeavesRulesThatServeItAsTheyAre() {
        serveWith(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(1));
        assertThat(ForwardActions.weights(fixture.log.state(), PRODUCTION)).containsOnlyKeys(BLUE);
    }

    @Test
    void linearShiftsInSteps() {
        serveWith(d -> d.strategy("LINEAR")
                .linearConfiguration(l -> l.stepPercent(37.5).stepBakeTimeInMinutes(1)));
        redeploy();
        assertThat(watch(200)).containsExactly(List.of(100, 0), List.of(625, 375), List.of(25, 75), List.of(0, 100));
    }

    private void beginCanary() {
        serveWith(d -> d.strategy("CANARY")
                .canaryConfiguration(c -> c.canaryPercent(10.0).canaryBakeTimeInMinutes(2)));
        redeploy();
        assertThat(watch(20)).containsExactly(List.of(100, 0), List.of(90, 10));
    }

    @Test
    void aRollbackReturnsTheTrafficAtOnce() {
        beginCanary();
        String deployment = service().currentServiceDeployment();
        ecs.stopServiceDeployment(r -> r.serviceDeploymentArn(deployment).stopType("ROLLBACK"));
        fixture.submit(new Command.Tick());

        assertThat(watch(80)).containsExactly(List.of(100, 0));
        assertThat(weights(TEST)).containsExactly(100, 0);
        assertThat(targets()).extracting(TargetRow::groupArn).containsExactly(BLUE, BLUE);
    }

    @Test
    void aDeploymentThatSupersedesACanaryBeginsFromTheServingRevision() {
        beginCanary();
        redeploy();
        assertThat(watch(300)).containsExactly(List.of(100, 0), List.of(90, 10), List.of(0, 100));
    }

    @ParameterizedTest
    @CsvSource({"10, false", "10, true", "60, false", "60, true"})
    void aRollingDeploymentAfterAnAbortedCanaryKeepsTrafficOnHealthyTasks(int percent, boolean rollback) {
        serveWith(d -> d.strategy("CANARY")
                .canaryConfiguration(c -> c.canaryPercent((double) percent).canaryBakeTimeInMinutes(2)));
        redeploy();
        assertThat(watch(20)).endsWith(List.of(100 - percent, percent));
        stop("ABORT");
        ecs.updateService(r -> r.cluster("demo")
                .service("web")
                .forceNewDeployment(true)
                .deploymentConfiguration(d -> d.strategy("ROLLING").bakeTimeInMinutes(5)));
        for (int second = 0; second < 450; second++) {
            if (rollback && second == 150) {
                stop("ROLLBACK");
            }
            String serving = weights(PRODUCTION).getFirst() > 0 ? BLUE : GREEN;
            assertThat(weights(PRODUCTION)).containsExactlyInAnyOrder(0, 100);
            assertThat(targets(HEALTHY))
                    .as("second %d", second)
                    .anyMatch(target -> target.groupArn().equals(serving));
            pass(1);
            report(INITIAL, true);
        }
        String group = rollback || percent < 50 ? BLUE : GREEN;
        assertThat(targets()).extracting(TargetRow::groupArn).containsExactly(group, group);
    }

    private void stop(String type) {
        String deployment = service().currentServiceDeployment();
        ecs.stopServiceDeployment(r -> r.serviceDeploymentArn(deployment).stopType(type));
        pass(1);
    }

    @Test
    void anUnknownRuleIsRejected() {
        assertThatThrownBy(() -> create(r -> r.loadBalancers(shifting(PRODUCTION + "0"))))
                .hasMessageContaining("listener rule")
                .hasMessageContaining("does not exist");
    }

    @Test
    void aTestRuleForTheAlternateGroupWaitsForTheSecondDeployment() {
        BalancerRows.listen(fixture::submit, 83, GREEN);
        String rule = TEST.replace("/81", "/83");
        var advanced = shifting(PRODUCTION).advancedConfiguration().copy(a -> a.testListenerRule(rule));
        serve(r -> r.loadBalancers(balancer(BLUE).copy(b -> b.advancedConfiguration(advanced)))
                .deploymentConfiguration(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(1)));
        pass(200);
        assertThat(weights(rule)).containsExactly(0, 1);
        redeploy();
        assertThat(watch(200).getLast()).containsExactly(0, 100);
        assertThat(weights(rule)).containsExactly(0, 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void deploymentsDuringTheBakeTimeLeaveProductionWithTheNewRevision(int count) {
        serveWith(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(2));
        redeploy();
        assertThat(watch(60)).endsWith(List.of(0, 100));
        List<TargetRow> baking = targets(HEALTHY).stream()
                .filter(target -> target.groupArn().equals(GREEN))
                .toList();

        for (int i = 0; i < count; i++) {
            redeploy();
            pass(1);
        }

        assertThat(weights(PRODUCTION)).containsExactly(0, 100);
        assertThat(watch(120)).containsExactly(List.of(0, 100), List.of(100, 0));
        assertThat(targets(HEALTHY)).hasSize(4).containsAll(baking);
    }

    @ParameterizedTest
    @CsvSource({"CANARY, 60, 80", "CANARY, 200, 100", "LINEAR, 110, 80", "LINEAR, 200, 100"})
    void aSupersededCanaryOrLinearDeploymentKeepsItsMajority(String strategy, int seconds, int share) {
        serveWith(
                d -> {
                    d.strategy(strategy).bakeTimeInMinutes(2);
                    if (strategy.equals("CANARY")) {
                        d.canaryConfiguration(c -> c.canaryPercent(80.0).canaryBakeTimeInMinutes(2));
                    } else {
                        d.linearConfiguration(l -> l.stepPercent(40.0).stepBakeTimeInMinutes(1));
                    }
                },
                600);
        redeploy();
        assertThat(watch(seconds)).endsWith(List.of(100 - share, share));

        redeploy();
        assertThat(weights(PRODUCTION)).containsExactly(0, 100);
        assertThat(watch(400)).startsWith(List.of(0, 100)).endsWith(List.of(100, 0));
    }

    @Test
    void aRollingDeploymentDuringTheBakeTimeLeavesProductionWithTheNewRevision() {
        serveWith(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(2));
        redeploy();
        assertThat(watch(60)).endsWith(List.of(0, 100));

        ecs.updateService(r -> r.cluster("demo")
                .service("web")
                .forceNewDeployment(true)
                .deploymentConfiguration(d -> d.strategy("ROLLING")));
        for (int second = 0; second < 200; second++) {
            assertThat(weights(PRODUCTION)).containsExactly(0, 100);
            assertThat(targets(HEALTHY)).anyMatch(target -> target.groupArn().equals(GREEN));
            pass(1);
            report(INITIAL, true);
        }
        assertThat(service().deployments()).hasSize(1);
    }
}
