package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Table;
import java.util.List;

/**
 * The alarms that can fail a service deployment.
 *
 * @param bakeMillis how long they need to notice a fault
 * @param triggered those that have failed it
 * @param monitoring false once the deployment has failed or ended, or if an alarm was in ALARM at its start
 */
public record AlarmWatch(
        ServiceDeployment.Key deployment,
        List<String> names,
        boolean rollback,
        long bakeMillis,
        List<String> triggered,
        boolean monitoring) {
    public static final Table<ServiceDeployment.Key, AlarmWatch> TABLE =
            Table.of("ecs.alarmWatches", AlarmWatch.class, AlarmWatch::deployment);
    public static final Table<ServiceDeployment.Key, Present> MONITORING =
            TABLE.index("ecs.alarmWatches.monitoring", watch -> watch.monitoring() ? watch.deployment() : null);

    public AlarmWatch ended(List<String> triggeredBy) {
        return new AlarmWatch(deployment, names, rollback, bakeMillis, triggeredBy, false);
    }
}
