package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.eventbridge.api.EventBridgeApi.PAGING;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.BUSES;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.DEFAULT_BUS;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.RULES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.schedule.Schedule;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.pattern.EventPattern;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.DeleteRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.DisableRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.EnableRuleRequest;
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

    static final ApiResource<RuleRow> RULE = ApiResource.of(RULES, "events:rule", "rule/")
            .namedBy(RuleApi::nameOrArn)
            .normalizedBy(RuleApi::path)
            .foundBy(
                    (scope, name) -> RULES.find(scope.state(), EventBridgeState.ruleId("rule/" + name)),
                    row -> path(row.id()))
            .tags(EventBridgeApi.TAGS);

    private RuleApi() {}

    static void declare(ServiceApi service) {
        service.write(PutRuleRequest.class, RuleApi::put)
                .creates(RULE)
                .passesRoles("events.amazonaws.com")
                .withoutEffect("RoleArn");
        service.writeVoid(DeleteRuleRequest.class, RuleApi::delete).on(RULE).withoutEffect("Force");
        service.writeVoid(EnableRuleRequest.class, RuleApi::setState).on(RULE);
        service.writeVoid(DisableRuleRequest.class, RuleApi::setState).on(RULE);
        service.read(DescribeRuleRequest.class, RuleApi::describe).on(RULE);
        service.read(ListRulesRequest.class, RuleApi::list);
    }

    /** If the bus is given by its ARN, the rule has that ARN's region and account. */
    private static String nameOrArn(SdkPojo request) {
        String bus = BusApi.busIn(request, "EventBusName");
        return bus.replace(":event-bus/", ":rule/") + '/' + RequestMembers.text(request, "Name", "Rule");
    }

    /** The ARN of a rule omits the default bus. */
    private static String path(String id) {
        return id.replaceFirst("^" + DEFAULT_BUS + "/(?=[^/]*$)", "");
    }

    private static @Nullable String emptyToNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    static EventPattern pattern(String text) {
        try {
            return EventPattern.parse(text);
        } catch (IllegalArgumentException e) {
            throw AwsErrors.of("InvalidEventPatternException", "Event pattern is not valid. Reason: " + e.getMessage());
        }
    }

    private static SdkPojo put(RequestContext context, PutRuleRequest request) {
        String bus = BusApi.existingBus(context, request);
        String id = bus + '/' + request.name();
        Rule rule = Rule.builder()
                .name(request.name())
                .eventBusName(bus)
                .arn(RULE.arn(context.region(), path(id)))
                .eventPattern(emptyToNull(request.eventPattern()))
                .scheduleExpression(emptyToNull(request.scheduleExpression()))
                .description(request.description())
                .roleArn(request.roleArn())
                .state(Objects.requireNonNullElse(request.state(), RuleState.ENABLED))
                .build();
        validate(rule);
        // As in AWS, tags apply only to a new rule.
        Resource<RuleRow> created = Resource.of(id, new RuleRow(rule, List.of(), 0))
                .withTags(RequestMembers.tags(request))
                .withReferences(bus.equals(DEFAULT_BUS) ? List.of() : List.of(BUSES.reference(bus)));
        var rules = context.resources(RULES);
        rules.put(() -> withRule(context, Objects.requireNonNullElse(rules.find(id), created), rule));
        return PutRuleResponse.builder().ruleArn(rule.arn()).build();
    }

    private static void validate(Rule rule) {
        VALIDATION.unless(
                rule.eventPattern() != null || rule.scheduleExpression() != null,
                "Parameter(s) EventPattern or ScheduleExpression must be specified.");
        VALIDATION.unless(rule.state() != RuleState.UNKNOWN_TO_SDK_VERSION, "Parameter State is not valid.");
        if (rule.eventPattern() != null) {
            pattern(rule.eventPattern());
        }
        String expression = rule.scheduleExpression();
        if (expression != null) {
            String invalid = "Parameter ScheduleExpression is not valid. ";
            VALIDATION.unless(
                    rule.eventBusName().equals(DEFAULT_BUS),
                    "ScheduleExpression is supported only on the default event bus.");
            Schedule schedule = VALIDATION.parsing(invalid, () -> Schedule.parse(expression, null));
            VALIDATION.unless(!(schedule instanceof Schedule.At), invalid + "A rule takes rate(...) or cron(...).");
            VALIDATION.unless(
                    !(schedule instanceof Schedule.Rate) || expression.contains("(1 ") != expression.contains("s)"),
                    invalid + "The unit is singular for 1 and plural for other values.");
        }
    }

    /** An unchanged schedule keeps its next occurrence. */
    private static Resource<RuleRow> withRule(RequestContext context, Resource<RuleRow> row, Rule rule) {
        RuleRow old = row.model();
        long dueAt = 0;
        if (rule.scheduleExpression() != null && rule.state() != RuleState.DISABLED) {
            long now = context.node().clock().nowMillis();
            dueAt = old.dueAtMillis() != 0
                            && rule.scheduleExpression().equals(old.rule().scheduleExpression())
                    ? old.dueAtMillis()
                    : Schedule.parse(rule.scheduleExpression(), null)
                            .next(now, now + FIRST_DELAY_MILLIS)
                            .orElse(0);
        }
        return row.withModel(new RuleRow(rule, old.targets(), dueAt));
    }

    private static void setState(RequestContext context, SdkPojo request) {
        var state = request instanceof EnableRuleRequest ? RuleState.ENABLED : RuleState.DISABLED;
        RULE.update(
                context,
                request,
                row -> withRule(
                        context,
                        row,
                        row.model().rule().toBuilder().state(state).build()));
    }

    private static SdkPojo describe(RequestContext context, DescribeRuleRequest request) {
        Rule rule = RULE.get(context, request).model().rule();
        return ModelCopy.into(DescribeRuleResponse.builder(), rule)
                .createdBy(context.region().account())
                .build();
    }

    private static void delete(RequestContext context, DeleteRuleRequest request) {
        String bus = BusApi.existingBus(context, request);
        Resource<RuleRow> row = RULE.find(context.scope(), bus + '/' + request.name());
        if (row != null) {
            VALIDATION.unless(row.model().targets().isEmpty(), "Rule can't be deleted since it has targets.");
            context.resources(RULES).delete(row.id());
        }
    }

    /** The rules of a request's bus whose names have its prefix, if it has one. */
    static Stream<Resource<RuleRow>> ofBus(RequestContext context, SdkPojo request) {
        String prefix = RequestMembers.text(request, "NamePrefix");
        return context.resources(RULES).list(BusApi.existingBus(context, request) + '/' + prefix);
    }

    private static SdkPojo list(RequestContext context, ListRulesRequest request) {
        var page = PAGING.page(request, ofBus(context, request));
        return ListRulesResponse.builder()
                .rules(page.map(row -> row.model().rule()))
                .nextToken(page.nextToken())
                .build();
    }
}
