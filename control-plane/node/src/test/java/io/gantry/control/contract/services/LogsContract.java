package io.gantry.control.contract.services;

import io.gantry.common.time.Await;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.lambda.TestFunctions;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.MetricTransformation;
import software.amazon.awssdk.services.cloudwatchlogs.model.QueryStatus;
import software.amazon.awssdk.services.lambda.LambdaClient;

final class LogsContract extends ServiceContract<CloudWatchLogsClient> {
    private static final Map<String, String> TAGS = Map.of("team", "blue");
    private static final String NOT_FOUND = "ResourceNotFoundException";
    private static final String QUOTA = "ServiceQuotaExceededException";

    private final ResourceContract<CloudWatchLogsClient> group = tagged(
                    "logs:log-group", n -> createGroup("/app/g" + n))
            .quota("logs.groups", "LimitExceededException")
            .delete((c, it) -> c.deleteLogGroup(r -> r.logGroupName(it.name())));
    private final ResourceContract<CloudWatchLogsClient> source = tagged(
                    "logs:delivery-source", n -> putSource(client(), "source" + n, null))
            .quota("logs.deliverySources", QUOTA)
            .delete((c, it) -> c.deleteDeliverySource(r -> r.name(it.name())));
    private final ResourceContract<CloudWatchLogsClient> destination = tagged(
                    "logs:delivery-destination", n -> putDestination(client(), "destination" + n, null))
            .quota("logs.deliveryDestinations", QUOTA)
            .delete((c, it) -> c.deleteDeliveryDestination(r -> r.name(it.name())));
    private final ResourceContract<CloudWatchLogsClient> delivery = tagged("logs:delivery", this::createDelivery)
            .quota("logs.deliveries", QUOTA)
            .delete((c, it) -> c.deleteDelivery(r -> r.id(it.name())));

    LogsContract() {
        super("logs", CloudWatchLogsClient.class);
        configure(
                "(Delete|Tag|Untag|ListTags)LogGroup|.*(RetentionPolicy|Protection|MetricFilters?|SubscriptionFilters?)|DescribeLogStreams|FilterLogEvents|Start.*|GetQueryResults|GetLogRecord|GetLogGroupFields",
                example -> example.on(() -> group.arn() + ":*"));
        configure(".*LogStream|(Put|Get)LogEvents", example -> example.on(() -> group.arn() + ":log-stream:web"));
        groups();
        events();
        filtersAndPolicies();
        deliveries();
        queries();
        savedQueries();
    }

    private ResourceContract<CloudWatchLogsClient> tagged(String type, IntFunction<Instance> create) {
        return resource(type, create)
                .notFound(NOT_FOUND)
                .tags(
                        (c, it, tags) ->
                                c.tagResource(r -> r.resourceArn(it.arn()).tags(tags)),
                        (c, it, keys) ->
                                c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                        (c, it) -> c.listTagsForResource(r -> r.resourceArn(it.arn()))
                                .tags());
    }

    /** Puts two things before the call, so that a listing has two pages. */
    private Consumer<CloudWatchLogsClient> after(
            BiConsumer<CloudWatchLogsClient, String> put, Consumer<CloudWatchLogsClient> call) {
        return c -> {
            put.accept(client(), "web");
            put.accept(client(), "worker");
            call.accept(c);
        };
    }

    @SuppressWarnings("deprecation") // Clients still call the older tag operations.
    private void groups() {
        write(c -> c.createLogGroup(r -> r.logGroupName("new").tags(TAGS))).creates(group, arn("log-group:new:*"));
        write(c -> c.putRetentionPolicy(r -> r.logGroupName(group.name()).retentionInDays(7)));
        write(c -> c.deleteRetentionPolicy(r -> r.logGroupName(group.name())));
        write(c -> c.putLogGroupDeletionProtection(
                r -> r.logGroupIdentifier(group.arn()).deletionProtectionEnabled(true)));
        read(CloudWatchLogsClient::describeLogGroups).lists(group).on(arn("log-group::log-stream:"));

        BiConsumer<CloudWatchLogsClient, String> tag =
                (c, key) -> c.tagLogGroup(r -> r.logGroupName(group.name()).tags(Map.of(key, "1")));
        write(c -> tag.accept(c, "web"));
        write(after(tag, c -> c.untagLogGroup(r -> r.logGroupName(group.name()).tags("web"))));
        read(after(tag, c -> c.listTagsLogGroup(r -> r.logGroupName(group.name()))));
    }

