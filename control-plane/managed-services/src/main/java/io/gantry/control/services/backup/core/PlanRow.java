package io.gantry.control.services.backup.core;

import io.gantry.common.check.Check;
import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.state.Rewind;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.BackupRule;
import software.amazon.awssdk.services.backup.model.GetBackupPlanResponse;

/**
 * A backup plan.
 *
 * @param nextMillis the next occurrence of each rule that has one, by the rule's name
 */
public record PlanRow(GetBackupPlanResponse plan, Map<String, Long> nextMillis) implements Rewind.Row<PlanRow> {
    /** Not stored in the rule, where Terraform would see it as a difference. */
    private static final String DEFAULT_SCHEDULE = "cron(0 5 ? * * *)";

    public PlanRow {
        nextMillis = Collections.unmodifiableMap(new TreeMap<>(nextMillis));
    }

    /** A new version of a plan. A rule whose schedule is unchanged keeps its next occurrence. */
    public static PlanRow of(GetBackupPlanResponse plan, @Nullable PlanRow old, long nowMillis) {
        var next = new TreeMap<String, Long>();
        for (BackupRule rule : plan.backupPlan().rules()) {
            Long kept = old != null && old.hasScheduleOf(rule) ? old.nextMillis.get(rule.ruleName()) : null;
            (kept != null ? OptionalLong.of(kept) : schedule(rule).next(nowMillis, nowMillis))
                    .ifPresent(time -> next.put(rule.ruleName(), time));
        }
        return new PlanRow(plan, next);
    }

    /**
     * Parses the schedule of a rule.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static Schedule schedule(BackupRule rule) {
        return Schedule.parse(
                Objects.requireNonNullElse(rule.scheduleExpression(), DEFAULT_SCHEDULE),
                rule.scheduleExpressionTimezone());
    }

    public long dueAtMillis() {
        return nextMillis.values().stream().min(Long::compare).orElse(0L);
    }

    public List<BackupRule> dueRules(long nowMillis) {
        return plan.backupPlan().rules().stream()
                .filter(rule -> nextMillis.getOrDefault(rule.ruleName(), Long.MAX_VALUE) <= nowMillis)
                .toList();
    }

    /** The time of a due rule's occurrence. */
    public Instant occurrence(BackupRule rule) {
        return Instant.ofEpochMilli(Check.present(nextMillis.get(rule.ruleName()), rule.ruleName()));
    }

    /** The plan after its due rules have run. Further missed occurrences are skipped. */
    public PlanRow advanced(long nowMillis) {
        var next = new TreeMap<>(nextMillis);
        for (BackupRule rule : dueRules(nowMillis)) {
            next.remove(rule.ruleName());
            schedule(rule)
                    .next(nowMillis, occurrence(rule).toEpochMilli())
                    .ifPresent(time -> next.put(rule.ruleName(), time));
        }
        return new PlanRow(
                plan.toBuilder()
                        .lastExecutionDate(Instant.ofEpochMilli(nowMillis))
                        .build(),
                next);
    }

    @Override
    public PlanRow rewound(Rewind rewind) {
        var next = new TreeMap<>(nextMillis);
        for (BackupRule rule : plan.backupPlan().rules()) {
            next.computeIfPresent(rule.ruleName(), (_, stored) -> schedule(rule).earliest(stored, rewind.toMillis()));
        }
        return new PlanRow(plan, next);
    }

    private boolean hasScheduleOf(BackupRule rule) {
        return plan.backupPlan().rules().stream()
                .anyMatch(own -> own.ruleName().equals(rule.ruleName())
                        && Objects.equals(own.scheduleExpression(), rule.scheduleExpression())
                        && own.scheduleExpressionTimezone().equals(rule.scheduleExpressionTimezone()));
    }
}
