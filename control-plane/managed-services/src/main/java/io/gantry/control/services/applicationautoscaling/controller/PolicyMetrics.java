package io.gantry.control.services.applicationautoscaling.controller;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.applicationautoscaling.model.CustomizedMetricSpecification;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingScalingPolicyConfiguration;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;

/** Translates the metric specifications of policies into CloudWatch queries. */
public final class PolicyMetrics {
    public static final String REQUESTS_PER_TARGET = "ALBRequestCountPerTarget";
    private static final Pattern LABEL = Pattern.compile("(app/[^/]+/[^/]+)/(targetgroup/[^/]+/[^/]+)");

    private PolicyMetrics() {}

    /**
     * The queries of a target tracking policy, without periods.
     *
     * @throws IllegalArgumentException if the specification is invalid, as do the other methods
     */
    public static List<MetricDataQuery> of(TargetTrackingScalingPolicyConfiguration policy, ServiceKey service) {
        CustomizedMetricSpecification custom = policy.customizedMetricSpecification();
        require(
                (custom == null) != (policy.predefinedMetricSpecification() == null),
                "Specify either a predefined or a customized metric.");
        if (custom == null) {
            var predefined = policy.predefinedMetricSpecification();
            return predefined(predefined.predefinedMetricTypeAsString(), predefined.resourceLabel(), service);
        }
        if (!custom.metrics().isEmpty()) {
            require(custom.metricName() == null, "Specify either Metrics or a MetricName.");
            return custom(custom.metrics());
        }
        return List.of(metric(custom, custom.statisticAsString()).build());
    }

    /** The query of a predefined metric for each task. */
    public static List<MetricDataQuery> predefined(String type, @Nullable String label, ServiceKey service) {
        return switch (type) {
            case "ECSServiceAverageCPUUtilization",
                    "ECSServiceAverageCPUUtilizationHighResolution",
                    "ECSServiceCPUUtilization" -> ecs("CPUUtilization", "Average", service);
            case "ECSServiceAverageMemoryUtilization",
                    "ECSServiceAverageMemoryUtilizationHighResolution",
                    "ECSServiceMemoryUtilization" -> ecs("MemoryUtilization", "Average", service);
            case REQUESTS_PER_TARGET, "ALBRequestCount" -> balancer("RequestCountPerTarget", label);
            default -> throw new IllegalArgumentException("Unsupported predefined metric type for ECS: " + type);
        };
    }

    /** The query of a predefined metric of the whole service. */
    public static List<MetricDataQuery> predefinedLoad(String type, @Nullable String label, ServiceKey service) {
        return switch (type) {
            case "ECSServiceTotalCPUUtilization", "ECSServiceCPUUtilization" -> ecs("CPUUtilization", "Sum", service);
            case "ECSServiceTotalMemoryUtilization", "ECSServiceMemoryUtilization" ->
                ecs("MemoryUtilization", "Sum", service);
            case "TotalALBRequestCount", "ALBRequestCount" -> balancer("RequestCount", label);
            default -> throw new IllegalArgumentException("Unsupported predefined load metric type for ECS: " + type);
        };
    }

    public static List<MetricDataQuery> ecs(String name, String stat, ServiceKey service) {
        return List.of(metric(
                        "AWS/ECS",
                        name,
                        stat,
                        List.of(dimension("ClusterName", service.cluster()), dimension("ServiceName", service.name())))
                .build());
    }

    /** The requests for each target of a group, through any balancer. */
    public static List<MetricDataQuery> requests(String groupArn) {
        String group = groupArn.substring(groupArn.lastIndexOf(':') + 1);
        return List.of(
                metric("AWS/ApplicationELB", "RequestCountPerTarget", "Sum", List.of(dimension("TargetGroup", group)))
                        .build());
    }

    private static List<MetricDataQuery> balancer(String name, @Nullable String label) {
        Matcher parts = LABEL.matcher(label == null ? "" : label);
        require(parts.matches(), "ResourceLabel must have the form app/NAME/ID/targetgroup/NAME/ID.");
        return List.of(metric(
                        "AWS/ApplicationELB",
                        name,
                        "Sum",
                        List.of(dimension("LoadBalancer", parts.group(1)), dimension("TargetGroup", parts.group(2))))
                .build());
    }

    /** Converts the queries of target tracking or predictive scaling, which have the same members. */
    public static List<MetricDataQuery> custom(List<? extends SdkPojo> given) {
        var queries = new ArrayList<MetricDataQuery>();
        for (SdkPojo each : given) {
            require(each != null, "A metric data query is null.");
            String expression = (String) RequestMembers.valueOf(each, "Expression");
            SdkPojo stat = (SdkPojo) RequestMembers.valueOf(each, "MetricStat");
            require(
                    (expression == null) != (stat == null),
                    "A metric data query needs either an Expression or a MetricStat.");
            MetricDataQuery.Builder query =
                    stat != null && RequestMembers.valueOf(stat, "Metric") instanceof SdkPojo metric
                            ? metric(metric, RequestMembers.text(stat, "Stat"))
                            : MetricDataQuery.builder().expression(expression);
            queries.add(query.id(RequestMembers.text(each, "Id"))
                    .returnData(!Boolean.FALSE.equals(RequestMembers.valueOf(each, "ReturnData")))
                    .build());
        }
        require(
                queries.stream().filter(MetricDataQuery::returnData).count() == 1,
                "Exactly one metric data query must return data.");
        return queries;
    }

    public static List<MetricDataQuery> withPeriod(List<MetricDataQuery> queries, int seconds) {
        return queries.stream()
                .map(query -> query.metricStat() == null
                        ? query.toBuilder().period(seconds).build()
                        : query.toBuilder()
                                .metricStat(query.metricStat().toBuilder()
                                        .period(seconds)
                                        .build())
                                .build())
                .toList();
    }

    /** Whether a value depends on the length of its period. */
    public static boolean isAdditive(List<MetricDataQuery> queries) {
        return queries.stream()
                .anyMatch(query -> query.metricStat() != null
                        && Set.of("Sum", "SampleCount")
                                .contains(query.metricStat().stat()));
    }

    private static MetricDataQuery.Builder metric(SdkPojo metric, @Nullable String stat) {
        String namespace = RequestMembers.text(metric, "Namespace");
        String name = RequestMembers.text(metric, "MetricName");
        require(
                !namespace.isEmpty() && !name.isEmpty() && stat != null,
                "A metric needs a Namespace, a MetricName and a statistic.");
        return metric(
                namespace,
                name,
                String.valueOf(stat),
                RequestMembers.structures(metric, "Dimensions").stream()
                        .map(each -> dimension(RequestMembers.text(each, "Name"), RequestMembers.text(each, "Value")))
                        .toList());
    }

    private static MetricDataQuery.Builder metric(
            String namespace, String name, String stat, List<Dimension> dimensions) {
        return MetricDataQuery.builder()
                .id("metric")
                .metricStat(s -> s.stat(stat)
                        .metric(m -> m.namespace(namespace).metricName(name).dimensions(dimensions)));
    }

    private static Dimension dimension(String name, String value) {
        return Dimension.builder().name(name).value(value).build();
    }

    static void require(boolean valid, String message) {
        if (!valid) {
            throw new IllegalArgumentException(message);
        }
    }
}