    private void events() {
        write(c -> createStream(c, "web"));
        write(after(
                this::createStream,
                c -> c.deleteLogStream(r -> r.logGroupName(group.name()).logStreamName("web"))));
        read(after(this::createStream, c -> c.describeLogStreams(r -> r.logGroupIdentifier(group.arn()))));
        write(c -> putEvent(c, "web"));
        exempt("audit.record", "PutLogEvents", "CloudTrail does not record it");
        exempt("retry.invocation", "PutLogEvents", "a batch that is sent twice is stored twice");
        read(after(
                this::putEvent,
                c -> c.getLogEvents(r -> r.logGroupName(group.name()).logStreamName("web"))));
        read(after(this::putEvent, c -> c.filterLogEvents(r -> r.logGroupIdentifier(group.arn()))));
    }

    private void queries() {
        exempt("coverage", "StartLiveTail", "the SDK's synchronous client lacks it; see LogStorageTest");
        exempt("coverage", "StopQuery", "it needs a query that still runs; see InsightsQueriesTest");
        exempt(
                "snapshot",
                "StartQuery|GetQueryResults|DescribeQueries",
                "a query is in the memory of one node, not in the state");
        read(this::startQuery);
        read(c -> c.getQueryResults(r -> r.queryId(finishedQuery())));
        read(after((_, _) -> finishedQuery(), CloudWatchLogsClient::describeQueries));
        read(c -> c.getLogGroupFields(r -> r.logGroupName(group.name())));
        read(c -> {
            String pointer = client().getQueryResults(r -> r.queryId(finishedQuery()))
                    .results()
                    .getFirst()
                    .getLast()
                    .value();
            c.getLogRecord(r -> r.logRecordPointer(pointer));
        });
    }

    private String startQuery(CloudWatchLogsClient c) {
        return c.startQuery(r -> r.logGroupName(group.name())
                        .startTime(0L)
                        .endTime(4_000_000_000L)
                        .queryString("fields @message"))
                .queryId();
    }

    private String finishedQuery() {
        putEvent(client(), UUID.randomUUID().toString());
        putEvent(client(), UUID.randomUUID().toString());
        String id = startQuery(client());
        Await.PROCESSES.until(
                "the result", () -> client().getQueryResults(r -> r.queryId(id)).status() == QueryStatus.COMPLETE);
        return id;
    }

    private void savedQueries() {
        write(c -> save(c, "web"));
        write(c -> c.deleteQueryDefinition(r -> r.queryDefinitionId(save(client(), "web"))));
        read(after(LogsContract::save, c -> c.describeQueryDefinitions(_ -> {})));
    }

    private static String save(CloudWatchLogsClient c, String name) {
        return c.putQueryDefinition(r -> r.name(name).queryString("limit 1")).queryDefinitionId();
    }

    private void filtersAndPolicies() {
        var metric = MetricTransformation.builder()
                .metricNamespace("App")
                .metricName("Errors")
                .metricValue("1")
                .build();
        BiConsumer<CloudWatchLogsClient, String> filter =
                (c, name) -> c.putMetricFilter(r -> r.logGroupName(group.name())
                        .filterName(name)
                        .filterPattern("ERROR")
                        .metricTransformations(metric));
        write(c -> filter.accept(c, "web"));
        write(after(
                filter,
                c -> c.deleteMetricFilter(r -> r.logGroupName(group.name()).filterName("web"))));
        read(after(filter, c -> c.describeMetricFilters(r -> r.logGroupName(group.name()))));
        subscriptions();

        BiConsumer<CloudWatchLogsClient, String> policy =
                (c, name) -> c.putResourcePolicy(r -> r.policyName(name).policyDocument("""
 {"Statement": {"Effect": "Allow", "Principal": {"Service": "events.amazonaws.com"}, "Action": "logs:PutLogEvents", "Resource": "*"}}"""));
        write(c -> policy.accept(c, "web"));
        write(after(policy, c -> c.deleteResourcePolicy(r -> r.policyName("web"))));
        read(after(policy, CloudWatchLogsClient::describeResourcePolicies));
    }

