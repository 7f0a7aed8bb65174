package io.gantry.control.services.fis.controller;

import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.state.WorkerFaults;
import io.gantry.control.services.fis.core.ActionProgress;
import io.gantry.control.services.fis.core.ExperimentRow;
import io.gantry.control.services.fis.core.FisState;
import io.gantry.control.services.fis.document.TargetSelection;
import io.gantry.control.services.fis.document.TemplateRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.cloudwatch.model.AlarmType;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsRequest;
import software.amazon.awssdk.services.cloudwatch.model.DescribeAlarmsResponse;
import software.amazon.awssdk.services.fis.model.ActionsMode;
import software.amazon.awssdk.services.fis.model.EmptyTargetResolutionMode;
import software.amazon.awssdk.services.fis.model.Experiment;
import software.amazon.awssdk.services.fis.model.ExperimentActionStatus;
import software.amazon.awssdk.services.fis.model.ExperimentStatus;
import software.amazon.awssdk.services.fis.model.ExperimentStopCondition;

/** Advances the unfinished experiments of one account and region, off the leader's loop. */
public final class ExperimentStep implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(ExperimentStep.class);
    private static final Duration RETENTION = Duration.ofDays(120);

    private final Authorizer authorizer;
    private final long leaderSinceMillis;
    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    public ExperimentStep(Authorizer authorizer, long leaderSinceMillis) {
        this.authorizer = authorizer;
        this.leaderSinceMillis = leaderSinceMillis;
    }

    /** Does not wait, so that the calls of one experiment do not delay the stop of another. */
    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        var access = new RegionAccess(scope, authorizer);
        FisState.UNFINISHED
                .all(scope.state())
                .map(Resource::id)
                .filter(busy::add)
                .forEach(id -> {
                    var _ = CompletableFuture.runAsync(
                                    () -> run(access, id),
                                    scope.node().storage().executor())
                            .whenComplete((_, failure) -> {
                                busy.remove(id);
                                if (failure != null) {
                                    log.atWarn()
                                            .addKeyValue("experiment", id)
                                            .addKeyValue("error", failure.getMessage())
                                            .log("a step of an experiment failed");
                                }
                            });
                });
        return CompletableFuture.completedFuture(Boolean.TRUE);
    }

    /** Stores each change before the next step acts on it. */
    private void run(RegionAccess access, String id) {
        Resource<ExperimentRow> stored;
        while ((stored = FisState.EXPERIMENTS.find(access.state().state(), id)) != null
                && !stored.model().isFinished()) {
            Instant now = access.node().clock().now();
            ExperimentRow next = advance(access, stored.model(), now).settled(now);
            if (next.equals(stored.model())) {
                return;
            }
            Resource<ExperimentRow> row = stored.withModel(next);
            Command command = next.isFinished()
                    ? Command.Atomic.of(List.of(
                            new PutResource(row.expiringAt(now.plus(RETENTION).toEpochMilli())),
                            new WorkerFaults.DeleteFaults(id + '/')))
                    : new PutResource(row);
            if (access.commit(command) instanceof Reply.Rejection) {
                return;
            }
            new ExperimentReports(access).changed(stored.model(), next, now);
        }
    }

    private ExperimentRow advance(RegionAccess access, ExperimentRow stored, Instant now) {
        ExperimentRow row = stored;
        if (row.status() != ExperimentStatus.STOPPING) {
            row = attempt(() -> check(access, stored), stored::failing);
            if (!row.equals(stored)) {
                return row;
            }
        }
        for (String name : stored.active()) {
            var action = new ActionRun(access, row, name, leaderSinceMillis);
            ActionProgress progress = attempt(
                    row.status() == ExperimentStatus.STOPPING ? action::end : action::advance, ActionProgress::failed);
            if (progress.status() == ExperimentActionStatus.FAILED) {
                // Its other faults end when the experiment's are deleted, at the latest.
                attempt(action::end, ActionProgress::failed);
            }
            row = row.with(name, progress, now);
        }
        for (String name : row.ready()) {
            ExperimentRow before = row;
            row = attempt(
                    () -> begin(access, before, name, now),
                    reason -> before.with(name, ActionProgress.failed(reason), now));
        }
        return row;
    }

    private ExperimentRow begin(RegionAccess access, ExperimentRow row, String name, Instant now) {
        var action = new ActionRun(access, row, name, leaderSinceMillis);
        if (row.status() != ExperimentStatus.RUNNING) {
            return row;
        }
        boolean preview = row.experiment().experimentOptions().actionsMode() == ActionsMode.SKIP_ALL;
        return preview || action.lacksTargets()
                ? row.with(
                        name,
                        new ActionProgress(
                                ExperimentActionStatus.SKIPPED,
                                preview ? "The experiment skips all actions." : "A target of the action is empty."),
                        now)
                : row.begun(name, action.prepare(), now);
    }

    /** Checks the stop conditions, and resolves the targets of a new experiment. */
    private static ExperimentRow check(RegionAccess access, ExperimentRow row) {
        Experiment experiment = row.experiment();
        for (ExperimentStopCondition condition : experiment.stopConditions()) {
            if (condition.source().equals(TemplateRules.ALARM_SOURCE) && isInAlarm(access, condition.value())) {
                return row.stopping("Experiment halted by the stop condition %s.".formatted(condition.value()));
            }
        }
        if (row.status() != ExperimentStatus.INITIATING) {
            return row;
        }
        access.roleOf(row);
        if (experiment.logConfiguration() != null) {
            access.require(row, Permission.of("logs:CreateLogDelivery", Permission.ANY_RESOURCE));
            new ExperimentReports(access).createStream(experiment);
        }
        var resolved = new TreeMap<String, List<String>>();
        for (String name : experiment.actions().values().stream()
                .flatMap(action -> action.targets().values().stream())
                .distinct()
                .toList()) {
            List<String> arns = new TargetResolver(
                            access, Objects.requireNonNull(experiment.targets().get(name)))
                    .resolve();
            if (arns.isEmpty()
                    && experiment.experimentOptions().emptyTargetResolutionMode() != EmptyTargetResolutionMode.SKIP) {
                return row.failing("Error resolving targets. Target resolution returned empty set for the target %s."
                        .formatted(name));
            }
            resolved.put(name, arns);
        }
        return row.running(resolved);
    }

    /** An experiment must not run on without its guard, so a missing alarm fails it. */
    private static boolean isInAlarm(RegionAccess access, String arn) {
        var request = DescribeAlarmsRequest.builder()
                .alarmNames(TargetSelection.resource(arn).replaceFirst("^alarm:", ""))
                .alarmTypes(AlarmType.METRIC_ALARM, AlarmType.COMPOSITE_ALARM)
                .build();
        List<String> states = RequestMembers.texts(
                access.read(request, DescribeAlarmsResponse.class),
                "MetricAlarms.StateValue",
                "CompositeAlarms.StateValue");
        if (states.isEmpty()) {
            throw new IllegalArgumentException("The alarm of the stop condition %s does not exist.".formatted(arn));
        }
        return states.contains("ALARM");
    }

    /** After an error that a retry would repeat, {@code failed} gets its message. */
    private static <T> T attempt(Supplier<T> step, Function<String, T> failed) {
        try {
            return step.get();
        } catch (IllegalArgumentException problem) {
            return failed.apply(String.valueOf(problem.getMessage()));
        } catch (AwsServiceException error) {
            if (NodeCalls.isRetryable(error)) {
                throw error;
            }
            return failed.apply(error.awsErrorDetails().errorMessage());
        }
    }
}
