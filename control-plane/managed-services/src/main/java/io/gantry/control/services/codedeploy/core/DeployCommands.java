package io.gantry.control.services.codedeploy.core;

import static io.gantry.control.services.codedeploy.core.DeployState.APPLICATIONS;
import static io.gantry.control.services.codedeploy.core.DeployState.DEPLOYMENTS;
import static io.gantry.control.services.codedeploy.core.DeployState.GROUPS;
import static io.gantry.control.services.codedeploy.core.DeployState.REVISIONS;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.codedeploy.core.DeploymentRow.Signal;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Service;
import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.AutoRollbackEvent;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.ErrorCode;

/** The commands of CodeDeploy that change more than one row. */
public final class DeployCommands {
    /** Starts a deployment. Answered by {@link ResourceCommands.Stored}. */
    public record Start(String groupId, DeploymentInfo info, DeploymentRow.Plan plan) implements Command {}

    /** Stops a deployment; if {@code rollback} is null, its configuration decides. */
    public record Stop(String id, @Nullable Boolean rollback) implements Command {}

    /** Ends the ready wait or the termination wait. */
    public record Continue(String id, Stage waiting) implements Command {}

    /** Reports that a hook was invoked, or its result. */
    public record ReportHook(String id, String executionId, Signal signal) implements Command {}

    /** Deletes a deployment group with its deployments, if it exists. */
    public record DeleteGroup(String id) implements Command {}

    /** Deletes an application with its groups and revisions, if it exists. */
    public record DeleteApplication(String id) implements Command {}

    private static final int MAX_DEPLOYMENTS_PER_GROUP = 100;

    private DeployCommands() {}

    static void declare(Schema.Builder schema) {
        schema.command("codedeploy.start", FeatureLevel.V2, Start.class, DeployCommands::start)
                .command(
                        "codedeploy.stop",
                        FeatureLevel.V2,
                        Stop.class,
                        (tx, stop) -> onActive(tx, stop.id(), row -> stop(tx, row, stop.rollback())))
                .command(
                        "codedeploy.continue",
                        FeatureLevel.V2,
                        Continue.class,
                        (tx, go) -> onActive(tx, go.id(), row -> endWait(tx, row, go.waiting())))
                .command("codedeploy.reportHook", FeatureLevel.V2, ReportHook.class, DeployCommands::report)
                .command(
                        "codedeploy.deleteGroup",
                        FeatureLevel.V2,
                        DeleteGroup.class,
                        (tx, delete) -> deleteGroup(tx, delete.id()))
                .command(
                        "codedeploy.deleteApplication",
                        FeatureLevel.V2,
                        DeleteApplication.class,
                        DeployCommands::deleteApplication);
    }

    private static Reply start(Tx tx, Start start) {
        if (GROUPS.find(tx, start.groupId()) == null) {
            return GROUPS.notFound(start.info().deploymentGroupName());
        }
        for (DeploymentRow other : DeployState.active(tx)) {
            if (other.groupId().equals(start.groupId())
                    || other.plan().service().equals(start.plan().service())) {
                return new Rejected(
                        "DeploymentLimitExceededException",
                        "The Deployment Group '%s' already has an active Deployment '%s'"
                                .formatted(other.info().deploymentGroupName(), other.id()));
            }
        }
        Service service = tx.get(EcsTables.SERVICES, start.plan().service());
        var primary = service == null ? null : service.primarySet();
        var serving = service == null ? null : TrafficRoutes.serving(tx, service, start.info());
        long original = start.plan().original().taskSet();
        if (primary == null || serving == null || (primary.number() != original && serving.number() != original)) {
            return new Reply.Refused(Reply.Cause.STALE, "The primary task set has changed. Please try again.");
        }
        if (primary.number() != original
                && tx.apply(new ServiceCommand.LeadTaskSet(start.plan().service(), original))
                        instanceof Reply.Refused refused) {
            return refused;
        }
        Instant now = Instant.ofEpochMilli(tx.nowMillis());
        DeploymentInfo info = start.info().toBuilder()
                .previousRevision(DeployState.lastSuccessful(tx, start.groupId())
                        .map(DeploymentInfo::revision)
                        .orElse(null))
                .createTime(now)
                .startTime(now)
                .build();
        DeployState.deployments(tx, start.groupId()).stream()
                .skip(MAX_DEPLOYMENTS_PER_GROUP - 1)
                .forEach(old -> DEPLOYMENTS.delete(tx, old.id()));
        var row = new DeploymentRow(
                start.groupId(),
                tx.sequence(),
                info,
                start.plan(),
                DeploymentRow.Progress.start(Stage.BEFORE_INSTALL, tx.nowMillis()));
        Reply stored = DEPLOYMENTS.put(tx, Resource.of(row.id(), row));
        if (!(stored instanceof Rejected)) {
            Lifecycle.advance(tx, row);
        }
        return stored;
    }

