package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.connect.ServiceConnectSpec;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskSet;
import io.gantry.control.services.elb.core.ForwardActions;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AdvancedConfiguration;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;

/** Chooses the target groups of revisions, and sets the weights of listener rules. */
final class TrafficEdits {
    private static final int ALL = 100;

    private final Transaction edit;

    TrafficEdits(Transaction edit) {
        this.edit = edit;
    }

    /** The load balancers of a service's task, each with the target group that it registers in. */
    List<LoadBalancer> balancersOf(Task task) {
        ServiceKey key = Check.present(task.service(), task.id());
        ServiceRevision revision = revision(key, task.deployment());
        if (revision != null) {
            return revision.balancers();
        }
        Service service = edit.serviceRows().get(key);
        Deployment deployment = service == null ? null : service.deployment(task.deployment());
        TaskSet set = deployment == null ? null : deployment.set();
        return set == null ? List.of() : set.spec().loadBalancers();
    }

    /** Whether listener rules or Service Connect follow the stages of a deployment. */
    boolean shifts(ServiceDeployment row) {
        ServiceRevision revision = revision(row.key().service(), row.target());
        return revision != null && (revision.targetGroups() != null || ServiceConnectSpec.serves(revision.spec()));
    }

    private @Nullable ServiceRevision revision(ServiceKey service, long number) {
        return edit.revisionRows().get(new ServiceRevision.Key(service, number));
    }

    /**
     * The target groups of a new revision; null if no load balancer has an alternate one. A revision that runs beside
     * another takes the group that the other does not use.
     */
    @Nullable List<String> chooseGroups(Service service, @Nullable Staging staging) {
        List<LoadBalancer> balancers = service.spec().loadBalancers();
        if (balancers.stream().allMatch(each -> each.advancedConfiguration() == null)) {
            return null;
        }
        ServiceRevision blue = staging == null ? null : revision(service.key(), staging.blue());
        return balancers.stream().map(each -> chooseGroup(each, blue)).toList();
    }

    private String chooseGroup(LoadBalancer balancer, @Nullable ServiceRevision blue) {
        AdvancedConfiguration advanced = balancer.advancedConfiguration();
        if (advanced == null) {
            return balancer.targetGroupArn();
        }
        String primary = balancer.targetGroupArn();
        String alternate = advanced.alternateTargetGroupArn();
        Map<String, Integer> weights = Objects.requireNonNullElse(
                ForwardActions.weights(edit.tx, advanced.productionListenerRule()), Map.of());
        String serving = weights.getOrDefault(alternate, 0) > weights.getOrDefault(primary, 0) ? alternate : primary;
        if (blue == null) {
            return serving;
        }
        return other(
                balancer,
                blue.balancers().stream()
                        .map(LoadBalancer::targetGroupArn)
                        .filter(group -> group.equals(primary) || group.equals(alternate))
                        .findFirst()
                        .orElse(serving));
    }

    private static String other(LoadBalancer balancer, String group) {
        return group.equals(balancer.targetGroupArn())
                ? balancer.advancedConfiguration().alternateTargetGroupArn()
                : balancer.targetGroupArn();
    }

    /**
     * Sets the weights that a deployment's stage asks for. A revision that is not deployed beside another gets all
     * traffic.
     *
     * @return why a rule could not be changed; null if all are as they should be
     */
    @Nullable String shift(ServiceDeployment row) {
        return shift(row.key().service(), row.target(), row.staging());
    }

    /** Sends all traffic to the revision that a rolling deployment has gone back to. */
    void restore(Service service) {
        var _ = shift(service.key(), service.primary().number(), null);
    }

