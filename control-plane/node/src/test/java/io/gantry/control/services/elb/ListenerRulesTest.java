package io.gantry.control.services.elb;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static io.gantry.control.services.elb.ElbFixture.forward;
import static io.gantry.control.services.elb.ElbFixture.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.ListenerRule.Condition;
import io.gantry.common.traffic.ListenerRule.Field;
import io.gantry.common.traffic.ListenerRule.Match;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.BalancerConfigs;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RedirectActionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Rule;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RuleCondition;

@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
class ListenerRulesTest {
    private final ElbFixture fixture = new ElbFixture();
    private final ElasticLoadBalancingV2Client elb = fixture.elb;
    private final String balancer = fixture.balancer("web", "application");
    private final String blue = fixture.group("blue");
    private final String listener = fixture.listener(balancer, 80, forward(blue));

    private static Action redirect(Consumer<RedirectActionConfig.Builder> change) {
        return Action.builder()
                .type("redirect")
                .redirectConfig(config -> change.accept(config.statusCode("HTTP_301")))
                .build();
    }

    private static RuleCondition regex(String expression) {
        return RuleCondition.builder()
                .field("path-pattern")
                .pathPatternConfig(config -> config.regexValues(expression))
                .build();
    }

    @Test
    void theDataPlaneGetsRulesInTheOrderOfTheirPriorities() {
        State before = fixture.node.log.state();
        String green = fixture.group("green");
        Action split = Action.builder()
                .type("forward")
                .forwardConfig(config -> config.targetGroups(
                                group -> group.targetGroupArn(blue).weight(9), group -> group.targetGroupArn(green))
                        .targetGroupStickinessConfig(
                                sticky -> sticky.enabled(true).durationSeconds(60)))
                .build();
        fixture.rule(
                listener,
                10,
                split,
                regex("^/v[0-9]{1,3}/"),
                RuleCondition.builder()
                        .field("http-header")
                        .httpHeaderConfig(header -> header.httpHeaderName("X-A").values("b*"))
                        .build());
        fixture.rule(listener, 9, redirect(config -> config.protocol("HTTPS").port("443")), path("/old"));

        State after = fixture.node.log.state();
        BalancerConfig config = BalancerConfigs.render(after, balancer, _ -> null);

        assertThat(config.listeners().getFirst().rules())
                .containsExactly(
                        new ListenerRule(
                                "9",
                                List.of(new Condition(Field.PATH, List.of(new Match(null, "/old", false)))),
                                null,
                                new ListenerRule.Redirect(301, "HTTPS", "#{host}", "443", "/#{path}", "#{query}"),
                                null),
                        new ListenerRule(
                                "10",
                                List.of(
                                        new Condition(Field.PATH, List.of(new Match(null, "^/v[0-9]{1,3}/", true))),
                                        new Condition(Field.HEADER, List.of(new Match("X-A", "b*", false)))),
                                new ListenerRule.Forward(
                                        List.of(
                                                new ListenerRule.Weighted(blue, 9),
                                                new ListenerRule.Weighted(green, 1)),
                                        60),
                                null,
                                null),
                        new ListenerRule(
                                "default",
                                List.of(),
                                new ListenerRule.Forward(List.of(new ListenerRule.Weighted(blue, 1)), 0),
                                null,
                                null));
        assertThat(config.targetGroups()).extracting(each -> each.arn()).containsExactly(blue, green);
        assertThat(BalancerConfigs.changed(before, after)).isTrue();
        fixture.ec2.createVpc(r -> r.cidrBlock("10.1.0.0/16"));
        assertThat(BalancerConfigs.changed(after, fixture.node.log.state())).isFalse();
    }

    @Test
    void prioritiesAreUniqueAndCanBeSwapped() {
        String first = fixture.rule(listener, 2, forward(blue), path("/a"));
        String second = fixture.rule(listener, 10, forward(blue), path("/b"));
        assertRejected("PriorityInUse", "'2'", () -> fixture.rule(listener, 2, forward(blue), path("/c")));
        assertRejected(
                "PriorityInUse",
                "'2'",
                () -> elb.setRulePriorities(
                        r -> r.rulePriorities(pair -> pair.ruleArn(second).priority(2))));

        elb.setRulePriorities(r -> r.rulePriorities(
                pair -> pair.ruleArn(second).priority(2),
                pair -> pair.ruleArn(first).priority(10)));

        List<Rule> rules = elb
                .describeRulesPaginator(r -> r.listenerArn(listener).pageSize(1))
                .rules()
                .stream()
                .toList();
        assertThat(rules).extracting(Rule::priority).containsExactly("2", "10", "default");
        assertThat(rules).extracting(Rule::ruleArn).startsWith(second, first);
        assertThat(elb.describeRules(r -> r.ruleArns(rules.getLast().ruleArn())).rules())
                .containsExactly(rules.getLast());
        assertRejected(
                "OperationNotPermitted",
                "Default rule",
                () -> elb.deleteRule(r -> r.ruleArn(rules.getLast().ruleArn())));
    }

