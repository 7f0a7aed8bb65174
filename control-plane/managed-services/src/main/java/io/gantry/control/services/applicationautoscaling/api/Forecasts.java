package io.gantry.control.services.applicationautoscaling.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.applicationautoscaling.controller.MetricReader;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.decision.SeasonalForecast;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.TreeMap;
import software.amazon.awssdk.services.applicationautoscaling.model.GetPredictiveScalingForecastRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.GetPredictiveScalingForecastResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.LoadForecast;
import software.amazon.awssdk.services.applicationautoscaling.model.PolicyType;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;

/** GetPredictiveScalingForecast. */
public final class Forecasts {
    private Forecasts() {}

    public static void declare(ServiceApi service) {
        service.read(GetPredictiveScalingForecastRequest.class, Forecasts::get);
    }

    private static GetPredictiveScalingForecastResponse get(
            RequestContext context, GetPredictiveScalingForecastRequest request) {
        Resource<ScalingPolicy> policy = context.resources(ScalingState.POLICIES)
                .find(ScalingState.id(ScalingRequests.resourceId(request), request.policyName()));
        if (policy == null || policy.model().policyType() != PolicyType.PREDICTIVE_SCALING) {
            throw AwsErrors.of(
                    "ValidationException", "No predictive scaling policy found with the name " + request.policyName());
        }
        ScalingRequests.require(
                request.startTime().isBefore(request.endTime())
                        && Duration.between(request.startTime(), request.endTime())
                                        .compareTo(Duration.ofDays(30))
                                <= 0,
                "EndTime must be after StartTime, by at most 30 days.");
        var spec = policy.model()
                .predictiveScalingPolicyConfiguration()
                .metricSpecifications()
                .getFirst();
        var reader = new MetricReader(
                context.node(),
                context.region(),
                ScalingRequests.target(context, request).service());
        SeasonalForecast load = ScalingRequests.await(reader.load(spec));
        SeasonalForecast capacity = ScalingRequests.await(reader.capacity(spec));
        Instant now = ScalingRequests.now(context);
        long end = Math.min(hourFrom(request.endTime()), hourFrom(now) + SeasonalForecast.FORECAST_HOURS);
        var loads = new TreeMap<Instant, Double>();
        var counts = new TreeMap<Instant, Double>();
        for (long hour = hourFrom(request.startTime()); hour < end; hour++) {
            Instant time = Instant.ofEpochMilli(hour * MetricReader.HOUR_MILLIS);
            load.at(hour).ifPresent(value -> loads.put(time, value));
            capacity.tasksAt(hour).ifPresent(value -> counts.put(time, (double) value));
        }
        return GetPredictiveScalingForecastResponse.builder()
                .loadForecast(LoadForecast.builder()
                        .metricSpecification(spec)
                        .timestamps(loads.keySet())
                        .values(loads.values())
                        .build())
                .capacityForecast(f -> f.timestamps(counts.keySet()).values(counts.values()))
                .updateTime(now.truncatedTo(ChronoUnit.HOURS))
                .build();
    }

    /** The number of the first hour that starts at or after a time. */
    private static long hourFrom(Instant time) {
        return Math.ceilDiv(time.getEpochSecond(), 3_600);
    }
}
