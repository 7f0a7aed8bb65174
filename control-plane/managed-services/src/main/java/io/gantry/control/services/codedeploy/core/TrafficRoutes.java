package io.gantry.control.services.codedeploy.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ForwardActions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.TargetGroupPairInfo;
import software.amazon.awssdk.services.codedeploy.model.TrafficRoute;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;

/** Sets the weights of the listeners of a deployment, and of their rules. */
public final class TrafficRoutes {
    private TrafficRoutes() {}

    /** The listeners of a route, which may be absent. */
    public static List<String> listeners(@Nullable TrafficRoute route) {
        return route == null
                ? List.of()
                : route.listenerArns().stream()
                        .filter(arn -> arn != null && !arn.isBlank())
                        .toList();
    }

    /** The ARNs of a listener and its rules, as far as they forward to one of the groups. */
    public static List<String> forwarding(View view, String listener, List<String> groups) {
        return Stream.concat(Stream.of(listener), ElbState.rules(view, listener).map(Resource::id))
                .filter(arn -> {
                    Map<String, Integer> weights = ForwardActions.weights(view, arn);
                    return weights != null && groups.stream().anyMatch(weights::containsKey);
                })
                .toList();
    }

    static TargetGroupPairInfo pair(DeploymentRow row) {
        return pair(row.info());
    }

    private static TargetGroupPairInfo pair(DeploymentInfo info) {
        return info.loadBalancerInfo().targetGroupPairInfoList().getFirst();
    }

    /**
     * Gives the replacement task set a percentage of production and test traffic.
     *
     * @return why a listener could not be changed; null if all were
     */
    static @Nullable String shift(Tx tx, DeploymentRow row, int production, int test) {
        var errors = new ArrayList<String>();
        listeners(pair(row).prodTrafficRoute()).forEach(arn -> shift(tx, row.plan(), arn, production, errors));
        // A rollback does not need its test listener.
        var testErrors = row.plan().install() == null ? new ArrayList<String>() : errors;
        listeners(pair(row).testTrafficRoute()).forEach(arn -> shift(tx, row.plan(), arn, test, testErrors));
        return errors.isEmpty() ? null : errors.getFirst();
    }

    private static void shift(Tx tx, DeploymentRow.Plan plan, String listener, int percent, List<String> errors) {
        String original = plan.original().targetGroup();
        String replacement = plan.replacement().targetGroup();
        List<String> arns = forwarding(tx, listener, List.of(original, replacement));
        if (arns.isEmpty()) {
            errors.add("The listener %s does not exist, or forwards to neither target group.".formatted(listener));
        }
        var weights = new TreeMap<>(Map.of(original, DeploymentConfigs.ALL - percent, replacement, percent));
        for (String arn : arns) {
            if (ForwardActions.setWeights(tx, arn, weights) instanceof Reply.Rejected rejected) {
                errors.add("Unable to shift traffic in %s: %s".formatted(arn, rejected.message()));
            }
        }
    }

    /**
     * The task set that a new deployment starts from: the primary one, unless a stopped deployment has left at least
     * half of the production traffic with another that runs. Null without a primary task set.
     */
    public static @Nullable Deployment serving(View view, Service service, DeploymentInfo info) {
        Deployment primary = service.primarySet();
        if (primary == null || !view.has(Feature.TRAFFIC_TASK_SET_AS_ORIGINAL)) {
            return primary;
        }
        List<String> own = groupsOf(primary);
        Map<String, Integer> weights = listeners(pair(info).prodTrafficRoute()).stream()
                .flatMap(listener -> forwarding(view, listener, own).stream())
                .<Map<String, Integer>>flatMap(arn -> Stream.ofNullable(ForwardActions.weights(view, arn)))
                .findFirst()
                .orElse(Map.of());
        ToIntFunction<Deployment> weight = set -> groupsOf(set).stream()
                .mapToInt(group -> weights.getOrDefault(group, 0))
                .sum();
        return service.deployments().stream()
                .filter(each ->
                        each.set() != null && each.running() > 0 && !each.set().draining())
                .filter(each -> !groupsOf(each).equals(own))
                .filter(each -> weight.applyAsInt(each) >= Math.max(1, weight.applyAsInt(primary)))
                .findFirst()
                .orElse(primary);
    }

    private static List<String> groupsOf(Deployment deployment) {
        return Check.present(deployment.set(), deployment.id()).spec().loadBalancers().stream()
                .map(LoadBalancer::targetGroupArn)
                .toList();
    }
}
