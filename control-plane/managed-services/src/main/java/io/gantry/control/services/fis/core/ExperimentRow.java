package io.gantry.control.services.fis.core;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.fis.model.Experiment;
import software.amazon.awssdk.services.fis.model.ExperimentAction;
import software.amazon.awssdk.services.fis.model.ExperimentActionStatus;
import software.amazon.awssdk.services.fis.model.ExperimentError;
import software.amazon.awssdk.services.fis.model.ExperimentState;
import software.amazon.awssdk.services.fis.model.ExperimentStatus;

/**
 * An experiment and its progress.
 *
 * @param startedBy as {@code LaunchingPrincipals} encodes it; its rights apply if the role does not exist
 * @param targets the ARNs that each target resolved to
 * @param subjects the ARNs that each action which has begun acts on
 */
public record ExperimentRow(
        Experiment experiment,
        @Nullable String startedBy,
        Map<String, List<String>> targets,
        Map<String, List<String>> subjects) {
    private static final Set<ExperimentActionStatus> ACTIVE =
            Set.of(ExperimentActionStatus.INITIATING, ExperimentActionStatus.RUNNING, ExperimentActionStatus.STOPPING);
    private static final Set<ExperimentActionStatus> PASSED =
            Set.of(ExperimentActionStatus.COMPLETED, ExperimentActionStatus.SKIPPED);

    public ExperimentRow {
        targets = Collections.unmodifiableMap(new TreeMap<>(targets));
        subjects = Collections.unmodifiableMap(new TreeMap<>(subjects));
    }

    public ExperimentStatus status() {
        return experiment.state().status();
    }

    public boolean isFinished() {
        return experiment.endTime() != null;
    }

    public ExperimentAction action(String name) {
        return Objects.requireNonNull(experiment.actions().get(name));
    }

    /** The ARNs of one of an action's targets, such as "Tasks". */
    public List<String> targetsOf(String action, String key) {
        return targets.getOrDefault(action(action).targets().getOrDefault(key, ""), List.of());
    }

    /** The actions that have begun and not ended. */
    public List<String> active() {
        return actions(ACTIVE::contains).toList();
    }

    /** The actions whose turn has come. */
    public List<String> ready() {
        return status() != ExperimentStatus.RUNNING
                ? List.of()
                : actions(ExperimentActionStatus.PENDING::equals)
                        .filter(name -> action(name).startAfter().stream()
                                .allMatch(earlier ->
                                        PASSED.contains(action(earlier).state().status())))
                        .toList();
    }

    private Stream<String> actions(Predicate<ExperimentActionStatus> status) {
        return experiment.actions().keySet().stream()
                .sorted()
                .filter(name -> status.test(action(name).state().status()));
    }

    public ExperimentRow running(Map<String, List<String>> resolved) {
        return new ExperimentRow(experiment, startedBy, resolved, subjects)
                .with(ExperimentStatus.RUNNING, "Experiment is running.", null);
    }

    public ExperimentRow begun(String name, List<String> arns, Instant now) {
        var all = new TreeMap<>(subjects);
        all.put(name, arns);
        return new ExperimentRow(experiment, startedBy, targets, all)
                .with(name, action -> action.startTime(now))
                .with(name, new ActionProgress(ExperimentActionStatus.INITIATING, "Action is initiating."), now);
    }

    /** Stores an action's progress. Its failure stops the others. */
    public ExperimentRow with(String name, ActionProgress progress, Instant now) {
        ExperimentRow next = with(
                name,
                action -> action.state(state -> state.status(progress.status()).reason(progress.reason()))
                        .endTime(ACTIVE.contains(progress.status()) ? null : now));
        return progress.status() == ExperimentActionStatus.FAILED
                ? next.failing("Action %s failed: %s".formatted(name, progress.reason()))
                : next;
    }

    /** Begins to stop, unless it has already. */
    public ExperimentRow stopping(String reason) {
        return isFinished() || status() == ExperimentStatus.STOPPING
                ? this
                : with(ExperimentStatus.STOPPING, reason, null);
    }

    /** Begins to stop, and then fails. The first failure counts. */
    public ExperimentRow failing(String reason) {
        return experiment.state().error() != null
                ? this
                : with(
                        ExperimentStatus.STOPPING,
                        reason,
                        ExperimentError.builder().code("ExperimentFailed").build());
    }

    /** Ends the experiment if no action is left to run. */
    public ExperimentRow settled(Instant now) {
        List<String> pending = actions(ExperimentActionStatus.PENDING::equals).toList();
        if (!active().isEmpty() || (status() != ExperimentStatus.STOPPING && !pending.isEmpty())) {
            return this;
        }
        ExperimentRow row = this;
        for (String name : pending) {
            row = row.with(name, new ActionProgress(ExperimentActionStatus.CANCELLED, "Action was cancelled."), now);
        }
        ExperimentState state = experiment.state();
        row = status() == ExperimentStatus.STOPPING
                ? row.with(
                        state.error() == null ? ExperimentStatus.STOPPED : ExperimentStatus.FAILED,
                        state.reason(),
                        state.error())
                : row.with(ExperimentStatus.COMPLETED, "Experiment completed.", null);
        return row.with(row.experiment.toBuilder().endTime(now));
    }

    private ExperimentRow with(String name, UnaryOperator<ExperimentAction.Builder> change) {
        var actions = new TreeMap<>(experiment.actions());
        actions.put(name, change.apply(action(name).toBuilder()).build());
        return with(experiment.toBuilder().actions(actions));
    }

    private ExperimentRow with(ExperimentStatus status, String reason, @Nullable ExperimentError error) {
        return with(experiment.toBuilder()
                .state(state -> state.status(status).reason(reason).error(error)));
    }

    private ExperimentRow with(Experiment.Builder changed) {
        return new ExperimentRow(changed.build(), startedBy, targets, subjects);
    }
}
