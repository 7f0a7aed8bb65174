package io.gantry.control.services.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Statistic;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricTransformation;

class MetricFiltersTest {
    private final TestNode node = new TestNode();
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());
    private final CloudWatchClient metrics = node.client(CloudWatchClient.builder());

    MetricFiltersTest() {
        logs.createLogGroup(r -> r.logGroupName("g"));
        logs.createLogStream(r -> r.logGroupName("g").logStreamName("s"));
    }

    private void filter(String pattern, Consumer<MetricTransformation.Builder> change) {
        var metric = MetricTransformation.builder()
                .metricNamespace("App")
                .metricName("M")
                .applyMutation(change)
                .build();
        logs.putMetricFilter(
                r -> r.logGroupName("g").filterName("f").filterPattern(pattern).metricTransformations(metric));
    }

    /** The dimension values, sum and count of each metric after the messages were logged. */
    private List<String> log(String... messages) {
        Instant now = node.time.now();
        logs.putLogEvents(r -> r.logGroupName("g")
                .logStreamName("s")
                .logEvents(Stream.of(messages)
                        .map(text -> InputLogEvent.builder()
                                .message(text)
                                .timestamp(now.toEpochMilli())
                                .build())
                        .toList()));
        var found = new ArrayList<String>();
        for (var metric : metrics.listMetrics().metrics()) {
            var point = metrics.getMetricStatistics(r -> r.namespace("App")
                            .metricName("M")
                            .dimensions(metric.dimensions())
                            .period(60)
                            .startTime(now)
                            .endTime(now.plusSeconds(60))
                            .statistics(Statistic.SUM, Statistic.SAMPLE_COUNT))
                    .datapoints()
                    .getFirst();
            found.add(metric.dimensions().stream().map(d -> d.value()).toList()
                    + " "
                    + point.sum()
                    + " "
                    + point.sampleCount());
        }
        return found;
    }

    @Test
    void otherEventsGiveTheDefaultValue() {
        filter("ERROR", m -> m.metricValue("2").defaultValue(0.0));
        assertThat(log("ERROR a", "fine", "ERROR b")).containsExactly("[] 4.0 3.0");
    }

    @Test
    void jsonFieldsGiveValuesAndDimensions() {
        filter("{ $.path = * }", m -> m.metricValue("$.took.ms").dimensions(Map.of("Path", "$.path")));
        assertThat(log(
                        "{\"path\":\"/a\",\"took\":{\"ms\":3}}",
                        "{\"path\":\"/a\",\"took\":{\"ms\":4.5}}",
                        "{\"path\":\"/b\",\"took\":{\"ms\":1}}",
                        "{\"path\":\"/c\",\"took\":{\"ms\":\"slow\"}}",
                        "text"))
                .containsExactly("[/a] 7.5 2.0", "[/b] 1.0 1.0");
    }

    @Test
    void delimitedFieldsGiveValuesAndDimensions() {
        filter("[ip, ..., status = 5*, bytes]", m -> m.metricValue("$bytes").dimensions(Map.of("Status", "$status")));
        assertThat(log("10.0.0.1 GET /a 500 10", "10.0.0.1 502 GET /b 503 7", "10.0.0.1 GET /a 200 99"))
                .containsExactly("[500] 10.0 1.0", "[503] 7.0 1.0");
    }

    @Test
    void invalidTransformationsAreRejected() {
        assertThatThrownBy(() -> filter("ERROR", m -> m.metricValue("one"))).hasMessageContaining("must be a number");
        assertThatThrownBy(() -> filter("ERROR", m -> m.metricValue("$.a"))).hasMessageContaining("needs a JSON");
        assertThatThrownBy(() -> filter("[a, b]", m -> m.metricValue("$c"))).hasMessageContaining("no field $c");
        assertThatThrownBy(() ->
                        filter("[a]", m -> m.metricValue("1").defaultValue(0.0).dimensions(Map.of("A", "$a"))))
                .hasMessageContaining("mutually exclusive");
    }
}
