package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.HistoryItemType;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The commands that change alarms. Each also writes the history. */
public final class AlarmCommands {
    /** Creates an alarm with tags, or replaces the configuration of one and keeps its state and tags. */
    public record Put(AlarmRow alarm, Map<String, String> tags) implements Command {}

    /** Deletes those of the alarms that exist. */
    public record Delete(List<String> names) implements Command {}

    /** Enables or disables the actions of those of the alarms that exist. */
    public record EnableActions(List<String> names, boolean enabled) implements Command {}

    /**
     * Changes the state of an alarm.
     *
     * @param version of the alarm that was evaluated; 0 for SetAlarmState
     */
    public record ChangeState(String name, long version, Evaluator.Result result) implements Command {}

    /** Removes a pending action; {@code error} is null if it succeeded. */
    public record CompleteAction(String id, @Nullable String error) implements Command {}

    private static final int MAX_PENDING_ACTIONS = 10_000;

    private AlarmCommands() {}

    static void declare(Schema.Builder schema) {
        schema.tables(PendingAction.TABLE)
                .command("cloudwatch.putAlarm", FeatureLevel.V2, Put.class, AlarmCommands::put)
                .command("cloudwatch.deleteAlarms", FeatureLevel.V2, Delete.class, AlarmCommands::delete)
                .command("cloudwatch.enableAlarmActions", FeatureLevel.V2, EnableActions.class, AlarmCommands::enable)
                .command("cloudwatch.changeAlarmState", FeatureLevel.V2, ChangeState.class, AlarmCommands::change)
                .command(
                        "cloudwatch.completeAlarmAction",
                        FeatureLevel.V2,
                        CompleteAction.class,
                        AlarmCommands::complete);
    }

    private static Reply put(Tx tx, Put put) {
        AlarmRow alarm = put.alarm();
        Resource<AlarmRow> old = Alarms.TYPE.find(tx, alarm.name());
        if (old != null && old.model().type() != alarm.type()) {
            return invalid("An alarm of another type is named %s.".formatted(alarm.name()));
        }
        List<String> dependencies = alarm.either(_ -> List.of(), Composites::dependencies);
        if (Composites.closure(tx, dependencies).contains(alarm.name())) {
            return invalid("The alarm %s would depend on itself.".formatted(alarm.name()));
        }
        List<String> unknown = dependencies.stream()
                .filter(name -> Alarms.find(tx, name) == null)
                .toList();
        if (!unknown.isEmpty()) {
            return invalid("Could not save the composite alarm as alarms %s in the alarm rule do not exist"
                    .formatted(unknown));
        }
        Resource<AlarmRow> row = old == null
                ? Resource.of(alarm.name(), alarm).withTags(put.tags())
                : old.withModel(alarm.withStatus(old.model().status().automatic()));
        Reply reply = Alarms.TYPE.put(
                tx,
                row.withReferences(
                        dependencies.stream().map(Alarms.TYPE::reference).toList()));
        if (reply instanceof Rejected) {
            return reply;
        }
        configured(tx, alarm, old == null ? "Create" : "Update");
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, Delete delete) {
        List<AlarmRow> alarms = delete.names().stream()
                .distinct()
                .map(name -> Alarms.find(tx, name))
                .filter(Objects::nonNull)
                .toList();
        // References among the deleted alarms must not block the deletion.
        for (AlarmRow alarm : alarms) {
            Alarms.TYPE.put(
                    tx, Check.present(Alarms.TYPE.find(tx, alarm.name()), alarm).withReferences(List.of()));
        }
        for (AlarmRow alarm : alarms) {
            if (Alarms.TYPE.delete(tx, alarm.name()) instanceof Rejected rejected) {
                return rejected;
            }
            configured(tx, alarm, "Delete");
        }
        return Reply.DONE;
    }

    private static Reply enable(Tx tx, EnableActions command) {
        for (String name : command.names()) {
            Resource<AlarmRow> row = Alarms.TYPE.find(tx, name);
            if (row != null) {
                Alarms.TYPE.put(tx, row.withModel(row.model().withActionsEnabled(command.enabled())));
                configured(tx, row.model(), "Update");
            }
        }
        return Reply.DONE;
    }

    private static void configured(Tx tx, AlarmRow alarm, String verb) {
        AlarmHistory.add(
                tx,
                alarm,
                HistoryItemType.CONFIGURATION_UPDATE,
                "Alarm \"%s\" %sd".formatted(alarm.name(), verb.toLowerCase(Locale.ROOT)),
                versioned().put("type", verb).toString());
    }

    private static Reply change(Tx tx, ChangeState change) {
        Resource<AlarmRow> row = Alarms.TYPE.find(tx, change.name());
        if (row == null) {
            return Alarms.TYPE.notFound(change.name());
        }
        boolean manual = change.version() == 0;
        AlarmRow.Status previous = row.model().status();
        Evaluator.Result result = change.result();
        if (previous.state() == result.state() || (!manual && change.version() != row.version())) {
            return Reply.DONE;
        }
        AlarmRow alarm = row.model()
                .withStatus(new AlarmRow.Status(
                        result.state(),
                        previous.state(),
                        result.reason(),
                        result.data(),
                        tx.nowMillis(),
                        tx.sequence(),
                        manual));
        Alarms.TYPE.put(tx, row.withModel(alarm));
        AlarmHistory.add(
                tx,
                alarm,
                HistoryItemType.STATE_UPDATE,
                "Alarm updated from %s to %s".formatted(previous.state(), result.state()),
                AlarmMessages.history(previous, alarm.status()));
        enqueue(tx, null, alarm, previous);
        alarm.currentActions().stream()
                .filter(action -> !Alarms.isScalingPolicy(action))
                .forEach(topic -> enqueue(tx, topic, alarm, previous));
        return Reply.DONE;
    }

    private static void enqueue(Tx tx, @Nullable String target, AlarmRow alarm, AlarmRow.Status previous) {
        var action = new PendingAction(
                "%019d %s %s".formatted(tx.sequence(), alarm.name(), target), target, alarm, previous);
        if (tx.get(PendingAction.TABLE).size() < MAX_PENDING_ACTIONS) {
            tx.put(PendingAction.TABLE, action);
        } else {
            executed(tx, action, "Too many actions are pending.");
        }
    }

    private static Reply complete(Tx tx, CompleteAction command) {
        PendingAction action = tx.get(PendingAction.TABLE, command.id());
        if (action != null) {
            tx.remove(PendingAction.TABLE, action.id());
            executed(tx, action, command.error());
        }
        return Reply.DONE;
    }

    private static void executed(Tx tx, PendingAction action, @Nullable String error) {
        if (action.target() != null) {
            AlarmHistory.add(
                    tx,
                    action.alarm(),
                    HistoryItemType.ACTION,
                    error == null
                            ? "Successfully executed action " + action.target()
                            : "Failed to execute action %s. Received error: \"%s\"".formatted(action.target(), error),
                    versioned()
                            .put("actionState", error == null ? "Succeeded" : "Failed")
                            .put("stateUpdateTimestamp", action.alarm().status().sinceMillis())
                            .put("notificationResource", action.target())
                            .put("error", error)
                            .toString());
        }
    }

    private static ObjectNode versioned() {
        return JsonMapper.shared().createObjectNode().put("version", "1.0");
    }

    private static Rejected invalid(String message) {
        return new Rejected("ValidationError", message);
    }
}
