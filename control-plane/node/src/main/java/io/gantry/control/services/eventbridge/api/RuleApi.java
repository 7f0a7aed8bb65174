package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.BUSES;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.DEFAULT_BUS;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.RULES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventPattern;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.DeleteRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.DisableRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DisableRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.EnableRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.EnableRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.ListRulesRequest;
import software.amazon.awssdk.services.eventbridge.model.ListRulesResponse;
import software.amazon.awssdk.services.eventbridge.model.PutRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.PutRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.Rule;
import software.amazon.awssdk.services.eventbridge.model.RuleState;

/** Serves rules. */
final class RuleApi {
    /** A rate first fires this long after the rule was put, when its targets have been added. */
    private static final long FIRST_DELAY_MILLIS = 60_000;

    private RuleApi() {}

    static void serve(Operations operations) {
        operations
                .writes(PutRuleRequest.class, RuleApi::put)
                .writes(DeleteRuleRequest.class, RuleApi::delete)
                .writes(
                        EnableRuleRequest.class,
                        (context, request) -> {
                            setState(
                                    context,
                                    id(context, request.eventBusName(), request.name()),
                                    RuleState.ENABLED);
                            return EnableRuleResponse.builder().build();
                        })
                .writes(
                        DisableRuleRequest.class,
                        (context, request) -> {
                            setState(
                                    context,
                                    id(context, request.eventBusName(), request.name()),
                                    RuleState.DISABLED);
                            return DisableRuleResponse.builder().build();
                        })
                .reads(
                        DescribeRuleRequest.class,
                        (context, request) ->
                                ModelCopy.into(
                                                DescribeRuleResponse.builder(),
                                                context.resources(RULES)
                                                        .get(
                                                                id(
                                                                        context,
                                                                        request.eventBusName(),
                                                                        request.name()))
                                                        .model()
                                                        .rule())
                                        .createdBy(context.region().account())
                                        .build())
                .reads(ListRulesRequest.class, RuleApi::list);
    }

    static String id(RequestContext context, @Nullable String bus, String name) {
        return EventRequests.existingBus(context, bus) + '/' + name;
    }

    static EventPattern pattern(String text) {
        try {
            return EventPattern.parse(text);
        } catch (IllegalArgumentException e) {
            throw AwsErrors.of(
                    "InvalidEventPatternException",
                    "Event pattern is not valid. Reason: " + e.getMessage());
        }
    }

    private static SdkPojo put(RequestContext context, PutRuleRequest request) {
        String bus = EventRequests.existingBus(context, request.eventBusName());
        Rule rule =
                Rule.builder()
                        .name(request.name())
                        .eventBusName(bus)
                        .arn(context.arn("events", EventRequests.rulePath(bus, request.name())))
                        .eventPattern(EventRequests.emptyToNull(request.eventPattern()))
                        .scheduleExpression(EventRequests.emptyToNull(request.scheduleExpression()))
                        .description(request.description())
                        .roleArn(request.roleArn())
                        .state(Objects.requireNonNullElse(request.state(), RuleState.ENABLED))
                        .build();
        validate(rule);
        String id = bus + '/' + rule.name();
        context.resources(RULES)
                .put(
                        () -> {
                            Resource<RuleRow> old = context.resources(RULES).find(id);
                            // As in AWS, tags apply only to a new rule.
                            Resource<RuleRow> base =
                                    old != null
                                            ? old
                                            : Resource.of(id, new RuleRow(rule, List.of(), 0))
                                                    .withTags(EventRequests.tags(request))
                                                    .withReferences(
                                                            bus.equals(DEFAULT_BUS)
                                                                    ? List.of()
                                                                    : List.of(
                                                                            BUSES.reference(bus)));
                            return withRule(context, base, rule);
                        });
        return PutRuleResponse.builder().ruleArn(rule.arn()).build();
    }

    private static void validate(Rule rule) {
        EventRequests.require(
                rule.eventPattern() != null || rule.scheduleExpression() != null,
                "Parameter(s) EventPattern or ScheduleExpression must be specified.");
        EventRequests.require(
                rule.state() != RuleState.UNKNOWN_TO_SDK_VERSION, "Parameter State is not valid.");
        if (rule.eventPattern() != null) {
            pattern(rule.eventPattern());
        }
        String expression = rule.scheduleExpression();
        if (expression != null) {
            String invalid = "Parameter ScheduleExpression is not valid. ";
            EventRequests.require(
                    rule.eventBusName().equals(DEFAULT_BUS),
                    "ScheduleExpression is supported only on the default event bus.");
            Schedule schedule =
                    EventRequests.validated(invalid, () -> Schedule.parse(expression, null));
            EventRequests.require(
                    !(schedule instanceof Schedule.At),
                    invalid + "A rule takes rate(...) or cron(...).");
            EventRequests.require(
                    !(schedule instanceof Schedule.Rate)
                            || expression.contains("(1 ") != expression.contains("s)"),
                    invalid + "The unit is singular for 1 and plural for other values.");
        }
    }

    /** An unchanged schedule keeps its next occurrence. */
    private static Resource<RuleRow> withRule(
            RequestContext context, Resource<RuleRow> row, Rule rule) {
        RuleRow old = row.model();
        long dueAt = 0;
        if (rule.scheduleExpression() != null && rule.state() != RuleState.DISABLED) {
            long now = context.node().clock().nowMillis();
            dueAt =
                    old.dueAtMillis() != 0
                                    && rule.scheduleExpression()
                                            .equals(old.rule().scheduleExpression())
                            ? old.dueAtMillis()
                            : Schedule.parse(rule.scheduleExpression(), null)
                                    .next(now, now + FIRST_DELAY_MILLIS)
                                    .orElse(0);
        }
        return row.withModel(new RuleRow(rule, old.targets(), dueAt));
    }

    private static void setState(RequestContext context, String id, RuleState state) {
        context.resources(RULES)
                .update(
                        id,
                        row ->
                                withRule(
                                        context,
                                        row,
                                        row.model().rule().toBuilder().state(state).build()));
    }

    private static SdkPojo delete(RequestContext context, DeleteRuleRequest request) {
        Resource<RuleRow> row =
                context.resources(RULES).find(id(context, request.eventBusName(), request.name()));
        if (row != null) {
            EventRequests.require(
                    row.model().targets().isEmpty(), "Rule can't be deleted since it has targets.");
            context.resources(RULES).delete(row.id());
        }
        return DeleteRuleResponse.builder().build();
    }

    private static SdkPojo list(RequestContext context, ListRulesRequest request) {
        String prefix =
                id(context, request.eventBusName(), EventRequests.orEmpty(request.namePrefix()));
        var page =
                EventRequests.page(
                        context.resources(RULES).list(prefix).map(row -> row.model().rule()),
                        Rule::name,
                        request.limit(),
                        request.nextToken(),
                        List.of(prefix));
        return ListRulesResponse.builder().rules(page.rows()).nextToken(page.nextToken()).build();
    }
}
