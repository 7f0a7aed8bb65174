package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.api.LambdaResources.INVALID;
import static io.gantry.control.services.lambda.api.LambdaResources.MAPPING;
import static io.gantry.control.services.lambda.api.LambdaResources.PAGING;
import static io.gantry.control.services.lambda.api.LambdaResources.QUALIFIED;
import static io.gantry.control.services.lambda.core.LambdaState.MAPPINGS;

import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.runtime.FunctionAccess;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.CreateEventSourceMappingRequest;
import software.amazon.awssdk.services.lambda.model.CreateEventSourceMappingResponse;
import software.amazon.awssdk.services.lambda.model.DeleteEventSourceMappingRequest;
import software.amazon.awssdk.services.lambda.model.DeleteEventSourceMappingResponse;
import software.amazon.awssdk.services.lambda.model.EventSourceMappingConfiguration;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.lambda.model.GetEventSourceMappingRequest;
import software.amazon.awssdk.services.lambda.model.GetEventSourceMappingResponse;
import software.amazon.awssdk.services.lambda.model.ListEventSourceMappingsRequest;
import software.amazon.awssdk.services.lambda.model.ListEventSourceMappingsResponse;
import software.amazon.awssdk.services.lambda.model.UpdateEventSourceMappingRequest;
import software.amazon.awssdk.services.lambda.model.UpdateEventSourceMappingResponse;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesRequest;
import software.amazon.awssdk.services.sqs.model.GetQueueAttributesResponse;
import tools.jackson.databind.JsonNode;

/** Serves event source mappings, whose sources are queues. */
public record MappingApi(Function<String, Predicate<JsonNode>> filters) {
    public void declare(ServiceApi service) {
        ofQueues(service.write(CreateEventSourceMappingRequest.class, this::createMapping))
                .createsChild(MAPPING, _ -> "*")
                .permissions((scope, request) ->
                        List.of(scope.on("*").with("lambda:FunctionArn", functionArn(scope, request))))
                .restricts("EventSourceArn", "an SQS queue")
                .rejects("StartingPosition", "StartingPositionTimestamp", "Topics", "Queues", "SelfManagedEventSource");
        ofQueues(service.write(UpdateEventSourceMappingRequest.class, this::updateMapping))
                .on(MAPPING)
                .alsoNeeds((scope, request) -> request.functionName() == null
                        ? List.of()
                        : List.of(MAPPING.permission(scope, RequestMembers.text(request, "UUID"))
                                .with("lambda:FunctionArn", functionArn(scope, request))));
        service.write(DeleteEventSourceMappingRequest.class, MappingApi::deleteMapping)
                .on(MAPPING);
        service.read(GetEventSourceMappingRequest.class, MappingApi::getMapping).on(MAPPING);
        service.read(ListEventSourceMappingsRequest.class, MappingApi::list);
    }

    private CreateEventSourceMappingResponse createMapping(
            RequestContext context, CreateEventSourceMappingRequest request) {
        return ModelCopy.into(CreateEventSourceMappingResponse.builder(), create(context, request))
                .build();
    }

    private UpdateEventSourceMappingResponse updateMapping(
            RequestContext context, UpdateEventSourceMappingRequest request) {
        Resource<EventSourceMappingConfiguration> updated = MAPPING.update(
                context, request, row -> row.withModel(configured(context, row.model().toBuilder(), request)));
        return ModelCopy.into(UpdateEventSourceMappingResponse.builder(), updated.model())
                .build();
    }

    private static DeleteEventSourceMappingResponse deleteMapping(
            RequestContext context, DeleteEventSourceMappingRequest request) {
        return ModelCopy.into(
                        DeleteEventSourceMappingResponse.builder(),
                        MAPPING.delete(context, request).model())
                .state("Deleting")
                .build();
    }

    private static GetEventSourceMappingResponse getMapping(
            RequestContext context, GetEventSourceMappingRequest request) {
        return ModelCopy.into(
                        GetEventSourceMappingResponse.builder(),
                        MAPPING.get(context, request).model())
                .build();
    }

    private static <Q extends SdkPojo> Operation<Q> ofQueues(Operation<Q> operation) {
        return operation
                .rejects(
                        "DestinationConfig",
                        "MaximumRecordAgeInSeconds",
                        "BisectBatchOnFunctionError",
                        "MaximumRetryAttempts",
                        "ParallelizationFactor",
                        "TumblingWindowInSeconds",
                        "SourceAccessConfigurations",
                        "AmazonManagedKafkaEventSourceConfig",
                        "SelfManagedKafkaEventSourceConfig",
                        "DocumentDBEventSourceConfig",
                        "KMSKeyArn",
                        "MetricsConfig")
                .withoutEffect("LoggingConfig", "ProvisionedPollerConfig");
    }

