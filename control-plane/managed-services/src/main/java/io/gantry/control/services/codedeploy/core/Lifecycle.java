package io.gantry.control.services.codedeploy.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import io.gantry.control.services.codedeploy.core.DeploymentRow.Signal;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.rollout.Traffic;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskSet;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.AlarmConfiguration;
import software.amazon.awssdk.services.codedeploy.model.AutoRollbackEvent;
import software.amazon.awssdk.services.codedeploy.model.BlueInstanceTerminationOption;
import software.amazon.awssdk.services.codedeploy.model.DeploymentReadyAction;
import software.amazon.awssdk.services.codedeploy.model.DeploymentReadyOption;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.ErrorCode;
import software.amazon.awssdk.services.codedeploy.model.InstanceAction;

/**
 * Takes a deployment through its stages. It runs in apply, on commands and deadlines, so a new leader continues where
 * the last one stopped.
 */
final class Lifecycle {
    /** How long a hook, and the start of the replacement tasks, may take. */
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private static final Duration SETTLE = Duration.ofMillis(Traffic.SETTLE_MILLIS);

    enum Due implements Deadline.Kind {
        ADVANCE_CODEDEPLOY_DEPLOYMENT
    }

    private final Tx tx;
    private final DeploymentRow.Plan plan;
    private DeploymentRow row;

    private Lifecycle(Tx tx, DeploymentRow row) {
        this.tx = tx;
        this.plan = row.plan();
        this.row = row;
    }

    static void declare(Schema.Builder schema) {
        schema.deadline(Due.ADVANCE_CODEDEPLOY_DEPLOYMENT, (tx, id) -> {
                    Resource<DeploymentRow> stored = DeployState.DEPLOYMENTS.find(tx, id);
                    if (stored != null && stored.model().active()) {
                        advance(tx, stored.model());
                    }
                })
                .onCommit(Lifecycle::watchServices);
    }

    /**
     * Schedules the deployments that wait for a service which has changed, once a second at most, and those with an
     * active alarm.
     */
    private static void watchServices(Tx tx) {
        for (DeploymentRow row : DeployState.active(tx)) {
            if (Alarms.changedIn(tx) && !activeAlarms(tx, row).isEmpty()) {
                tx.schedule(tx.nowMillis(), Due.ADVANCE_CODEDEPLOY_DEPLOYMENT, row.id());
            }
            ServiceKey key = row.plan().service();
            Service service = tx.get(EcsTables.SERVICES, key);
            if ((row.stage() == Stage.INSTALL || !isDeployable(service, row))
                    && !Objects.equals(service, tx.before().get(EcsTables.SERVICES, key))) {
                tx.schedule((tx.nowMillis() / 1_000 + 1) * 1_000, Due.ADVANCE_CODEDEPLOY_DEPLOYMENT, row.id());
            }
        }
    }

    private static boolean isDeployable(@Nullable Service service, DeploymentRow row) {
        return service != null
                && service.active()
                && service.codeDeploy()
                && service.deployment(row.plan().original().taskSet()) != null;
    }

    /** Takes all steps that are due, and stores the deployment. */
    static void advance(Tx tx, DeploymentRow row) {
        new Lifecycle(tx, row).run();
    }

    private void run() {
        validatePreconditions();
        while (row.active() && completeStage()) {
            Stage next = row.stage().next();
            row = next == null ? Outcomes.succeed(tx, row) : row.entering(next, tx.nowMillis());
        }
        if (row.active()) {
            Stage stage = row.stage();
            Outcomes.store(
                    tx,
                    row.with(info -> info.status(
                                    stage == Stage.READY_WAIT ? DeploymentStatus.READY : DeploymentStatus.IN_PROGRESS)
                            .instanceTerminationWaitTimeStarted(stage == Stage.TERMINATION_WAIT)));
        }
    }

    /** Ends the deployment for causes outside its stages. */
    private void validatePreconditions() {
        if (!isDeployable(tx.get(EcsTables.SERVICES, plan.service()), row)) {
            fail(ErrorCode.INVALID_ECS_SERVICE, "The ECS service was deleted, or has another deployment controller.");
            return;
        }
        List<String> active = activeAlarms(tx, row);
        if (!active.isEmpty()) {
            row = Outcomes.stop(
                    tx,
                    row,
                    ErrorCode.ALARM_ACTIVE,
                    "One or more alarms have been activated according to the Amazon CloudWatch metrics you selected, and the affected deployments have been stopped. Activated alarms: <%s>"
                            .formatted(String.join(", ", active)),
                    Outcomes.rollsBackOn(row, AutoRollbackEvent.DEPLOYMENT_STOP_ON_ALARM));
        }
    }

    private static List<String> activeAlarms(Tx tx, DeploymentRow row) {
        AlarmConfiguration alarms = row.plan().alarms();
        return alarms == null || !Boolean.TRUE.equals(alarms.enabled())
                ? List.of()
                : Alarms.inAlarm(
                        tx,
                        alarms.alarms().stream()
                                .map(each -> String.valueOf(each.name()))
                                .toList());
    }

    /** Does the work of the current stage, and returns whether it is complete. */
    private boolean completeStage() {
        return switch (row.stage()) {
            case INSTALL -> install();
            case ALLOW_TEST_TRAFFIC ->
                TrafficRoutes.listeners(TrafficRoutes.pair(row).testTrafficRoute())
                                .isEmpty()
                        || (shift(0, DeploymentConfigs.ALL) && hasLasted(SETTLE));
            case READY_WAIT -> awaitReady();
            case ALLOW_TRAFFIC -> allowTraffic();
            case TERMINATION_WAIT -> terminateOriginal();
            default -> awaitHook();
        };
    }

