package io.gantry.control.services.applicationautoscaling.controller;

import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.applicationautoscaling.model.PredictiveScalingMetricSpecification;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;

/**
 * The queries of a predictive policy, without periods.
 *
 * @param load of the whole service
 * @param scaling for each task; it is compared with the target value
 * @param capacity the number of tasks; null to take it from the service's own metrics
 */
public record ForecastMetrics(
        List<MetricDataQuery> load,
        List<MetricDataQuery> scaling,
        @Nullable List<MetricDataQuery> capacity) {
    /**
     * Translates a specification.
     *
     * @throws IllegalArgumentException if the specification is invalid
     */
    public static ForecastMetrics of(PredictiveScalingMetricSpecification spec, ServiceKey service) {
        var loads = new ArrayList<List<MetricDataQuery>>();
        var scalings = new ArrayList<List<MetricDataQuery>>();
        var pair = spec.predefinedMetricPairSpecification();
        if (pair != null) {
            loads.add(PolicyMetrics.predefinedLoad(pair.predefinedMetricType(), pair.resourceLabel(), service));
            scalings.add(PolicyMetrics.predefined(pair.predefinedMetricType(), pair.resourceLabel(), service));
        }
        var load = spec.predefinedLoadMetricSpecification();
        if (load != null) {
            loads.add(PolicyMetrics.predefinedLoad(load.predefinedMetricType(), load.resourceLabel(), service));
        }
        var scaling = spec.predefinedScalingMetricSpecification();
        if (scaling != null) {
            scalings.add(PolicyMetrics.predefined(scaling.predefinedMetricType(), scaling.resourceLabel(), service));
        }
        if (spec.customizedLoadMetricSpecification() != null) {
            loads.add(PolicyMetrics.custom(
                    spec.customizedLoadMetricSpecification().metricDataQueries()));
        }
        if (spec.customizedScalingMetricSpecification() != null) {
            scalings.add(PolicyMetrics.custom(
                    spec.customizedScalingMetricSpecification().metricDataQueries()));
        }
        PolicyMetrics.require(
                loads.size() == 1 && scalings.size() == 1,
                "Specify a metric pair, or one load metric and one scaling metric.");
        var capacity = spec.customizedCapacityMetricSpecification();
        return new ForecastMetrics(
                loads.getFirst(),
                scalings.getFirst(),
                capacity == null ? null : PolicyMetrics.custom(capacity.metricDataQueries()));
    }

    public List<List<MetricDataQuery>> all() {
        return capacity == null ? List.of(load, scaling) : List.of(load, scaling, capacity);
    }
}
