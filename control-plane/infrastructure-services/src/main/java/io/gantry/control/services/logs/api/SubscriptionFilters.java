package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;
import static io.gantry.control.services.logs.core.LogsState.SUBSCRIPTION_FILTERS;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.FunctionArns;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.auth.ServiceRoles;
import io.gantry.control.services.logs.core.LogStream;
import io.gantry.control.services.logs.core.LogsState;
import io.gantry.control.services.logs.pattern.FilterPattern;
import io.gantry.control.services.logs.store.LogEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.GZIPOutputStream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.DeleteSubscriptionFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeSubscriptionFiltersRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.DescribeSubscriptionFiltersResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutSubscriptionFilterRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.SubscriptionFilter;
import software.amazon.awssdk.services.lambda.model.GetFunctionConfigurationRequest;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves subscription filters, and passes the new events that they match to their functions. */
public final class SubscriptionFilters {
    private static final int MAX_ATTEMPTS = 4;
    private static final int MAX_FILTERS_PER_GROUP = 2;

    /** Fits an asynchronous invocation even if it does not compress. */
    private static final int MAX_PART_BYTES = 512 << 10;

    private SubscriptionFilters() {}

    public static void declare(ServiceApi service) {
        service.writeVoid(PutSubscriptionFilterRequest.class, SubscriptionFilters::put)
                .permissions(LogRequests::onContents)
                .restricts("destinationArn", "a Lambda function")
                .rejects("roleArn", "fieldSelectionCriteria", "emitSystemFields")
                .withoutEffect("distribution", "applyOnTransformedLogs");
        service.writeVoid(DeleteSubscriptionFilterRequest.class, SubscriptionFilters::delete)
                .permissions(LogRequests::onContents);
        service.read(DescribeSubscriptionFiltersRequest.class, SubscriptionFilters::describe)
                .permissions(LogRequests::onContents);
    }

    private static void delete(RequestContext context, DeleteSubscriptionFilterRequest request) {
        context.resources(SUBSCRIPTION_FILTERS).delete(request.logGroupName() + ':' + request.filterName());
    }

    private static DescribeSubscriptionFiltersResponse describe(
            RequestContext context, DescribeSubscriptionFiltersRequest request) {
        String prefix = LogRequests.group(context, request) + ':' + LogRequests.orEmpty(request.filterNamePrefix());
        var page = LogRequests.PAGING.page(request, SUBSCRIPTION_FILTERS.list(context.state(), prefix));
        return DescribeSubscriptionFiltersResponse.builder()
                .subscriptionFilters(page.map(row -> row.model().copy(it -> it.creationTime(row.createdAtMillis()))))
                .nextToken(page.nextToken())
                .build();
    }

    private static void put(RequestContext context, PutSubscriptionFilterRequest request) {
        String group = LogRequests.group(context, request);
        var _ = LogRequests.pattern(request.filterPattern());
        String function = FunctionArns.name(request.destinationArn());
        INVALID.unless(function != null, "Gantry does not support streams: the destination must be a Lambda function.");

        // Terraform retries on this wording.
        INVALID.unless(
                invoke(context, group, Destinations.dryRun(request.destinationArn())),
                "Could not execute the lambda function. Make sure you have given CloudWatch Logs permission to execute your function.");
        var destination = context.node()
                .calls()
                .callBlocking(
                        new ServiceRoles("logs.amazonaws.com").ofAccount(context.region()),
                        GetFunctionConfigurationRequest.builder()
                                .functionName(request.destinationArn())
                                .build(),
                        SdkPojo.class,
                        null);
        INVALID.unless(
                !group.equals(RequestMembers.text(destination, "LoggingConfig.LogGroup")),
                "The log group provided is reserved for the function logs of the destination function.");
        var filters = context.resources(SUBSCRIPTION_FILTERS);
        String id = group + ':' + request.filterName();
        var filter = ModelCopy.into(
                        SubscriptionFilter.builder().distribution("ByLogStream").applyOnTransformedLogs(false), request)
                .build();
        filters.put(() -> {
            var old = filters.find(id);
            new ErrorType("LimitExceededException")
                    .unless(
                            old != null || filters.list(group + ':').count() < MAX_FILTERS_PER_GROUP,
                            "A log group can have 2 subscription filters.");
            return old != null
                    ? old.withModel(filter)
                    : Resource.of(id, filter).withReferences(List.of(LogsState.GROUPS.reference(group)));
        });
    }

