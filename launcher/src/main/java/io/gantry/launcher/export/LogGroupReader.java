package io.gantry.launcher.export;

import java.util.Map;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;

/** Reads log groups, without their events. */
final class LogGroupReader {
    private final CloudWatchLogsClient logs;
    private final Graph graph;

    LogGroupReader(Clients clients, Graph graph) {
        this.logs = clients.of(CloudWatchLogsClient.builder());
        this.graph = graph;
    }

    Expression group(String name) {
        if (graph.find(Kind.LOG_GROUP, name) == null) {
            // Groups are sorted by name, so the one of this very name is first.
            logs.describeLogGroups(r -> r.logGroupNamePrefix(name).limit(1)).logGroups().stream()
                    .filter(group -> group.logGroupName().equals(name))
                    .forEach(this::read);
        }
        return graph.reference(Kind.LOG_GROUP, name, Expression.Attribute.NAME);
    }

    private void read(LogGroup group) {
        String name = group.logGroupName();
        graph.add(
                Kind.LOG_GROUP,
                name,
                name,
                Struct.of(group)
                        .only(
                                "LogGroupName",
                                "RetentionInDays",
                                "LogGroupClass",
                                "KmsKeyId",
                                "DeletionProtectionEnabled")
                        .withoutDefault("LogGroupClass", "STANDARD")
                        .withoutDefault("DeletionProtectionEnabled", false)
                        .with("Tags", tags(group)));
        logs.describeMetricFiltersPaginator(r -> r.logGroupName(name))
                .metricFilters()
                .forEach(filter -> graph.omit("metric filter %s of log group %s".formatted(filter.filterName(), name)));
        logs.describeSubscriptionFiltersPaginator(r -> r.logGroupName(name))
                .subscriptionFilters()
                .forEach(filter ->
                        graph.omit("subscription filter %s of log group %s".formatted(filter.filterName(), name)));
    }

    private Map<String, String> tags(LogGroup group) {
        return graph.tags(logs.listTagsForResource(r -> r.resourceArn(group.logGroupArn()))
                .tags());
    }
}