    /**
     * Keeps the traffic of a rolling deployment on the target groups with the most healthy targets, the newest
     * revision's in a tie. Revisions use different groups after a stopped deployment by stages, and the scheduler stops
     * tasks without regard to their group.
     */
    void followTasks(Service service) {
        if (service.deployments().size() < 2) {
            return;
        }
        var revisions = new LinkedHashMap<List<String>, Long>();
        for (Deployment each : service.deployments()) {
            ServiceRevision revision = revision(service.key(), each.number());
            if (revision != null && revision.targetGroups() != null) {
                revisions.putIfAbsent(revision.targetGroups(), each.number());
            }
        }
        if (revisions.size() > 1) {
            var serving = Collections.max(
                    revisions.entrySet(), Comparator.comparingLong(entry -> healthyTargets(entry.getKey())));
            var _ = shift(service.key(), serving.getValue(), null);
        }
    }

    private long healthyTargets(List<String> groups) {
        return groups.stream()
                .mapToLong(group -> Targets.ofGroup(edit.tx, group)
                        .filter(target -> target.health() == TargetRow.Health.HEALTHY)
                        .count())
                .min()
                .orElse(0);
    }

    private @Nullable String shift(ServiceKey service, long number, @Nullable Staging staging) {
        ServiceRevision revision = revision(service, number);
        List<String> groups = revision == null ? null : revision.targetGroups();
        if (revision == null || groups == null) {
            return null;
        }
        double production = staging == null || staging.blue() == 0 ? ALL : staging.production();
        double test = staging == null || staging.blue() == 0 ? ALL : staging.test();
        var errors = new ArrayList<String>();
        for (int i = 0; i < groups.size(); i++) {
            LoadBalancer balancer = revision.spec().loadBalancers().get(i);
            AdvancedConfiguration advanced = balancer.advancedConfiguration();
            if (advanced != null) {
                String green = groups.get(i);
                String blue = other(balancer, green);
                // A first revision leaves the rules as their stack wrote them, where they serve it.
                boolean first =
                        edit.tx.has(Feature.FIRST_REVISION_KEEPS_RULES) && (staging == null || staging.blue() == 0);
                if (!first || !forwardsOnlyTo(advanced.productionListenerRule(), green)) {
                    weigh(advanced.productionListenerRule(), green, blue, production, errors);
                }
                String testRule = advanced.testListenerRule();
                if (!first || !keepsTestRule(testRule, green, blue, revision, staging)) {
                    weigh(testRule, green, blue, test, errors);
                }
            }
        }
        return errors.isEmpty() ? null : errors.getFirst();
    }

    private boolean keepsTestRule(
            @Nullable String rule, String green, String blue, ServiceRevision revision, @Nullable Staging staging) {
        return forwardsOnlyTo(rule, green) || (staging != null && !hasHooks(revision) && forwardsOnlyTo(rule, blue));
    }

    private boolean forwardsOnlyTo(@Nullable String rule, String group) {
        Map<String, Integer> weights = rule == null || rule.isEmpty() ? null : ForwardActions.weights(edit.tx, rule);
        return weights != null && weights.size() == 1 && weights.getOrDefault(group, 0) > 0;
    }

    /** A hook may call the test rule. */
    private static boolean hasHooks(ServiceRevision revision) {
        var configuration = revision.spec().deploymentConfiguration();
        return configuration != null && !configuration.lifecycleHooks().isEmpty();
    }

    /** Weights are percents, or tenths of a percent where the share has a fraction. */
    private void weigh(@Nullable String rule, String green, String blue, double percent, List<String> errors) {
        if (rule == null || rule.isEmpty()) {
            return;
        }
        int tenths = (int) Math.round(percent * 10);
        int unit = tenths % 10 == 0 ? 10 : 1;
        var weights = new TreeMap<String, Integer>();
        weights.put(green, tenths / unit);
        weights.put(blue, (ALL * 10 - tenths) / unit);
        if (ForwardActions.setWeights(edit.tx, rule, weights) instanceof Reply.Rejected rejected) {
            errors.add("Unable to shift traffic in listener rule " + rule + ": " + rejected.message());
        }
    }
}