    /** A policy may name the service with its region, or without. */
    private static boolean invoke(RequestContext context, String group, SdkPojo request) {
        String token = context.node().ids().uuid().toString();
        for (String name : List.of("logs", "logs." + context.region().region())) {
            var service = new ServicePrincipal(
                    name + ".amazonaws.com",
                    context.arn("logs", "log-group:" + group + ":*"),
                    context.region().account());
            int status;
            int attempts = 0;
            do {
                status = context.node()
                        .calls()
                        .statusAs(service, context.region().region(), request, token);
            } while (status >= 500 && ++attempts < MAX_ATTEMPTS && context.log().pause(500));
            if (status == 200 || status >= 429) {
                return status == 200;
            }
        }
        return false;
    }

    static void apply(RequestContext context, LogStream stream, List<LogEvent> events) {
        SUBSCRIPTION_FILTERS
                .list(context.state(), stream.group() + ':')
                .map(Resource::model)
                .forEach(filter -> forward(context, stream, events, filter));
    }

    private static void forward(
            RequestContext context, LogStream stream, List<LogEvent> events, SubscriptionFilter filter) {
        Predicate<String> pattern = FilterPattern.parse(filter.filterPattern());
        ObjectNode data = JsonMapper.shared()
                .createObjectNode()
                .put("messageType", "DATA_MESSAGE")
                .put("owner", context.region().account())
                .put("logGroup", stream.group())
                .put("logStream", stream.name());
        data.putArray("subscriptionFilters").add(filter.filterName());
        ArrayNode part = data.putArray("logEvents");
        int bytes = 0;
        for (int i = 0; i < events.size(); i++) {
            LogEvent event = events.get(i);
            if (pattern.test(event.message())) {
                part.addObject()
                        .put("id", eventId(stream, i, event))
                        .put("timestamp", event.timestampMillis())
                        .put("message", event.message());
                bytes += event.size();
            }
            if (bytes > 0 && (bytes > MAX_PART_BYTES || i == events.size() - 1)) {
                boolean stored =
                        invoke(context, stream.group(), Destinations.event(filter.destinationArn(), payload(data)));
                filterMetrics(context, stream, filter, event)
                        .count(stored ? "ForwardedLogEvents" : "DeliveryErrors", part.size());
                part.removeAll();
                bytes = 0;
            }
        }
    }

    private static String eventId(LogStream stream, int index, LogEvent event) {
        return "%d%010d%019d"
                .formatted(
                        event.timestampMillis(),
                        Integer.toUnsignedLong(stream.name().hashCode()),
                        stream.nextSequence() + index);
    }

    private static MetricRecorder filterMetrics(
            RequestContext context, LogStream stream, SubscriptionFilter filter, LogEvent event) {
        return new MetricRecorder(
                context.node().metrics(),
                context.region(),
                "AWS/Logs",
                event.ingestionMillis(),
                List.of(List.of(
                        "LogGroupName",
                        stream.group(),
                        "DestinationType",
                        "Lambda",
                        "FilterName",
                        filter.filterName())));
    }

    private static String payload(ObjectNode data) {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            gzip.write(JsonMapper.shared().writeValueAsBytes(data));
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return "{\"awslogs\":{\"data\":\"" + Base64.getEncoder().encodeToString(bytes.toByteArray()) + "\"}}";
    }
}