    @Test
    void aTargetGroupIsFreeOnceNothingForwardsToIt() {
        String green = fixture.group("green");
        String rule = fixture.rule(listener, 1, forward(blue), path("/a"));
        elb.modifyListener(r -> r.listenerArn(listener).port(81).defaultActions(forward(green)));
        assertThat(elb.describeTargetGroups(r -> r.loadBalancerArn(balancer)).targetGroups())
                .hasSize(2);
        assertThat(elb.modifyRule(r -> r.ruleArn(rule).actions(forward(green)))
                        .rules()
                        .getFirst()
                        .conditions()
                        .getFirst()
                        .pathPatternConfig()
                        .values())
                .containsExactly("/a");
        elb.deleteTargetGroup(r -> r.targetGroupArn(blue));
        assertThat(elb.describeListeners(r -> r.loadBalancerArn(balancer)).listeners())
                .extracting(Listener::port)
                .containsExactly(81);
    }

    @Test
    void targetGroupsMustFitTheListener() {
        String tcp = fixture.group("tcp", r -> r.protocol("TCP")).targetGroupArn();
        String grpc = fixture.group("grpc", r -> r.protocolVersion("GRPC")).targetGroupArn();
        String other = fixture.balancer("other", "application");
        assertThat(fixture.listener(balancer, 80, forward(blue))).isEqualTo(listener);
        assertRejected(
                "DuplicateListener", "port", () -> fixture.listener(balancer, 80, forward(fixture.group("green"))));
        assertRejected("IncompatibleProtocols", tcp, () -> fixture.listener(balancer, 81, forward(tcp)));
        assertRejected("InvalidLoadBalancerAction", "GRPC", () -> fixture.listener(balancer, 81, forward(grpc)));
        assertRejected("TargetGroupAssociationLimit", blue, () -> fixture.listener(other, 80, forward(blue)));
        assertRejected("TargetGroupNotFound", "not found", () -> fixture.listener(other, 80, forward(blue + "0")));
        assertRejected(
                "UnsupportedProtocol",
                "'HTTP'",
                () -> fixture.listener(fixture.balancer("net", "network"), 80, forward(tcp)));
    }

    @Test
    void unsupportedAndInvalidActionsAreRejected() {
        assertRejected(
                "InvalidLoadBalancerAction",
                "authenticate-oidc",
                () -> fixture.listener(
                        balancer, 81, Action.builder().type("authenticate-oidc").build()));
        assertRejected(
                "InvalidLoadBalancerAction",
                "loop",
                () -> fixture.listener(balancer, 81, redirect(config -> config.port("81"))));
        assertRejected(
                "ValidationError",
                "printable",
                () -> fixture.listener(balancer, 81, redirect(config -> config.path("/a\r\nSet-Cookie: b"))));
        assertRejected(
                "ValidationError",
                "mutual TLS",
                () -> elb.modifyListener(
                        r -> r.listenerArn(listener).mutualAuthentication(mutual -> mutual.mode("verify"))));
        assertRejected(
                "ValidationError",
                "certificate",
                () -> elb.modifyListener(r -> r.listenerArn(listener).protocol("HTTPS")));
    }

    @Test
    void invalidConditionsAreRejected() {
        rejectConditions("must be specified");
        rejectConditions("must have a value", path());
        rejectConditions("only have one", path("/a"), path("/b"));
        rejectConditions("'5' condition values", path("/a", "/b", "/c", "/d", "/e", "/f"));
        rejectConditions("wildcards", path("/*a*b*c*d*e*f*"));
        rejectConditions("not valid", regex("(?=a)"));
        rejectConditions("repetitions", regex("((a{999}){999}){999}"));
        rejectConditions(
                "not valid",
                RuleCondition.builder()
                        .field("source-ip")
                        .sourceIpConfig(config -> config.values("10.0.0.1"))
                        .build());
        rejectConditions(
                "must be one of", RuleCondition.builder().field("cookie").build());
    }

    @Test
    void aSourceAddressMayBeIpv6() {
        fixture.rule(
                listener,
                1,
                forward(blue),
                RuleCondition.builder()
                        .field("source-ip")
                        .sourceIpConfig(config -> config.values("2001:db8::/32"))
                        .build());
        var rule = elb.describeRules(r -> r.listenerArn(listener)).rules().getFirst();
        assertThat(rule.conditions().getFirst().sourceIpConfig().values()).containsExactly("2001:db8::/32");
    }

    private void rejectConditions(String message, RuleCondition... conditions) {
        assertRejected("ValidationError", message, () -> fixture.rule(listener, 1, forward(blue), conditions));
    }
}
