package io.gantry.control.services.fis.document;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.fis.core.ActionType;
import io.gantry.control.services.fis.core.Parameter;
import io.gantry.control.services.fis.core.TargetType;
import java.util.HashSet;
import java.util.Objects;
import java.util.function.Predicate;
import software.amazon.awssdk.services.fis.model.ExperimentTemplate;
import software.amazon.awssdk.services.fis.model.ExperimentTemplateAction;
import software.amazon.awssdk.services.fis.model.ExperimentTemplateStopCondition;
import software.amazon.awssdk.services.fis.model.ExperimentTemplateTarget;

/** Validates a template. */
public final class TemplateRules {
    private static final int MAX_ACTIONS = 20;
    private static final int MAX_STOP_CONDITIONS = 5;
    private static final int MAX_BYTES = 64 << 10;
    public static final String ALARM_SOURCE = "aws:cloudwatch:alarm";

    private TemplateRules() {}

    /**
     * Throws an {@link IllegalArgumentException} that names the first problem.
     *
     * @param own whether an ARN means a resource of the template's account and region
     */
    public static void validate(ExperimentTemplate template, Predicate<Arn> own) {
        require(SdkJson.of(template).toString().length() <= MAX_BYTES, "A template may take %d KiB.", MAX_BYTES >> 10);
        require(
                !template.actions().isEmpty() && template.actions().size() <= MAX_ACTIONS,
                "A template needs from 1 to %d actions.",
                MAX_ACTIONS);
        template.actions().forEach((name, action) -> validate(name, action, template));
        template.targets().forEach((name, target) -> validate(name, target, own));
        var ordered = new HashSet<String>();
        for (int round = 0; round < template.actions().size(); round++) {
            template.actions().forEach((name, action) -> {
                if (ordered.containsAll(action.startAfter())) {
                    ordered.add(name);
                }
            });
        }
        require(ordered.size() == template.actions().size(), "The startAfter of the actions forms a cycle.");
        require(
                template.stopConditions().size() <= MAX_STOP_CONDITIONS,
                "A template may have %d stop conditions.",
                MAX_STOP_CONDITIONS);
        for (ExperimentTemplateStopCondition condition : template.stopConditions()) {
            if (!condition.source().equals("none")) {
                require(
                        condition.source().equals(ALARM_SOURCE),
                        "The source of a stop condition must be none or %s.",
                        ALARM_SOURCE);
                requireOwn(Objects.toString(condition.value(), ""), own);
            }
        }
        RequestMembers.texts(template, "logConfiguration.cloudWatchLogsConfiguration.logGroupArn")
                .forEach(arn -> requireOwn(arn, own));
    }

    private static void validate(String name, ExperimentTemplateAction action, ExperimentTemplate template) {
        ActionType type = ActionType.of(action.actionId())
                .orElseThrow(() -> new IllegalArgumentException(
                        "Gantry does not support the action %s. \"aws fis list-actions\" lists those that it does."
                                .formatted(action.actionId())));
        require(
                name.matches("[^/\\s]{1,64}"),
                "The name of the action '%s' must have 1 to 64 characters, and no slash or space.",
                name);
        for (String given : action.parameters().keySet()) {
            require(
                    type.parameters().stream().anyMatch(each -> each.name().equals(given)),
                    "The action %s has no parameter %s.",
                    type.id(),
                    given);
        }
        for (Parameter parameter : type.parameters()) {
            String value = action.parameters().get(parameter.name());
            require(
                    value == null
                            ? parameter.fallback() != null
                            : parameter.valid().test(value),
                    "The parameter %s of the action %s must be %s.",
                    parameter.name(),
                    name,
                    parameter.accepted());
        }
        require(
                action.targets().keySet().equals(type.targets().keySet()),
                "The targets of the action %s must have the keys %s.",
                name,
                type.targets().keySet());
        type.targets().forEach((key, needed) -> {
            ExperimentTemplateTarget target =
                    template.targets().get(action.targets().get(key));
            require(
                    target != null && target.resourceType().equals(needed.id()),
                    "%s of the action %s must name a target of the type %s.",
                    key,
                    name,
                    needed.id());
        });
        for (String earlier : action.startAfter()) {
            require(
                    template.actions().containsKey(earlier),
                    "The action %s starts after %s, which is not an action.",
                    name,
                    earlier);
        }
    }

    private static void validate(String name, ExperimentTemplateTarget target, Predicate<Arn> own) {
        TargetType type = TargetType.of(target.resourceType())
                .orElseThrow(() -> new IllegalArgumentException(
                        "Gantry does not support targets of the type %s.".formatted(target.resourceType())));
        require(
                TargetSelection.isMode(target.selectionMode()),
                "The selectionMode of the target %s must be ALL, COUNT(n) or PERCENT(n).",
                name);
        boolean described = !target.resourceTags().isEmpty()
                || !target.parameters().isEmpty()
                || !target.filters().isEmpty();
        require(
                target.resourceArns().isEmpty() == described,
                "The target %s needs either resourceArns, or else resourceTags, parameters or filters.",
                name);
        target.resourceArns().forEach(arn -> requireOwn(arn, own));
        for (String parameter : target.parameters().keySet()) {
            require(type.hasParameter(parameter), "A target of the type %s has no parameter %s.", type.id(), parameter);
        }
    }

    private static void requireOwn(String text, Predicate<Arn> own) {
        Arn arn = Arn.parse(text);
        require(arn != null && own.test(arn), "'%s' is not an ARN of this account and region.", text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private static void require(boolean condition, String format, Object... arguments) {
        if (!condition) {
            throw new IllegalArgumentException(format.formatted(arguments));
        }
    }
}
