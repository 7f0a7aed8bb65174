package io.gantry.control.services.cloudwatch.metric;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.metric.MetricLimits;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.services.cloudwatch.math.SampleSource;
import io.gantry.control.services.cloudwatch.store.MetricStore;
import io.gantry.control.services.cloudwatch.store.Sample;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricDataRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricDataResponse;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.cloudwatch.model.StatisticSet;

/** Serves PutMetricData. A request is stored as a whole or not at all. */
public record MetricWrites(MetricStore store) {
    private static final int MAX_DATA = 1000;
    private static final int MAX_VALUES = 150;
    static final ErrorType INVALID = new ErrorType("InvalidParameterValue");

    public void declare(ServiceApi service) {
        // It proposes no command, so it needs no call token.
        service.read(PutMetricDataRequest.class, this::put)
                .level(Operation.Level.DATA_WRITE)
                .condition("cloudwatch:namespace", PutMetricDataRequest::namespace)
                .withoutEffect("StrictEntityValidation", "EntityMetricData.Entity");
    }

    private PutMetricDataResponse put(RequestContext context, PutMetricDataRequest request) {
        String namespace = text(request.namespace(), "Namespace");
        INVALID.unless(!namespace.startsWith("AWS/"), "The value AWS/ for parameter Namespace is invalid.");
        var data = new ArrayList<>(request.metricData());
        request.entityMetricData().forEach(entity -> data.addAll(entity.metricData()));
        if (data.isEmpty()) {
            throw AwsErrors.of("MissingParameter", "The parameter MetricData is required.");
        }
        INVALID.unless(
                data.size() <= MAX_DATA,
                "The collection MetricData must not have a size greater than " + MAX_DATA + ".");
        Instant now = context.node().clock().now();
        var samples = new ArrayList<Sample>();
        for (int i = 0; i < data.size(); i++) {
            samples.add(sample(namespace, data.get(i), "MetricData.member." + (i + 1), now));
        }
        samples.removeIf(sample -> sample.statistics().count() == 0);
        String rejection = store.add(context.region(), samples);
        if (rejection != null) {
            throw AwsErrors.of("LimitExceeded", rejection);
        }
        return PutMetricDataResponse.builder().build();
    }

    private static Sample sample(String namespace, MetricDatum datum, String path, Instant now) {
        Instant time = Objects.requireNonNullElse(datum.timestamp(), now);
        INVALID.unless(
                !time.isBefore(now.minus(MetricLimits.MAX_AGE)),
                "The parameter " + path + ".Timestamp must specify a time within the past two weeks.");
        INVALID.unless(
                !time.isAfter(now.plus(MetricLimits.MAX_ADVANCE)),
                "The parameter " + path + ".Timestamp must specify a time no more than two hours in the future.");
        int resolution = Objects.requireNonNullElse(datum.storageResolution(), 60);
        INVALID.unless(
                resolution == 1 || resolution == 60, "The parameter " + path + ".StorageResolution must be 1 or 60.");
        var names = new HashSet<String>();
        for (Dimension dimension : datum.dimensions()) {
            text(dimension.value(), path + ".Dimensions.Value");
            INVALID.unless(
                    names.add(text(dimension.name(), path + ".Dimensions.Name")),
                    "The parameter " + path + ".Dimensions must not have two dimensions of one name.");
        }
        return new Sample(
                        SampleSource.idOf(
                                namespace, text(datum.metricName(), path + ".MetricName"), datum.dimensions()),
                        Objects.requireNonNullElse(datum.unit(), StandardUnit.NONE),
                        time.toEpochMilli(),
                        statistics(datum, path))
                .roundedDown(resolution == 1 ? 1000 : Sample.RESOLUTION_MILLIS);
    }

    private static Statistics statistics(MetricDatum datum, String path) {
        StatisticSet set = datum.statisticValues();
        List<Double> values = datum.values();
        List<Double> counts = datum.counts();
        if (Stream.of(datum.value() != null, set != null, !values.isEmpty())
                        .filter(given -> given)
                        .count()
                != 1) {
            throw AwsErrors.of(
                    "InvalidParameterCombination",
                    "The parameter " + path + " must have exactly one of Value, Values and StatisticValues.");
        }
        INVALID.unless(
                counts.isEmpty() || counts.size() == values.size(),
                "The parameters " + path + ".Values and " + path + ".Counts must be of the same size.");
        if (datum.value() != null) {
            return Statistics.of(number(datum.value(), path + ".Value"));
        }
        if (set != null) {
            String member = path + ".StatisticValues";
            var summary = Statistics.summary(
                    number(set.sampleCount(), member),
                    number(set.sum(), member),
                    number(set.minimum(), member),
                    number(set.maximum(), member));
            INVALID.unless(summary.count() > 0, "The parameter " + member + ".SampleCount must be greater than 0.");
            INVALID.unless(
                    summary.min() <= summary.max(),
                    "The parameter " + member + ".Maximum must not be less than Minimum.");
            return summary;
        }
        INVALID.unless(
                values.size() <= MAX_VALUES,
                "The collection " + path + ".Values must not have a size greater than " + MAX_VALUES + ".");
        var each = new ArrayList<Statistics>();
        for (int i = 0; i < values.size(); i++) {
            double count = counts.isEmpty() ? 1 : number(counts.get(i), path + ".Counts");
            INVALID.unless(count >= 0, "The parameter " + path + ".Counts must not be negative.");
            each.add(Statistics.of(number(values.get(i), path + ".Values"), count));
        }
        return each.stream()
                .filter(one -> one.count() > 0)
                .reduce(Statistics::plus)
                .orElse(each.getFirst());
    }

    private static double number(@Nullable Double value, String path) {
        if (value == null || !MetricLimits.acceptsValue(value)) {
            throw INVALID.apply("The value " + value + " for parameter " + path + " is invalid.");
        }
        return value;
    }

    private static String text(String value, String path) {
        INVALID.unless(
                MetricLimits.acceptsText(value),
                "The parameter " + path + " must not be blank or contain control characters.");
        return value;
    }
}
