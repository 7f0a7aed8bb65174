package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.codedeploy.model.Alarm;

class CodeDeployAlarmsTest extends CodeDeployFixture {
    @Test
    void anAlarmStopsACanaryAndRollsItBack() {
        updateGroup(r -> r.deploymentConfigName("CodeDeployDefault.ECSCanary10Percent5Minutes")
                .alarmConfiguration(a ->
                        a.enabled(true).alarms(Alarm.builder().name("errors").build()))
                .autoRollbackConfiguration(a -> a.enabled(true).eventsWithStrings("DEPLOYMENT_STOP_ON_ALARM")));
        String id = start(APPSPEC);
        assertThat(watch(15)).containsExactly(0, 10);
        DeploymentAlarmsTest.setAlarm(fixture, AlarmState.ALARM);
        assertThat(watch(5)).endsWith(0);
        assertThat(info(id).statusAsString()).isEqualTo("Stopped");
        assertThat(info(id).errorInformation().codeAsString()).isEqualTo("ALARM_ACTIVE");
    }
}
