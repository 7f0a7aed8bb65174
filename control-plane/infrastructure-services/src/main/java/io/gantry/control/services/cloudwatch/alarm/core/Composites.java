package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.ActionsSuppressedBy;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Decides the state of composite alarms, and whether their actions are suppressed. */
public final class Composites {
    private Composites() {}

    /** Returns null if the alarm keeps its state: a state that was set lasts until a child changes. */
    public static Evaluator.@Nullable Result evaluate(View view, AlarmRow row, AlarmRule rule) {
        List<AlarmRow> children =
                rule.children().stream().map(name -> existing(view, name)).toList();
        AlarmState state =
                rule.condition().test(name -> existing(view, name).state()) ? AlarmState.ALARM : AlarmState.OK;
        List<AlarmRow> changed = children.stream()
                .filter(child -> child.status().sequence() > row.status().sequence())
                .toList();
        if (state == row.state() || (row.status().manual() && changed.isEmpty())) {
            return null;
        }
        Optional<AlarmRow> trigger = changed.stream()
                .max(Comparator.comparingLong(child -> child.status().sequence()));
        ObjectNode data = JsonMapper.shared().createObjectNode();
        ArrayNode triggers = data.putArray("triggeringAlarms");
        trigger.ifPresent(child -> triggers.addObject()
                .put("arn", child.arn())
                .putObject("state")
                .put("value", child.state().name())
                .put("timestamp", AlarmMessages.time(child.status().sinceMillis())));
        return new Evaluator.Result(
                state,
                trigger.map(child -> "%s transitioned to %s at %s"
                                .formatted(
                                        child.arn(),
                                        child.state(),
                                        AlarmMessages.time(child.status().sinceMillis())))
                        .orElse("%s was configured and its alarm rule evaluates to %s".formatted(row.arn(), state)),
                data.toString());
    }

    /** Null if the actions of the current state are not suppressed. */
    public static @Nullable ActionsSuppressedBy suppression(View view, AlarmRow row, long nowMillis) {
        CompositeAlarm alarm = row.composite();
        if (alarm == null || alarm.actionsSuppressor() == null) {
            return null;
        }
        AlarmRow.Status suppressor =
                existing(view, AlarmRule.nameOf(alarm.actionsSuppressor())).status();
        if (suppressor.state() == AlarmState.ALARM) {
            return ActionsSuppressedBy.ALARM;
        }
        boolean recovered = suppressor.previous() == AlarmState.ALARM;
        if (recovered && nowMillis < suppressor.sinceMillis() + 1_000L * alarm.actionsSuppressorExtensionPeriod()) {
            return ActionsSuppressedBy.EXTENSION_PERIOD;
        }
        boolean waited = (recovered && suppressor.sequence() > row.status().sequence())
                || nowMillis >= row.status().sinceMillis() + 1_000L * alarm.actionsSuppressorWaitPeriod();
        return waited ? null : ActionsSuppressedBy.WAIT_PERIOD;
    }

    /** The names of the alarms that a composite alarm needs: its children and its suppressor. */
    static List<String> dependencies(CompositeAlarm alarm) {
        return Stream.concat(
                        AlarmRule.parse(alarm.alarmRule()).children().stream(),
                        Stream.ofNullable(alarm.actionsSuppressor()).map(AlarmRule::nameOf))
                .distinct()
                .toList();
    }

    /** The given names, and those of all alarms that they depend on. */
    static Set<String> closure(View view, List<String> dependencies) {
        var seen = new HashSet<>(dependencies);
        var open = new ArrayDeque<>(dependencies);
        while (!open.isEmpty()) {
            Resource<AlarmRow> next = Alarms.TYPE.find(view, open.remove());
            if (next != null) {
                next.references().stream()
                        .map(ResourceType::idOf)
                        .filter(seen::add)
                        .forEach(open::add);
            }
        }
        return seen;
    }

    private static AlarmRow existing(View view, String name) {
        return Check.present(Alarms.find(view, name), name);
    }
}
