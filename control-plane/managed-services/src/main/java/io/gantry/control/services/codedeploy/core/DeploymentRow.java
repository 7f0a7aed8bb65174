package io.gantry.control.services.codedeploy.core;

import io.gantry.control.services.ecs.core.command.ServiceCommand.CreateTaskSet;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.AlarmConfiguration;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.TrafficRoutingConfig;

/**
 * A deployment.
 *
 * @param sequence the number of the command that created it
 * @param info its configuration, status and times, as GetDeployment returns them
 */
public record DeploymentRow(String groupId, long sequence, DeploymentInfo info, Plan plan, Progress progress) {
    /** A task set, by its number, and the ARN of the target group that its tasks register in. */
    public record Side(long taskSet, String targetGroup) {}

    /**
     * What a deployment does; fixed when it is created.
     *
     * @param install creates the replacement task set; null in a rollback, where it exists
     * @param hooks functions or URLs, by the name of the lifecycle event
     * @param alarms the alarms of the group, or those that override them
     * @param rollbackId the id that its rollback will have; null in a rollback
     */
    public record Plan(
            ServiceKey service,
            Side original,
            Side replacement,
            @Nullable CreateTaskSet install,
            TrafficRoutingConfig routing,
            Map<String, String> hooks,
            @Nullable AlarmConfiguration alarms,
            @Nullable String rollbackId) {
        public Plan {
            hooks = Collections.unmodifiableMap(new TreeMap<>(hooks));
        }
    }

    /** What a hook or a user has reported about the current stage. */
    public enum Signal {
        NONE,
        INVOKED,
        SUCCEEDED,
        FAILED
    }

    /** The start of a stage. */
    public record Entry(Stage stage, long atMillis) {}

    /**
     * How far a deployment is.
     *
     * @param entries the stages so far; the last is the current one
     * @param percent the replacement's share of production traffic, since {@code shiftedAtMillis}
     */
    public record Progress(List<Entry> entries, Signal signal, int percent, long shiftedAtMillis) {
        public Progress {
            entries = List.copyOf(entries);
        }

        public static Progress start(Stage stage, long nowMillis) {
            return new Progress(List.of(new Entry(stage, nowMillis)), Signal.NONE, 0, 0);
        }
    }

    public String id() {
        return info.deploymentId();
    }

    public boolean active() {
        return info.completeTime() == null;
    }

    public Stage stage() {
        return progress.entries().getLast().stage();
    }

    /** Orders deployments by their creation. */
    public String sortKey() {
        return String.format(Locale.ROOT, "%019d %s", sequence, id());
    }

    /** The hook of the current stage, or null. */
    public @Nullable String hook() {
        String event = stage().event();
        return event == null ? null : plan.hooks().get(event);
    }

    /** Identifies the call of a stage's hook. */
    public String executionId(Stage stage) {
        return id() + '-' + stage.event();
    }

    DeploymentRow with(UnaryOperator<DeploymentInfo.Builder> change) {
        return new DeploymentRow(
                groupId, sequence, change.apply(info.toBuilder()).build(), plan, progress);
    }

    private DeploymentRow at(Progress next) {
        return new DeploymentRow(groupId, sequence, info, plan, next);
    }

    DeploymentRow entering(Stage stage, long nowMillis) {
        var entries = new ArrayList<>(progress.entries());
        entries.add(new Entry(stage, nowMillis));
        return at(new Progress(entries, Signal.NONE, progress.percent(), progress.shiftedAtMillis()));
    }

    DeploymentRow signalled(Signal signal) {
        return at(new Progress(progress.entries(), signal, progress.percent(), progress.shiftedAtMillis()));
    }

    DeploymentRow shifted(int percent, long nowMillis) {
        return at(new Progress(progress.entries(), progress.signal(), percent, nowMillis));
    }
}
