package io.gantry.system;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;

/** Reads one statistic of the last half hour through CloudWatch. */
record MetricReader(SharedInstallation shared, String region) {
    /** NaN without data. The dimensions are alternating names and values. */
    double read(String namespace, String name, String statistic, String... dimensions) {
        List<Dimension> pairs = IntStream.range(0, dimensions.length / 2)
                .mapToObj(i -> Dimension.builder()
                        .name(dimensions[2 * i])
                        .value(dimensions[2 * i + 1])
                        .build())
                .toList();
        Instant start = Instant.now().minusSeconds(1800);
        var query = MetricDataQuery.builder()
                .id("m")
                .metricStat(s -> s.period(3600)
                        .stat(statistic)
                        .metric(m -> m.namespace(namespace).metricName(name).dimensions(pairs)))
                .build();
        try (CloudWatchClient client = shared.client(CloudWatchClient.builder(), 1, region)) {
            List<Double> values = client.getMetricData(
                            r -> r.metricDataQueries(query).startTime(start).endTime(start.plusSeconds(3600)))
                    .metricDataResults()
                    .getFirst()
                    .values();
            return values.isEmpty() ? Double.NaN : values.getLast();
        }
    }
}
