package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.MetricStat;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricDataRequest;
import software.amazon.awssdk.services.cloudwatch.model.Tag;

final class CloudWatchContract extends ServiceContract<CloudWatchClient> {
    private static final String DASHBOARDS = "arn:aws:cloudwatch::123456789012:dashboard/";
    private static final String BODY = "{\"widgets\":[]}";

    private final ResourceContract<CloudWatchClient> alarm = resource("cloudwatch:alarm", this::createAlarm)
            .notFound("ResourceNotFound")
            .quota("cloudwatch.alarms", "LimitExceeded")
            .delete((c, it) -> c.deleteAlarms(r -> r.alarmNames(it.name())))
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceARN(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceARN(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsForResource(r -> r.resourceARN(it.arn())).tags());
    private final ResourceContract<CloudWatchClient> dashboard = resource("cloudwatch:dashboard", this::createDashboard)
            .notFound("ResourceNotFound")
            .quota("cloudwatch.dashboards", "LimitExceeded")
            .delete((c, it) -> c.deleteDashboards(r -> r.dashboardNames(it.name())));

    CloudWatchContract() {
        super("monitoring", CloudWatchClient.class);
        prefix("cloudwatch");
        write(c -> c.putDashboard(r -> r.dashboardName("new").dashboardBody(BODY)))
                .creates(dashboard, DASHBOARDS + "new");
        read(c -> c.getDashboard(r -> r.dashboardName(dashboard.name())));
        read(c -> c.listDashboards(_ -> {})).lists(dashboard);
        exempt("isolation.region", ".*Dashboards?", "Dashboards are global.");
        alarms();
        metrics();
    }

    private void alarms() {
        configure(".*Resource", each -> each.notFound("ResourceNotFoundException"));
        configure("DeleteAlarms|.*AlarmActions", Example::succeedsIfMissing);
        write(c -> c.putMetricAlarm(threshold("new").tags(tags(Tag::builder)).build()))
                .creates(alarm, arn("alarm:new"));
        // A name is taken literally, even if it looks like an ARN or ends in a space.
        for (String name : List.of(arn("alarm:other"), "spaced ")) {
            write(c -> c.putMetricAlarm(threshold(name).build())).on(arn("alarm:" + name));
        }
        write(c -> c.putCompositeAlarm(r -> r.alarmName("new")
                        .alarmRule("ALARM(" + alarm.name() + ")")
                        .tags(tags(Tag::builder))))
                .creates(alarm, arn("alarm:new"));
        write(c -> c.setAlarmState(
                r -> r.alarmName(alarm.name()).stateValue("ALARM").stateReason("test")));
        write(c -> c.enableAlarmActions(r -> r.alarmNames(alarm.name())));
        write(c -> c.disableAlarmActions(r -> r.alarmNames(alarm.name())));
        read(c -> c.describeAlarms(_ -> {})).lists(alarm).on(arn("alarm:*"));
        read(c -> c.describeAlarms(r -> r.alarmNames(alarm.name()))).succeedsIfMissing();
        read(c -> c.describeAlarmsForMetric(r -> r.namespace("shop").metricName("orders")))
                .lists(alarm);
        read(c -> {
                    client().disableAlarmActions(r -> r.alarmNames(alarm.name()));
                    c.describeAlarmHistory(r -> r.alarmName(alarm.name()));
                })
                .succeedsIfMissing();
    }

    private void metrics() {
        write(c -> c.putMetricData(sample()));
        exempt("audit.record", "PutMetricData", "CloudTrail omits data events by default.");
        read(c -> {
            storeSample();
            c.listMetrics(r -> r.namespace("shop"));
        });
        read(c -> {
            Instant time = storeSample();
            c.getMetricStatistics(r -> r.namespace("shop")
                    .metricName("orders")
                    .period(60)
                    .statisticsWithStrings("Sum")
                    .startTime(time)
                    .endTime(time.plusSeconds(60)));
        });
        MetricStat sum = MetricStat.builder()
                .metric(m -> m.namespace("shop").metricName("orders"))
                .period(60)
                .stat("Sum")
                .build();
        var query = MetricDataQuery.builder().id("sum").metricStat(sum).build();
        read(c -> {
            Instant time = storeSample();
            c.getMetricData(r -> r.metricDataQueries(query).startTime(time).endTime(time.plusSeconds(60)));
        });
    }

    private static PutMetricDataRequest sample() {
        return PutMetricDataRequest.builder()
                .namespace("shop")
                .metricData(
                        MetricDatum.builder().metricName("orders").value(3.0).build())
                .build();
    }

    /** Waits until the sample is in the object store, and returns its time. */
    private Instant storeSample() {
        Instant time = node().time.now();
        client().putMetricData(sample());
        advance(Duration.ofMinutes(10));
        return time;
    }

    private static PutMetricAlarmRequest.Builder threshold(String name) {
        return PutMetricAlarmRequest.builder()
                .alarmName(name)
                .namespace("shop")
                .metricName("orders")
                .statistic("Sum")
                .period(60)
                .evaluationPeriods(1)
                .threshold(1.0)
                .comparisonOperator("GreaterThanThreshold");
    }

    private Instance createAlarm(int n) {
        String name = "alarm" + n;
        client().putMetricAlarm(threshold(name).build());
        return new Instance(name, arn("alarm:" + name));
    }

    private Instance createDashboard(int n) {
        String name = "dashboard" + n;
        client().putDashboard(r -> r.dashboardName(name).dashboardBody(BODY));
        return new Instance(name, DASHBOARDS + name);
    }
}
