package io.gantry.control.services.ecs.core.event;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.event.Happening.Action;
import io.gantry.control.services.ecs.core.event.Happening.ServiceActed;
import io.gantry.control.services.ecs.core.schedule.Refusal;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the sentences in a service's diary mean as events. They are ECS's own, which tools search
 * for, and so they do not change.
 */
final class ServiceWords {
    private static final Pattern TASK = Pattern.compile("\\(task ([0-9a-f]{32})\\)");
    private static final Pattern COMPUTED =
            Pattern.compile("updated computedDesiredCount for taskSet ecs-svc/(\\d+) to (\\d+)\\.");
    private static final Pattern STEADY_SET =
            Pattern.compile("taskSet ecs-svc/(\\d+)\\) updated state to STEADY_STATE\\.");
    private static final String NO_FARGATE = "Capacity is unavailable at this time.";
    private static final String REASON = "Reason: ";

    private ServiceWords() {}

    /** The event that tells a sentence; null for one that ECS has no event for. */
    static @Nullable ServiceActed event(ServiceKey service, String sentence) {
        Matcher computed = COMPUTED.matcher(sentence);
        if (computed.find()) {
            return new ServiceActed(
                    service,
                    Action.SERVICE_DESIRED_COUNT_UPDATED,
                    null,
                    List.of(),
                    Integer.valueOf(computed.group(2)),
                    Long.valueOf(computed.group(1)));
        }
        Matcher steady = STEADY_SET.matcher(sentence);
        if (steady.find()) {
            Long set = Long.valueOf(steady.group(1));
            return new ServiceActed(
                    service, Action.TASKSET_STEADY_STATE, null, List.of(), null, set);
        }
        Action action = action(sentence);
        return action == null
                ? null
                : new ServiceActed(
                        service,
                        action,
                        action == Action.SERVICE_TASK_PLACEMENT_FAILURE ? reason(sentence) : null,
                        tasks(sentence),
                        null,
                        null);
    }

    /** How the sentence begins that tells why a deployment has failed. */
    static String failure(String deployment) {
        return "(deployment " + deployment + ") deployment failed: ";
    }

    /** How the sentence ends that tells that a service goes back to a deployment. */
    static String rollback(String deployment) {
        return " rolling back to deployment " + deployment + ".";
    }

    private static @Nullable Action action(String sentence) {
        if (sentence.endsWith(" has reached a steady state.")) {
            return Action.SERVICE_STEADY_STATE;
        }
        if (sentence.contains(" is unable to consistently start tasks successfully.")) {
            return Action.SERVICE_TASK_START_IMPAIRED;
        }
        if (sentence.contains(" was unable to place a task ")) {
            return Action.SERVICE_TASK_PLACEMENT_FAILURE;
        }
        if (sentence.endsWith(" AZ Rebalancing in progress.")) {
            return Action.SERVICE_REBALANCING_STARTED;
        }
        if (sentence.contains(" is AZ balanced with ")) {
            return Action.SERVICE_REBALANCING_COMPLETED;
        }
        if (sentence.contains(" to AZ Rebalance: ")) {
            return Action.TASKS_STARTED;
        }
        return sentence.contains(" has stopped ") ? Action.TASKS_STOPPED : null;
    }

    /** As in the failures of RunTask where there is such a code, else the words themselves. */
    private static @Nullable String reason(String sentence) {
        if (sentence.contains(NO_FARGATE)) {
            return "RESOURCE:FARGATE";
        }
        for (Refusal.Reason reason : Refusal.Reason.values()) {
            if (sentence.endsWith(") " + reason.sentence() + ".")) {
                return reason.code();
            }
        }
        int at = sentence.indexOf(REASON);
        return at < 0 ? null : sentence.substring(at + REASON.length());
    }

    private static List<TaskId> tasks(String sentence) {
        return TASK.matcher(sentence).results().map(found -> TaskId.parse(found.group(1))).toList();
    }
}