    private void deliveries() {
        write(c -> putSource(c, "new", TAGS))
                .creates(source, arn("delivery-source:new"))
                .needs("elasticloadbalancing:AllowVendedLogDeliveryForResource", () -> balancer("new"));
        write(c -> putDestination(c, "new", TAGS)).creates(destination, arn("delivery-destination:new"));
        write(c -> c.createDelivery(r -> r.deliveryDestinationArn(destination.arn())
                        .deliverySourceName(source.name())
                        .tags(TAGS)))
                .creates(delivery, arn("delivery:*"))
                .needs("logs:CreateDelivery", source::arn)
                .needs("logs:CreateDelivery", destination::arn)
                .needs("logs:PutResourcePolicy", () -> arn("log-group:" + group.name()));
        read(c -> c.getDeliverySource(r -> r.name(source.name())));
        read(c -> c.getDeliveryDestination(r -> r.name(destination.name())));
        read(c -> c.getDelivery(r -> r.id(delivery.name())));
        read(c -> c.describeDeliverySources(_ -> {})).lists(source);
        read(c -> c.describeDeliveryDestinations(_ -> {})).lists(destination);
        read(c -> c.describeDeliveries(_ -> {})).lists(delivery);
    }

    private Instance createGroup(String name) {
        client().createLogGroup(r -> r.logGroupName(name));
        return new Instance(name, arn("log-group:" + name));
    }

    private void createStream(CloudWatchLogsClient c, String name) {
        c.createLogStream(r -> r.logGroupName(group.name()).logStreamName(name));
    }

    private void putEvent(CloudWatchLogsClient c, String stream) {
        createStream(client(), stream);
        var event = InputLogEvent.builder()
                .timestamp(node().time.nowMillis())
                .message(secret("private-line"))
                .build();
        c.putLogEvents(r -> r.logGroupName(group.name()).logStreamName(stream).logEvents(event));
    }

    private String balancer(String name) {
        return arn("loadbalancer/app/" + name + "/1").replace(":logs:", ":elasticloadbalancing:");
    }

    private Instance putSource(CloudWatchLogsClient c, String name, Map<String, String> tags) {
        c.putDeliverySource(r -> r.name(name)
                .resourceArn(balancer(name))
                .logType("ALB_ACCESS_LOGS")
                .tags(tags));
        return new Instance(name, arn("delivery-source:" + name));
    }

    private Instance putDestination(CloudWatchLogsClient c, String name, Map<String, String> tags) {
        c.putDeliveryDestination(r -> r.name(name)
                .deliveryDestinationConfiguration(to -> to.destinationResourceArn(group.arn()))
                .tags(tags));
        return new Instance(name, arn("delivery-destination:" + name));
    }

    private Instance createDelivery(int n) {
        var created = client().createDelivery(
                        r -> r.deliverySourceName(source.get(n).name()).deliveryDestinationArn(destination.arn()))
                .delivery();
        return new Instance(created.id(), created.arn());
    }

    private void subscriptions() {
        Consumer<CloudWatchLogsClient> filter = c -> c.putSubscriptionFilter(r -> r.logGroupName(group.name())
                .filterName("web")
                .filterPattern("")
                .destinationArn(
                        TestFunctions.invokedBy(client(LambdaClient.class), role("lambda.amazonaws.com"), "logs")));
        write(filter);
        write(c -> {
            filter.accept(client());
            c.deleteSubscriptionFilter(r -> r.logGroupName(group.name()).filterName("web"));
        });
        read(c -> {
            filter.accept(client());
            client().putSubscriptionFilter(r -> r.logGroupName(group.name())
                    .filterName("second")
                    .filterPattern("")
                    .destinationArn("arn:aws:lambda:us-east-1:123456789012:function:logs"));
            c.describeSubscriptionFilters(r -> r.logGroupName(group.name()));
        });
    }
}
