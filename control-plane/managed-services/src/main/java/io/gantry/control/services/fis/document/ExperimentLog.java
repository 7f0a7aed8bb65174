package io.gantry.control.services.fis.document;

import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.fis.core.ExperimentRow;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.services.fis.model.Experiment;
import software.amazon.awssdk.services.fis.model.ExperimentAction;
import software.amazon.awssdk.services.fis.model.ExperimentActionStatus;
import software.amazon.awssdk.services.fis.model.ExperimentState;
import software.amazon.awssdk.services.fis.model.ExperimentStatus;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Derives the records of FIS's experiment log from two states of an experiment. */
public final class ExperimentLog {
    private final Experiment experiment;
    private final Instant now;
    private final List<String> records = new ArrayList<>();

    private ExperimentLog(Experiment experiment, Instant now) {
        this.experiment = experiment;
        this.now = now.truncatedTo(ChronoUnit.SECONDS);
    }

    /** One JSON text for each record. */
    public static List<String> between(ExperimentRow before, ExperimentRow after, Instant now) {
        Experiment experiment = after.experiment();
        var log = new ExperimentLog(experiment, now);
        if (before.status() == ExperimentStatus.INITIATING && after.status() != ExperimentStatus.INITIATING) {
            log.add(
                    "experiment-start",
                    "experiment_start_time",
                    Map.of("experiment_template_id", experiment.experimentTemplateId()));
            after.targets()
                    .forEach((name, arns) -> log.add(
                            "target-resolution-end",
                            "target_resolution_end_time",
                            Map.of(
                                    "target_name",
                                    name,
                                    "target_type",
                                    Objects.requireNonNull(experiment.targets().get(name))
                                            .resourceType(),
                                    "resolved_targets",
                                    arns.stream().map(arn -> Map.of("arn", arn)).toList(),
                                    "page",
                                    1,
                                    "total_pages",
                                    1)));
        }
        experiment.actions().forEach((name, action) -> log.addChange(name, before.action(name), action));
        if (after.isFinished()) {
            ExperimentState state = experiment.state();
            log.add(
                    "experiment-end",
                    "experiment_end_time",
                    Map.of("experiment_state", Map.of("status", state.statusAsString(), "reason", state.reason())));
        }
        return log.records;
    }

    private void addChange(String name, ExperimentAction before, ExperimentAction action) {
        if (before.startTime() == null && action.startTime() != null) {
            add(
                    "action-start",
                    "action_start_time",
                    Map.of(
                            "action_name",
                            name,
                            "action_id",
                            action.actionId(),
                            "action_targets",
                            action.targets(),
                            "parameters",
                            action.parameters()));
        }
        if (before.endTime() == null && action.endTime() != null) {
            Map<String, Object> details = Map.of(
                    "action_name", name, "action_id", action.actionId(), "action_state", SdkJson.of(action.state()));
            if (action.state().status() == ExperimentActionStatus.FAILED) {
                add("action-error", "action_end_time", details);
            }
            add("action-end", "action_end_time", details);
        }
    }

    private void add(String type, String timeName, Map<String, Object> details) {
        ObjectNode record = JsonMapper.shared()
                .createObjectNode()
                .put("id", experiment.id())
                .put("log_type", type)
                .put("event_timestamp", now.toString())
                .put("version", String.valueOf(experiment.logConfiguration().logSchemaVersion()));
        var all = new TreeMap<>(details);
        all.put(timeName, now.toString());
        records.add(record.set("details", JsonMapper.shared().valueToTree(all)).toString());
    }
}