    private static Reply onActive(Tx tx, String id, Function<DeploymentRow, Reply> action) {
        Resource<DeploymentRow> row = DEPLOYMENTS.find(tx, id);
        if (row == null) {
            return DEPLOYMENTS.notFound(id);
        }
        return row.model().active()
                ? action.apply(row.model())
                : new Rejected(
                        "DeploymentAlreadyCompletedException", "The deployment %s is already completed.".formatted(id));
    }

    private static Reply stop(Tx tx, DeploymentRow row, @Nullable Boolean rollback) {
        Outcomes.stop(
                tx,
                row,
                ErrorCode.MANUAL_STOP,
                "The deployment was stopped by a user.",
                rollback == null ? Outcomes.rollsBackOn(row, AutoRollbackEvent.DEPLOYMENT_STOP_ON_REQUEST) : rollback);
        return Reply.DONE;
    }

    private static Reply endWait(Tx tx, DeploymentRow row, Stage waiting) {
        if (row.stage() != waiting) {
            return new Rejected(
                    waiting == Stage.READY_WAIT
                            ? "DeploymentIsNotInReadyStateException"
                            : "InvalidDeploymentStatusException",
                    "The deployment %s is not in its %s.".formatted(row.id(), waiting));
        }
        Lifecycle.advance(tx, row.signalled(Signal.SUCCEEDED));
        return Reply.DONE;
    }

    private static Reply report(Tx tx, ReportHook report) {
        Resource<DeploymentRow> stored = DEPLOYMENTS.find(tx, report.id());
        if (stored == null) {
            return DEPLOYMENTS.notFound(report.id());
        }
        DeploymentRow row = stored.model();
        if (row.active() && row.hook() != null && row.executionId(row.stage()).equals(report.executionId())) {
            Lifecycle.advance(tx, row.signalled(report.signal()));
            return Reply.DONE;
        }
        return row.progress().entries().stream()
                        .anyMatch(entry -> entry.stage().hasHook()
                                && row.executionId(entry.stage()).equals(report.executionId()))
                ? new Rejected("LifecycleEventAlreadyCompletedException", "The lifecycle event is already completed.")
                : new Rejected(
                        "InvalidLifecycleEventHookExecutionIdException",
                        "The deployment has no hook execution with this ID.");
    }

    private static Reply deleteGroup(Tx tx, String id) {
        DeployState.deployments(tx, id).forEach(row -> DEPLOYMENTS.delete(tx, row.id()));
        GROUPS.delete(tx, id);
        return Reply.DONE;
    }

    private static Reply deleteApplication(Tx tx, DeleteApplication delete) {
        String prefix = delete.id() + '/';
        GROUPS.list(tx, prefix).toList().forEach(group -> deleteGroup(tx, group.id()));
        REVISIONS.list(tx, prefix).toList().forEach(revision -> REVISIONS.delete(tx, revision.id()));
        APPLICATIONS.delete(tx, delete.id());
        return Reply.DONE;
    }
}