    private static String functionArn(Scope scope, SdkPojo request) {
        return QUALIFIED
                .permission(scope.withAction("lambda:InvokeFunction"), RequestMembers.text(request, "FunctionName"))
                .resource();
    }

    private static SdkPojo list(RequestContext context, ListEventSourceMappingsRequest request) {
        String function = request.functionName() == null ? "" : functionArn(context.scope(), request) + ':';
        var page = PAGING.page(
                request,
                MAPPING.list(context.scope())
                        .filter(row ->
                                (row.model().functionArn() + ':').startsWith(function) && matchesSource(request, row)));
        return ListEventSourceMappingsResponse.builder()
                .eventSourceMappings(page.map(Resource::model))
                .nextMarker(page.nextToken())
                .build();
    }

    private static boolean matchesSource(
            ListEventSourceMappingsRequest request, Resource<EventSourceMappingConfiguration> row) {
        return request.eventSourceArn() == null
                || request.eventSourceArn().equals(row.model().eventSourceArn());
    }

    private EventSourceMappingConfiguration create(RequestContext context, CreateEventSourceMappingRequest request) {
        INVALID.unless(
                Destinations.isQueue(request.eventSourceArn()),
                "Gantry does not support streams or brokers: the EventSourceArn must name an SQS queue.");
        String id = context.node().ids().uuid().toString();
        var defaults = EventSourceMappingConfiguration.builder()
                .uuid(id)
                .eventSourceMappingArn(MAPPING.arn(context.region(), id))
                .batchSize(10)
                .maximumBatchingWindowInSeconds(0)
                .functionResponseTypes(List.of())
                .state("Enabled")
                .stateTransitionReason("USER_INITIATED");
        return context.resources(MAPPINGS)
                .create(Resource.of(id, configured(context, defaults, request)).withTags(request.tags()))
                .model();
    }

    private EventSourceMappingConfiguration configured(
            RequestContext context, EventSourceMappingConfiguration.Builder builder, SdkPojo request) {
        var given = ModelCopy.into(builder, request)
                .lastModified(context.node().clock().now())
                .build();
        if (RequestMembers.valueOf(request, "Enabled") instanceof Boolean enabled) {
            builder.state(enabled ? "Enabled" : "Disabled");
        }
        if (RequestMembers.valueOf(request, "FunctionName") != null) {
            FunctionName name = LambdaResources.named(context, request);
            builder.functionArn(LambdaResources.arn(context, name));
            validateQueue(
                    context,
                    given.eventSourceArn(),
                    LambdaResources.revision(context, name, 1).config());
        }
        INVALID.unless(
                given.eventSourceArn().endsWith(".fifo")
                        ? given.batchSize() <= 10 && given.maximumBatchingWindowInSeconds() == 0
                        : given.batchSize() <= 10 || given.maximumBatchingWindowInSeconds() > 0,
                "A batch size above 10 needs a batching window, and a FIFO queue can have neither.");
        List<String> patterns = RequestMembers.texts(given, "FilterCriteria.Filters.Pattern");
        INVALID.unless(patterns.size() <= 10, "A mapping can have at most 10 filters.");
        patterns.forEach(
                pattern -> INVALID.parsing("Invalid filter pattern definition: ", () -> filters.apply(pattern)));
        return builder.filterCriteria(patterns.isEmpty() ? null : given.filterCriteria())
                .scalingConfig(RequestMembers.isEmpty(given.scalingConfig()) ? null : given.scalingConfig())
                .build();
    }

    private static void validateQueue(RequestContext context, String arn, FunctionConfiguration function) {
        Identity role = FunctionAccess.role(context.node(), context.region(), function);
        String visibility;
        try {
            var request = GetQueueAttributesRequest.builder()
                    .queueUrl(arn)
                    .attributeNamesWithStrings("VisibilityTimeout")
                    .build();
            visibility = context.node()
                    .calls()
                    .callBlocking(role, request, GetQueueAttributesResponse.class, null)
                    .attributesAsStrings()
                    .getOrDefault("VisibilityTimeout", "0");
        } catch (AwsServiceException error) {
            // Terraform retries on this wording, while it attaches the role's policy.
            throw NodeCalls.isRetryable(error)
                    ? error
                    : INVALID.apply(
                            error.awsErrorDetails().errorCode().startsWith("AccessDenied")
                                    ? "The function execution role does not have permissions to call GetQueueAttributes on SQS"
                                    : error.awsErrorDetails().errorMessage());
        }
        INVALID.unless(
                Integer.parseInt(visibility) >= function.timeout(),
                "Queue visibility timeout: %s seconds is less than Function timeout: %d seconds"
                        .formatted(visibility, function.timeout()));
    }
}
