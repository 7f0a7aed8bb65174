package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import io.gantry.control.services.ecs.core.state.AlarmWatch;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.RollbackWindow;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Staging;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentAlarms;

/** Monitors the CloudWatch alarms of service deployments. */
final class AlarmEdits {
    private static final Duration MIN_BAKE_TIME = Duration.ofMinutes(1);
    private static final Duration MAX_BAKE_TIME = Duration.ofDays(1);

    /** Covers the delay of samples and the interval between evaluations. */
    private static final Duration BAKE_MARGIN = Duration.ofSeconds(30);

    private static final ServiceDeployment.Key FIRST = new ServiceDeployment.Key(new ServiceKey("", ""), "");

    private AlarmEdits() {}

    static void declare(Schema.Builder schema) {
        schema.tables(AlarmWatch.TABLE).onCommit(AlarmEdits::monitor);
    }

    static void begin(Tx tx, ServiceDeployment row) {
        DeploymentAlarms alarms = row.configuration().alarms();
        if (alarms != null && Boolean.TRUE.equals(alarms.enable()) && tx.has(Feature.DEPLOYMENT_ALARMS)) {
            List<String> names = alarms.alarmNames();
            boolean monitoring = Alarms.inAlarm(tx, names).isEmpty();
            long bake = Math.clamp(
                    Alarms.evaluationTime(tx, names).plus(BAKE_MARGIN).toMillis(),
                    MIN_BAKE_TIME.toMillis(),
                    MAX_BAKE_TIME.toMillis());
            tx.put(
                    AlarmWatch.TABLE,
                    new AlarmWatch(
                            row.key(),
                            List.copyOf(names),
                            Boolean.TRUE.equals(alarms.rollback()),
                            monitoring ? bake : 0,
                            List.of(),
                            monitoring));
        }
    }

    /** The bake time of a rolling deployment that configures none. */
    static long bakeMillis(Tx tx, ServiceDeployment row) {
        AlarmWatch watch = tx.get(AlarmWatch.TABLE, row.key());
        return watch == null ? 0 : watch.bakeMillis();
    }

    /** Runs in the command that changes an alarm, so that even a short ALARM is noticed. */
    private static void monitor(Tx tx) {
        if (tx.get(AlarmWatch.MONITORING).size() == 0 || !Alarms.changedIn(tx)) {
            return;
        }
        for (ServiceDeployment.Key key : tx.get(AlarmWatch.MONITORING)
                .streamFrom(FIRST)
                .map(Map.Entry::getKey)
                .toList()) {
            AlarmWatch watch = Check.present(tx.get(AlarmWatch.TABLE, key), key);
            List<String> triggered = Alarms.inAlarm(tx, watch.names());
            ServiceDeployment row = tx.get(EcsTables.SERVICE_DEPLOYMENTS, key);
            if (!canFail(row) && !(watch.rollback() && canRollBackLater(tx, row))) {
                tx.put(AlarmWatch.TABLE, watch.ended(List.of()));
            } else if (!triggered.isEmpty()) {
                tx.put(AlarmWatch.TABLE, watch.ended(triggered));
                tx.schedule(
                        tx.nowMillis(),
                        EcsDeadline.LOOK_AT_SERVICE,
                        key.service().toString());
            }
        }
    }

    private static boolean canFail(@Nullable ServiceDeployment row) {
        return row != null
                && (row.status() == ServiceDeployment.Status.PENDING
                        || row.status() == ServiceDeployment.Status.IN_PROGRESS)
                && (row.staging() == null || row.staging().stage() != Staging.Stage.CLEAN_UP);
    }

    /** An alarm during the clean-up of a deployment by stages takes effect when that has ended. */
    private static boolean canRollBackLater(Tx tx, @Nullable ServiceDeployment row) {
        RollbackWindow window = row == null ? null : RollbackWindows.of(tx, row.key());
        return row != null
                && window != null
                && (row.status() == ServiceDeployment.Status.IN_PROGRESS || window.isOpen(tx.nowMillis()));
    }
}
