package io.gantry.control.services.elb.core;

import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.ListenerRule.Condition;
import io.gantry.common.traffic.ListenerRule.Field;
import io.gantry.common.traffic.ListenerRule.Match;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.FixedResponseActionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ForwardActionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.HttpHeaderConditionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RedirectActionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RedirectActionStatusCodeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RuleCondition;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupStickinessConfig;

/** Converts stored conditions and actions, which are validated and complete, for the data plane. */
final class ListenerRules {
    private ListenerRules() {}

    static ListenerRule render(String priority, List<RuleCondition> conditions, List<Action> actions) {
        Action action = actions.getLast();
        return new ListenerRule(
                priority,
                conditions.stream().map(ListenerRules::condition).toList(),
                action.forwardConfig() == null ? null : forward(action.forwardConfig()),
                action.redirectConfig() == null ? null : redirect(action.redirectConfig()),
                action.fixedResponseConfig() == null ? null : fixedResponse(action.fixedResponseConfig()));
    }

    private static ListenerRule.Forward forward(ForwardActionConfig config) {
        TargetGroupStickinessConfig sticky = config.targetGroupStickinessConfig();
        return new ListenerRule.Forward(
                config.targetGroups().stream()
                        .map(group -> new ListenerRule.Weighted(group.targetGroupArn(), group.weight()))
                        .toList(),
                sticky != null && Boolean.TRUE.equals(sticky.enabled()) ? sticky.durationSeconds() : 0);
    }

    private static ListenerRule.Redirect redirect(RedirectActionConfig config) {
        return new ListenerRule.Redirect(
                config.statusCode() == RedirectActionStatusCodeEnum.HTTP_301 ? 301 : 302,
                config.protocol(),
                config.host(),
                config.port(),
                config.path(),
                config.query());
    }

    private static ListenerRule.FixedResponse fixedResponse(FixedResponseActionConfig config) {
        return new ListenerRule.FixedResponse(
                Integer.parseInt(config.statusCode()),
                config.contentType(),
                config.messageBody() == null ? "" : config.messageBody());
    }

    private static Condition condition(RuleCondition condition) {
        return switch (condition.field()) {
            case "host-header" ->
                patterns(
                        Field.HOST,
                        null,
                        condition.hostHeaderConfig().values(),
                        condition.hostHeaderConfig().regexValues());
            case "path-pattern" ->
                patterns(
                        Field.PATH,
                        null,
                        condition.pathPatternConfig().values(),
                        condition.pathPatternConfig().regexValues());
            case "http-header" -> {
                HttpHeaderConditionConfig header = condition.httpHeaderConfig();
                yield patterns(Field.HEADER, header.httpHeaderName(), header.values(), header.regexValues());
            }
            case "http-request-method" ->
                patterns(Field.METHOD, null, condition.httpRequestMethodConfig().values(), List.of());
            case "source-ip" ->
                patterns(Field.SOURCE_IP, null, condition.sourceIpConfig().values(), List.of());
            case "query-string" ->
                new Condition(
                        Field.QUERY,
                        condition.queryStringConfig().values().stream()
                                .map(pair -> new Match(pair.key(), pair.value(), false))
                                .toList());
            default -> throw new IllegalStateException(condition.field());
        };
    }

    private static Condition patterns(
            Field field, @Nullable String key, List<String> values, List<String> expressions) {
        return new Condition(
                field,
                Stream.concat(
                                values.stream().map(value -> new Match(key, value, false)),
                                expressions.stream().map(value -> new Match(key, value, true)))
                        .toList());
    }
}
