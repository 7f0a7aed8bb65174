package io.gantry.control.services.codedeploy.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Service;
import java.time.Instant;
import java.util.Map;
import software.amazon.awssdk.services.codedeploy.model.AutoRollbackConfiguration;
import software.amazon.awssdk.services.codedeploy.model.AutoRollbackEvent;
import software.amazon.awssdk.services.codedeploy.model.BlueGreenDeploymentConfiguration;
import software.amazon.awssdk.services.codedeploy.model.DeploymentCreator;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentReadyAction;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.ErrorCode;
import software.amazon.awssdk.services.codedeploy.model.ErrorInformation;
import software.amazon.awssdk.services.codedeploy.model.InstanceAction;

/** Ends and stores deployments, and starts their rollbacks. */
public final class Outcomes {
    /** No waits: the default of a deployment group, and the configuration of a rollback. */
    public static final BlueGreenDeploymentConfiguration NO_WAITS = BlueGreenDeploymentConfiguration.builder()
            .deploymentReadyOption(o ->
                    o.actionOnTimeout(DeploymentReadyAction.CONTINUE_DEPLOYMENT).waitTimeInMinutes(0))
            .terminateBlueInstancesOnDeploymentSuccess(
                    o -> o.action(InstanceAction.TERMINATE).terminationWaitTimeInMinutes(0))
            .build();

    private Outcomes() {}

    static void store(Tx tx, DeploymentRow row) {
        Resource<DeploymentRow> old = DeployState.DEPLOYMENTS.find(tx, row.id());
        DeployState.DEPLOYMENTS.put(tx, old == null ? Resource.of(row.id(), row) : old.withModel(row));
    }

    static boolean rollsBackOn(DeploymentRow row, AutoRollbackEvent event) {
        AutoRollbackConfiguration configuration = row.info().autoRollbackConfiguration();
        return configuration != null
                && Boolean.TRUE.equals(configuration.enabled())
                && configuration.events().contains(event);
    }

    static DeploymentRow succeed(Tx tx, DeploymentRow row) {
        return end(tx, row, DeploymentStatus.SUCCEEDED, false);
    }

    static DeploymentRow fail(Tx tx, DeploymentRow row, ErrorCode code, String message) {
        return end(
                tx,
                withError(row, code, message),
                DeploymentStatus.FAILED,
                rollsBackOn(row, AutoRollbackEvent.DEPLOYMENT_FAILURE));
    }

    /** Without a rollback, task sets and weights stay as they are until the next deployment. */
    static DeploymentRow stop(Tx tx, DeploymentRow row, ErrorCode code, String message, boolean rollback) {
        return end(tx, withError(row, code, message), DeploymentStatus.STOPPED, rollback);
    }

    private static DeploymentRow withError(DeploymentRow row, ErrorCode code, String message) {
        return row.with(info -> info.errorInformation(error -> error.code(code).message(message)));
    }

    private static DeploymentRow end(Tx tx, DeploymentRow row, DeploymentStatus status, boolean rollback) {
        DeploymentRow ended = row.with(info -> info.status(status).completeTime(Instant.ofEpochMilli(tx.nowMillis())));
        String rollbackId = row.plan().rollbackId();
        Service service = tx.get(EcsTables.SERVICES, row.plan().service());
        if (rollback
                && rollbackId != null
                && service != null
                && service.active()
                && service.deployment(row.plan().replacement().taskSet()) != null) {
            ended = ended.with(info -> info.rollbackInfo(r -> r.rollbackDeploymentId(rollbackId)
                    .rollbackMessage("Automatic rollback is triggered with a DeploymentId " + rollbackId)));
            Lifecycle.advance(tx, rollbackOf(tx, row, rollbackId));
        }
        store(tx, ended);
        return ended;
    }

    /** A deployment with the two task sets swapped, which shifts all traffic at once. */
    private static DeploymentRow rollbackOf(Tx tx, DeploymentRow row, String id) {
        DeploymentRow.Plan plan = row.plan();
        Instant now = Instant.ofEpochMilli(tx.nowMillis());
        DeploymentInfo info = row.info().toBuilder()
                .deploymentId(id)
                .creator(DeploymentCreator.CODE_DEPLOY_ROLLBACK)
                .description("Rollback of deployment " + row.id())
                .deploymentConfigName(DeploymentConfigs.DEFAULT)
                .revision(row.info().previousRevision())
                .previousRevision(row.info().revision())
                .blueGreenDeploymentConfiguration(NO_WAITS)
                .errorInformation((ErrorInformation) null)
                .rollbackInfo(r -> r.rollbackTriggeringDeploymentId(row.id()))
                .createTime(now)
                .startTime(now)
                .build();
        return new DeploymentRow(
                row.groupId(),
                Math.max(tx.sequence(), row.sequence() + 1),
                info,
                new DeploymentRow.Plan(
                        plan.service(),
                        /* original= */ plan.replacement(),
                        /* replacement= */ plan.original(),
                        null,
                        DeploymentConfigs.ALL_AT_ONCE,
                        Map.of(),
                        null,
                        null),
                DeploymentRow.Progress.start(Stage.ALLOW_TRAFFIC, tx.nowMillis()));
    }
}
