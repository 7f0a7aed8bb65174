package io.gantry.control.services.elb.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import io.gantry.control.services.elb.core.ElbState.RuleRow;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Rule;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupTuple;

/**
 * Reads and sets the weights of forward actions. An ARN here is that of a rule, a listener, or a listener's default
 * rule.
 */
public final class ForwardActions {
    public static final int MAX_GROUPS = 5;
    public static final int MAX_WEIGHT = 999;

    private ForwardActions() {}

    /** The ARN of a listener's default rule, which repeats the listener's id. */
    public static String defaultRuleArn(String listenerArn) {
        return listenerArn.replace(":listener/", ":listener-rule/")
                + listenerArn.substring(listenerArn.lastIndexOf('/'));
    }

    /** The listener that an ARN names, itself or by its default rule; null if there is none. */
    public static @Nullable Resource<ListenerRow> listener(View view, String arn) {
        String parent = arn.substring(0, Math.max(0, arn.lastIndexOf('/'))).replace(":listener-rule/", ":listener/");
        Resource<ListenerRow> owner = ElbState.LISTENERS.find(view, parent);
        return owner != null && defaultRuleArn(parent).equals(arn) ? owner : ElbState.LISTENERS.find(view, arn);
    }

    /** The weights by target group: empty if the action does not forward, null for an unknown ARN. */
    public static @Nullable SortedMap<String, Integer> weights(View view, String arn) {
        Resource<RuleRow> rule = ElbState.RULES.find(view, arn);
        if (rule != null) {
            return weights(rule.model().rule().actions());
        }
        Resource<ListenerRow> listener = listener(view, arn);
        return listener == null ? null : weights(listener.model().listener().defaultActions());
    }

    /** The weights by target group in stored actions. */
    public static SortedMap<String, Integer> weights(List<Action> actions) {
        var weights = new TreeMap<String, Integer>();
        actions.stream()
                .flatMap(action -> Stream.ofNullable(action.forwardConfig()))
                .flatMap(forward -> forward.targetGroups().stream())
                .forEach(group -> weights.put(group.targetGroupArn(), group.weight()));
        return weights;
    }

    /**
     * Sets the weights of target groups, adding those that the action lacks; other groups keep theirs. Writes nothing
     * if the weights are already set, or if it returns a rejection.
     *
     * @param weights from 0 to {@link #MAX_WEIGHT}, by the ARN of the target group
     */
    public static Reply setWeights(Tx tx, String arn, Map<String, Integer> weights) {
        SortedMap<String, Integer> current = weights(tx, arn);
        if (current == null) {
            return (arn.contains(":listener/") ? ElbState.LISTENERS : ElbState.RULES).notFound(arn);
        }
        var merged = new TreeMap<>(current);
        merged.putAll(weights);
        if (current.isEmpty()
                || merged.size() > MAX_GROUPS
                || weights.values().stream().anyMatch(weight -> weight < 0 || weight > MAX_WEIGHT)) {
            return new Reply.Rejected("InvalidLoadBalancerAction", "'%s' cannot forward to %s".formatted(arn, merged));
        }
        if (merged.equals(current)) {
            return Reply.DONE;
        }
        Resource<RuleRow> rule = ElbState.RULES.find(tx, arn);
        if (rule != null) {
            Rule old = rule.model().rule();
            Rule changed = old.toBuilder()
                    .actions(reweigh(old.actions().getLast(), merged))
                    .build();
            return ListenerWrites.putRule(
                    tx, rule.withModel(new RuleRow(rule.model().listenerArn(), changed)));
        }
        Resource<ListenerRow> listener = Check.present(listener(tx, arn), arn);
        ListenerRow old = listener.model();
        Listener changed = old.listener().toBuilder()
                .defaultActions(reweigh(old.listener().defaultActions().getLast(), merged))
                .build();
        return ListenerWrites.putListener(
                tx, listener.withModel(new ListenerRow(changed, old.attributes(), old.certificates())));
    }

    private static Action reweigh(Action action, SortedMap<String, Integer> weights) {
        List<TargetGroupTuple> groups = Stream.concat(
                        action.forwardConfig().targetGroups().stream().map(TargetGroupTuple::targetGroupArn),
                        weights.keySet().stream())
                .distinct()
                .map(arn -> TargetGroupTuple.builder()
                        .targetGroupArn(arn)
                        .weight(weights.get(arn))
                        .build())
                .toList();
        return action.toBuilder()
                .targetGroupArn(groups.size() == 1 ? groups.getFirst().targetGroupArn() : null)
                .forwardConfig(
                        action.forwardConfig().toBuilder().targetGroups(groups).build())
                .build();
    }
}
