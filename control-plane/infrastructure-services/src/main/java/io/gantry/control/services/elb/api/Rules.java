package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static io.gantry.control.services.elb.api.ElbRequests.PAGING;
import static io.gantry.control.services.elb.api.ElbResources.LISTENER;
import static io.gantry.control.services.elb.api.ElbResources.RULE;
import static io.gantry.control.services.elb.api.ElbResources.TAGS;
import static io.gantry.control.services.elb.core.ElbState.RULES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.elb.core.Attributes;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import io.gantry.control.services.elb.core.ElbState.RuleRow;
import io.gantry.control.services.elb.core.ForwardActions;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateRuleResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeRulesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeRulesResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyRuleResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Rule;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RulePriorityPair;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetRulePrioritiesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetRulePrioritiesResponse;

/** Serves the rules of listeners. */
final class Rules {
    private Rules() {}

    static void declare(ServiceApi service) {
        service.write(CreateRuleRequest.class, Rules::create)
                .on(LISTENER)
                .permissions(ElbResources.tagsChildOf(LISTENER, Rules::arnPrefix))
                .rejects("Transforms")
                .restricts("Actions", "forward, redirect and fixed-response");
        service.read(DescribeRulesRequest.class, Rules::describe);
        service.write(ModifyRuleRequest.class, Rules::modify)
                .on(RULE)
                .rejects("Transforms")
                .withoutEffect("ResetTransforms")
                .restricts("Actions", "forward, redirect and fixed-response");
        service.write(SetRulePrioritiesRequest.class, Rules::setPriorities).on(RULE, "RulePriorities.RuleArn");
        service.writeVoid(DeleteRuleRequest.class, Rules::delete).on(RULE);
    }

    private static String arnPrefix(String listenerArn) {
        return listenerArn.replace(":listener/", ":listener-rule/") + '/';
    }

    private static Listener listener(RequestContext context, String arn) {
        return LISTENER.get(context.scope(), arn).model().listener();
    }

    private static CreateRuleResponse create(RequestContext context, CreateRuleRequest request) {
        Listener listener = listener(context, request.listenerArn());
        if (!Attributes.isHttp(listener.protocol())) {
            throw AwsErrors.of(
                    "InvalidConfigurationRequest",
                    "Gantry does not support rules on the listeners of network load balancers");
        }
        String arn = arnPrefix(request.listenerArn()) + ElbRequests.newId(context);
        var model = new RuleRow(
                request.listenerArn(),
                Rule.builder()
                        .ruleArn(arn)
                        .priority(request.priority().toString())
                        .isDefault(false)
                        .conditions(ConditionValidator.normalize(request.conditions()))
                        .actions(ActionValidator.normalize(request.actions(), listener))
                        .build());
        Resource<RuleRow> row =
                ElbRequests.put(context, () -> Resource.of(arn, model).withTags(TAGS.validate(request, "Tags")));
        return CreateRuleResponse.builder().rules(row.model().rule()).build();
    }

    private static Rule defaultRule(Listener listener) {
        return Rule.builder()
                .ruleArn(ForwardActions.defaultRuleArn(listener.listenerArn()))
                .priority("default")
                .isDefault(true)
                .conditions(List.of())
                .actions(listener.defaultActions())
                .build();
    }

    private static Rule rule(RequestContext context, String arn) {
        Resource<ListenerRow> owner = ForwardActions.listener(context.state(), ElbRequests.validArn(RULE, arn));
        return owner == null
                ? RULE.get(context.scope(), arn).model().rule()
                : defaultRule(owner.model().listener());
    }

    /** Returns the ARN of a rule that is not a default rule. */
    private static String modifiable(RequestContext context, String arn) {
        if (ForwardActions.listener(context.state(), ElbRequests.validArn(RULE, arn)) != null) {
            throw AwsErrors.of(
                    "OperationNotPermitted", "Default rule '%s' cannot be modified or deleted".formatted(arn));
        }
        return arn;
    }

    private static DescribeRulesResponse describe(RequestContext context, DescribeRulesRequest request) {
        String listenerArn = request.listenerArn();
        INVALID.unless(
                (listenerArn == null) != request.ruleArns().isEmpty(),
                "You must specify either listener rule ARNs or a listener ARN");
        Stream<Rule> rules = listenerArn == null
                ? request.ruleArns().stream().distinct().map(arn -> rule(context, arn))
                : Stream.concat(
                        Stream.of(defaultRule(listener(context, listenerArn))),
                        ElbState.rules(context.state(), listenerArn)
                                .map(row -> row.model().rule()));
        // Padded with spaces, numbers sort by value and before "default".
        var page = PAGING.page(request, rules, rule -> "%7s %s".formatted(rule.priority(), rule.ruleArn()));
        return DescribeRulesResponse.builder()
                .rules(page.rows())
                .nextMarker(page.nextToken())
                .build();
    }

    private static ModifyRuleResponse modify(RequestContext context, ModifyRuleRequest request) {
        Resource<RuleRow> changed = ElbRequests.put(context, () -> {
            Resource<RuleRow> row = RULE.get(context.scope(), modifiable(context, request.ruleArn()));
            String listenerArn = row.model().listenerArn();
            Rule.Builder rule = row.model().rule().toBuilder();
            if (!request.conditions().isEmpty()) {
                rule.conditions(ConditionValidator.normalize(request.conditions()));
            }
            if (!request.actions().isEmpty()) {
                rule.actions(ActionValidator.normalize(request.actions(), listener(context, listenerArn)));
            }
            return row.withModel(new RuleRow(listenerArn, rule.build()));
        });
        return ModifyRuleResponse.builder().rules(changed.model().rule()).build();
    }

    private static SetRulePrioritiesResponse setPriorities(RequestContext context, SetRulePrioritiesRequest request) {
        var priorities = new TreeMap<String, Integer>();
        for (RulePriorityPair pair : request.rulePriorities()) {
            INVALID.unless(
                    pair.ruleArn() != null && pair.priority() != null, "A rule ARN and a priority must be specified");
            INVALID.unless(
                    priorities.put(modifiable(context, pair.ruleArn()), pair.priority()) == null,
                    "A rule can be specified only once");
        }
        context.commit(new ElbCommands.SetPriorities(priorities));
        return SetRulePrioritiesResponse.builder()
                .rules(request.rulePriorities().stream()
                        .map(pair -> rule(context, pair.ruleArn()))
                        .toList())
                .build();
    }

    private static void delete(RequestContext context, DeleteRuleRequest request) {
        context.resources(RULES).delete(modifiable(context, request.ruleArn()));
    }
}
