package io.gantry.control.services.eventbridge.core;

import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.state.Rewind;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.eventbridge.model.Rule;
import software.amazon.awssdk.services.eventbridge.model.RuleState;
import software.amazon.awssdk.services.eventbridge.model.Target;

/**
 * A rule with its targets.
 *
 * @param dueAtMillis the next occurrence of its schedule; 0 for none
 */
public record RuleRow(Rule rule, List<RuleTarget> targets, long dueAtMillis) implements Rewind.Row<RuleRow> {
    /**
     * A target and, unless it was the account's own key, the principal who put it.
     *
     * @param encrypted if set, it holds the input, the transformer and the HTTP parameters
     */
    public record RuleTarget(
            Target target,
            @Nullable String configuredBy,
            @Nullable String encrypted) {}

    public boolean enabled() {
        return rule.state() != RuleState.DISABLED;
    }

    @Override
    public RuleRow rewound(Rewind rewind) {
        return dueAtMillis == 0
                ? this
                : new RuleRow(
                        rule,
                        targets,
                        Schedule.parse(rule.scheduleExpression(), null).earliest(dueAtMillis, rewind.toMillis()));
    }

    public RuleRow withTargets(List<RuleTarget> changed) {
        return new RuleRow(rule, changed, dueAtMillis);
    }
}
