package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Declares the state of alarms and answers other services' questions about it. An id is an alarm's name. */
public final class Alarms {
    public static final ResourceType<AlarmRow> TYPE = ResourceType.of(
                    "cloudwatch.alarms",
                    AlarmRow.class,
                    name -> new Rejected("ResourceNotFound", "Alarm %s does not exist.".formatted(name)))
            .inUse(name -> new Rejected(
                    "ValidationError",
                    "Cannot delete %s as there are composite alarm(s) depending on it.".formatted(name)))
            .quota(5_000, "LimitExceeded")
            .tooManyTags("InvalidParameterValue")
            .build();

    private static final Table<String, Present> SCALING = TYPE.table()
            .index(
                    "cloudwatch.alarms.scaling",
                    row -> row.model().currentActions().stream().anyMatch(Alarms::isScalingPolicy) ? row.id() : null);

    private Alarms() {}

    public static void declare(Schema.Builder schema) {
        TYPE.declare(schema);
        AlarmCommands.declare(schema);
        AlarmHistory.declare(schema);
    }

    public static boolean isScalingPolicy(String action) {
        return action.startsWith("arn:aws:autoscaling:");
    }

    public static @Nullable AlarmRow find(View view, String name) {
        Resource<AlarmRow> row = TYPE.find(view, name);
        return row == null ? null : row.model();
    }

    /** Those of the named alarms that are in ALARM. */
    public static List<String> inAlarm(View view, List<String> names) {
        return names.stream()
                .map(name -> find(view, name))
                .filter(Objects::nonNull)
                .filter(row -> row.state() == AlarmState.ALARM)
                .map(AlarmRow::name)
                .toList();
    }

    /** Whether a command has changed any alarm so far. */
    @SuppressWarnings("ReferenceEquality") // A table that was not changed is the same object.
    public static boolean changedIn(Tx tx) {
        return tx.get(TYPE.table()) != tx.before().get(TYPE.table());
    }

    /** The longest time that one of the alarms, or one that they depend on, evaluates. */
    public static Duration evaluationTime(View view, List<String> names) {
        return Duration.ofSeconds(Composites.closure(view, names).stream()
                .map(name -> find(view, name))
                .filter(Objects::nonNull)
                .mapToLong(row -> row.either(AlarmQuery::evaluationSeconds, _ -> 0L))
                .max()
                .orElse(0));
    }

    /** The alarms whose current state has a scaling policy as an enabled action. */
    public static List<AlarmRow> invoking(View view, String policyArn) {
        return view.get(SCALING)
                .streamFrom("")
                .map(entry -> Check.present(find(view, entry.getKey()), entry))
                .filter(row -> row.currentActions().contains(policyArn))
                .toList();
    }

    /** The alarms that have an action in any state. Reads all alarms. */
    public static List<AlarmRow> naming(View view, String actionArn) {
        return TYPE.list(view, "")
                .map(Resource::model)
                .filter(row -> row.allActions().anyMatch(actionArn::equals))
                .toList();
    }
}
