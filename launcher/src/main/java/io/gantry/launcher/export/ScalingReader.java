package io.gantry.launcher.export;

import io.gantry.launcher.export.Expression.Attribute;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.applicationautoscaling.model.PolicyType;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;
import software.amazon.awssdk.services.applicationautoscaling.model.ScheduledAction;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;

/** Reads a service's scalable target, policies and scheduled actions, and alarms. */
final class ScalingReader {
    private static final String DIMENSION = "ecs:service:DesiredCount";
    private static final String TRACKING = "TargetTrackingScalingPolicyConfiguration.";

    private final ApplicationAutoScalingClient scaling;
    private final CloudWatchClient cloudWatch;
    private final Graph graph;
    private final BalancerReader balancers;
    private final Map<String, Expression> policies = new HashMap<>();
    private final Set<String> alarms = new TreeSet<>();

    ScalingReader(Clients clients, Graph graph, BalancerReader balancers) {
        this.scaling = clients.of(ApplicationAutoScalingClient.builder());
        this.cloudWatch = clients.of(CloudWatchClient.builder());
        this.graph = graph;
        this.balancers = balancers;
    }

    void read(Resource cluster, Resource service) {
        String id = "service/" + service.id();
        var reference = new Expression.Join(
                List.of("service/", cluster.reference(Attribute.NAME), "/", service.reference(Attribute.SERVICE_NAME)));
        String prefix = "ecs/" + id + '/' + DIMENSION;
        for (ScalableTarget target : scaling.describeScalableTargets(
                        r -> r.serviceNamespace("ecs").resourceIds(id))
                .scalableTargets()) {
            List<Resource> owner = List.of(graph.add(
                    Kind.SCALABLE_TARGET,
                    service.name(),
                    prefix,
                    Struct.of(target, RegisterScalableTargetRequest.builder())
                            .without("RoleARN")
                            .with("ResourceId", reference)
                            .with("Tags", tags(target))));
            for (ScalingPolicy policy : scaling.describeScalingPoliciesPaginator(
                            r -> r.serviceNamespace("ecs").resourceId(id))
                    .scalingPolicies()) {
                Struct properties = Struct.of(policy, PutScalingPolicyRequest.builder())
                        .with("ResourceId", reference)
                        .link(TRACKING + "PredefinedMetricSpecification.ResourceLabel", this::label)
                        .link(TRACKING + "CustomizedMetricSpecification.Dimensions.Value", balancers::suffix)
                        .link(
                                TRACKING + "CustomizedMetricSpecification.Metrics.MetricStat.Metric.Dimensions.Value",
                                balancers::suffix);
                Resource added = graph.add(
                        Kind.SCALING_POLICY,
                        policy.policyName(),
                        prefix + '/' + policy.policyName(),
                        properties,
                        owner);
                policies.put(policy.policyARN(), added.reference(Attribute.PRIMARY_ARN));
                // A target tracking policy creates its own alarms.
                if (policy.policyType() == PolicyType.STEP_SCALING) {
                    policy.alarms().forEach(alarm -> alarms.add(alarm.alarmName()));
                }
            }
            for (ScheduledAction action : scaling.describeScheduledActionsPaginator(
                            r -> r.serviceNamespace("ecs").resourceId(id))
                    .scheduledActions()) {
                graph.add(
                        Kind.SCHEDULED_ACTION,
                        action.scheduledActionName(),
                        prefix + '/' + action.scheduledActionName(),
                        Struct.of(action, PutScheduledActionRequest.builder()).with("ResourceId", reference),
                        owner);
            }
        }
    }

    private Map<String, String> tags(ScalableTarget target) {
        return graph.tags(scaling.listTagsForResource(r -> r.resourceARN(target.scalableTargetARN()))
                .tags());
    }

    private Object label(String label) {
        int split = label.indexOf("/targetgroup/");
        return split < 0
                ? label
                : new Expression.Join(List.of(
                        balancers.suffix(label.substring(0, split)),
                        "/",
                        balancers.suffix(label.substring(split + 1))));
    }

    /** Reads these alarms and those of the step policies that were read. */
    void readAlarms(Collection<String> names) {
        alarms.addAll(names);
        for (String name : alarms) {
            List<MetricAlarm> found =
                    cloudWatch.describeAlarms(r -> r.alarmNames(name)).metricAlarms();
            found.forEach(this::read);
            if (found.isEmpty()) {
                graph.omit("alarm %s, which is not a metric alarm or does not exist".formatted(name));
            }
        }
    }

    /** Names the remaining alarms on the metrics of a cluster and its balancers. */
    void omitOtherAlarms(String cluster) {
        cloudWatch.describeAlarmsPaginator().metricAlarms().stream()
                .filter(alarm -> !alarms.contains(alarm.alarmName())
                        && !alarm.alarmName().startsWith("TargetTracking-"))
                .filter(alarm -> alarm.dimensions().stream()
                        .anyMatch(each ->
                                each.value().equals(cluster) || balancers.suffix(each.value()) instanceof Expression))
                .forEach(alarm -> graph.omit(
                        "alarm %s, which neither scales nor rolls back a service".formatted(alarm.alarmName())));
    }

    private void read(MetricAlarm alarm) {
        Struct properties = Struct.of(alarm, PutMetricAlarmRequest.builder())
                .link("Dimensions.Value", balancers::suffix)
                .link("Metrics.MetricStat.Metric.Dimensions.Value", balancers::suffix)
                .with(
                        "Tags",
                        graph.tags(cloudWatch
                                .listTagsForResource(r -> r.resourceARN(alarm.alarmArn()))
                                .tags()));
        for (String actions : List.of("AlarmActions", "OKActions", "InsufficientDataActions")) {
            properties = properties.link(
                    actions, arn -> policies.containsKey(arn) ? policies.get(arn) : graph.input("alarm action", arn));
        }
        graph.add(Kind.ALARM, alarm.alarmName(), alarm.alarmName(), properties);
    }
}