    private boolean awaitHook() {
        Signal signal = row.progress().signal();
        if (row.hook() == null || signal == Signal.SUCCEEDED) {
            return true;
        }
        if (signal == Signal.FAILED || hasLasted(TIMEOUT)) {
            fail(
                    ErrorCode.HOOK_EXECUTION_FAILURE,
                    "The %s hook %s."
                            .formatted(
                                    row.stage().event(),
                                    signal == Signal.FAILED ? "failed" : "did not report a status within 60 minutes"));
        }
        return false;
    }

    private boolean install() {
        Deployment replacement = service().deployment(plan.replacement().taskSet());
        if (replacement != null && Check.present(replacement.set(), row.id()).steady()) {
            return true;
        }
        if (hasLasted(TIMEOUT)) {
            fail(
                    ErrorCode.TIMEOUT,
                    "The deployment timed out while waiting for the replacement task set to become healthy. This time out period is 60 minutes.");
        } else if (replacement == null && shift(0, 0) && removeEarlierTaskSets()) {
            // The weight of 0 attaches the replacement's group, which starts its health checks.
            var _ = apply(Check.present(plan.install(), row.id()));
        }
        return false;
    }

    /** Removes what earlier deployments left, which may be in the replacement's target group. */
    private boolean removeEarlierTaskSets() {
        long original = plan.original().taskSet();
        for (Deployment each : service().deployments()) {
            if (each.number() != original
                    && !Check.present(each.set(), row.id()).draining()
                    && !(hasLasted(SETTLE)
                            && apply(new ServiceCommand.DeleteTaskSet(plan.service(), each.number(), true)))) {
                return false;
            }
        }
        return service().deployments().size() < TaskSet.MAX_PER_SERVICE
                && ClusterState.of(tx.before())
                        .aliveOf(plan.service())
                        .noneMatch(task -> task.wanted() && task.deployment() != original);
    }

    private boolean awaitReady() {
        DeploymentReadyOption option =
                row.info().blueGreenDeploymentConfiguration().deploymentReadyOption();
        if (option.actionOnTimeout() != DeploymentReadyAction.STOP_DEPLOYMENT
                || row.progress().signal() == Signal.SUCCEEDED) {
            return true;
        }
        if (hasLasted(Duration.ofMinutes(option.waitTimeInMinutes()))) {
            row = Outcomes.stop(
                    tx,
                    row,
                    ErrorCode.TIMEOUT,
                    "Traffic was not rerouted within the wait time of %s minutes."
                            .formatted(option.waitTimeInMinutes()),
                    Outcomes.rollsBackOn(row, AutoRollbackEvent.DEPLOYMENT_FAILURE)
                            || Outcomes.rollsBackOn(row, AutoRollbackEvent.DEPLOYMENT_STOP_ON_REQUEST));
        }
        return false;
    }

    private boolean allowTraffic() {
        while (row.progress().percent() < DeploymentConfigs.ALL) {
            int percent = row.progress().percent();
            if (percent > 0
                    && !hasPassed(row.progress().shiftedAtMillis(), DeploymentConfigs.interval(plan.routing()))) {
                return false;
            }
            int next = DeploymentConfigs.nextPercent(plan.routing(), percent);
            if (!shift(next, DeploymentConfigs.ALL)) {
                return false;
            }
            row = row.shifted(next, tx.nowMillis());
            if (next == DeploymentConfigs.ALL
                    && !apply(new ServiceCommand.LeadTaskSet(
                            plan.service(), plan.replacement().taskSet()))) {
                return false;
            }
        }
        return hasPassed(row.progress().shiftedAtMillis(), SETTLE);
    }

    private boolean terminateOriginal() {
        BlueInstanceTerminationOption option =
                row.info().blueGreenDeploymentConfiguration().terminateBlueInstancesOnDeploymentSuccess();
        return option.action() == InstanceAction.KEEP_ALIVE
                || ((row.progress().signal() == Signal.SUCCEEDED
                                || hasLasted(Duration.ofMinutes(option.terminationWaitTimeInMinutes())))
                        && apply(new ServiceCommand.DeleteTaskSet(
                                plan.service(), plan.original().taskSet(), true)));
    }

    private Service service() {
        return Check.present(tx.get(EcsTables.SERVICES, plan.service()), plan.service());
    }

    private boolean hasLasted(Duration duration) {
        return hasPassed(row.progress().entries().getLast().atMillis(), duration);
    }

    /** Whether a time span is over; if not, schedules the deployment for its end. */
    private boolean hasPassed(long sinceMillis, Duration duration) {
        long end = sinceMillis + duration.toMillis();
        if (tx.nowMillis() < end) {
            tx.schedule(end, Due.ADVANCE_CODEDEPLOY_DEPLOYMENT, row.id());
        }
        return tx.nowMillis() >= end;
    }

    /** Sets the weights, or fails the deployment. */
    private boolean shift(int production, int test) {
        String error = TrafficRoutes.shift(tx, row, production, test);
        if (error != null) {
            fail(ErrorCode.ELASTIC_LOAD_BALANCING_INVALID, error);
        }
        return error == null;
    }

    /** Applies a command of ECS, or fails the deployment. */
    private boolean apply(ServiceCommand command) {
        if (tx.apply(command) instanceof Reply.Refused refused) {
            fail(ErrorCode.ECS_UPDATE_ERROR, refused.message());
        }
        return row.active();
    }

    private void fail(ErrorCode code, String message) {
        row = Outcomes.fail(tx, row, code, message);
    }
}
