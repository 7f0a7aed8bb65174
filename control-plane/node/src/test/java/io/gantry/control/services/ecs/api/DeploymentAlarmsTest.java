package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.cloudwatch.alarm.core.AlarmCommands;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import io.gantry.control.services.cloudwatch.alarm.core.Evaluator;
import io.gantry.control.services.elb.core.TargetRow;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.ecs.model.ServiceDeployment;

class DeploymentAlarmsTest extends BalancedFixture {
    static void setAlarm(ApiFixture fixture, AlarmState state) {
        MetricAlarm alarm = MetricAlarm.builder()
                .alarmName("errors")
                .actionsEnabled(true)
                .namespace("Shop")
                .metricName("Errors")
                .statistic("Sum")
                .period(60)
                .evaluationPeriods(2)
                .build();
        fixture.submit(new AlarmCommands.Put(new AlarmRow(alarm, null, AlarmRow.Status.initial(0)), Map.of()));
        fixture.submit(new AlarmCommands.ChangeState("errors", 0, new Evaluator.Result(state, "test", null)));
    }

    private void deploy(String strategy, boolean rollback, AlarmState initial) {
        setAlarm(fixture, initial);
        serve(r -> r.loadBalancers(balancer(BalancerRows.BLUE).toBuilder()
                .advancedConfiguration(a ->
                        a.alternateTargetGroupArn(BalancerRows.GREEN).productionListenerRule(BalancerRows.PRODUCTION))
                .build()));
        ecs.updateService(r -> r.cluster("demo")
                .service("web")
                .forceNewDeployment(true)
                .deploymentConfiguration(d -> d.strategy(strategy)
                        .bakeTimeInMinutes(strategy.equals("ROLLING") ? 0 : 10)
                        .alarms(a -> a.enable(true).rollback(rollback).alarmNames("errors"))));
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            pass(1);
            report(TargetRow.Health.INITIAL, true);
        }
    }

    private ServiceDeployment latest() {
        String arn = ecs.listServiceDeployments(r -> r.cluster("demo").service("web"))
                .serviceDeployments()
                .getFirst()
                .serviceDeploymentArn();
        return ecs.describeServiceDeployments(r -> r.serviceDeploymentArns(arn))
                .serviceDeployments()
                .getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "ROLLING,true,ROLLBACK_SUCCESSFUL",
        "ROLLING,false,STOPPED",
        "BLUE_GREEN,true,ROLLBACK_SUCCESSFUL",
        "BLUE_GREEN,false,STOPPED"
    })
    void aShortAlarmFailsTheDeployment(String strategy, boolean rollback, String status) {
        deploy(strategy, rollback, AlarmState.OK);
        run(20);
        assertThat(latest().alarms().statusAsString()).isEqualTo("MONITORING");
        setAlarm(fixture, AlarmState.ALARM);
        setAlarm(fixture, AlarmState.OK);
        run(400);
        assertThat(latest().statusAsString()).isEqualTo(status);
        assertThat(latest().alarms().statusAsString()).isEqualTo("TRIGGERED");
        assertThat(latest().alarms().triggeredAlarmNames()).containsExactly("errors");
        assertThat(events()).anyMatch(event -> event.contains("deployment failed: alarm detected"));
    }

    @Test
    void aRollingDeploymentBakesAsLongAsItsAlarmEvaluates() {
        deploy("ROLLING", true, AlarmState.OK);
        for (int i = 0; i < 400 && latest().lifecycleStage() == null; i++) {
            run(1);
        }
        run(120);
        assertThat(latest().statusAsString()).isEqualTo("IN_PROGRESS");
        run(35);
        assertThat(latest().statusAsString()).isEqualTo("SUCCESSFUL");
        assertThat(latest().alarms().statusAsString()).isEqualTo("MONITORING_COMPLETE");
    }

    @Test
    void anAlarmThatIsActiveAtTheStartIsIgnored() {
        deploy("ROLLING", true, AlarmState.ALARM);
        setAlarm(fixture, AlarmState.ALARM);
        run(400);
        assertThat(latest().statusAsString()).isEqualTo("SUCCESSFUL");
    }
}
