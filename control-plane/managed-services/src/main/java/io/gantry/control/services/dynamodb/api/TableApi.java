package io.gantry.control.services.dynamodb.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.dynamodb.core.DynamoDbState.TABLES;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.SdkModels;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.dynamodb.core.DynamoDbState.TableRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.CreateTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DeleteTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DeleteTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DescribeContinuousBackupsRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DescribeTimeToLiveRequest;
import software.amazon.awssdk.services.dynamodb.model.ListTablesRequest;
import software.amazon.awssdk.services.dynamodb.model.ListTablesResponse;
import software.amazon.awssdk.services.dynamodb.model.ListTagsOfResourceRequest;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TagResourceRequest;
import software.amazon.awssdk.services.dynamodb.model.UntagResourceRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateContinuousBackupsRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateTableResponse;
import software.amazon.awssdk.services.dynamodb.model.UpdateTimeToLiveRequest;

/**
 * Serves tables. The engine creates and deletes a table before its row changes, so a failure between the two loses no
 * items.
 */
public record TableApi(TableEngine engine) {
    private static final int MAX_LISTED = 100;
    private static final int MAX_RECOVERY_DAYS = 35;

    static final ApiResource<TableRow> TABLE = ApiResource.of(TABLES, "dynamodb:table", "table/")
            .namedBy("TableName")
            .tags(new TagRules("dynamodb:TagResource", VALIDATION).paged(new Paging(MAX_LISTED, VALIDATION)));

    public void declare(ServiceApi service) {
        service.echoes(
                        "PointInTimeRecoverySpecification.PointInTimeRecoveryEnabled",
                        request -> Map.of(
                                "PointInTimeRecoveryDescription",
                                Map.of(
                                        "PointInTimeRecoveryStatus",
                                        "ENABLED",
                                        "RecoveryPeriodInDays",
                                        request.at("/PointInTimeRecoverySpecification/RecoveryPeriodInDays")
                                                .asInt(MAX_RECOVERY_DAYS))))
                .echoes(
                        "StreamSpecification.StreamEnabled",
                        request -> Map.of("StreamSpecification", request.path("StreamSpecification")))
                .echoes(
                        "SSESpecification.KMSMasterKeyId",
                        request -> Map.of(
                                "SSEDescription",
                                Map.of(
                                        "Status",
                                        "ENABLED",
                                        "SSEType",
                                        "KMS",
                                        "KMSMasterKeyArn",
                                        request.at("/SSESpecification/KMSMasterKeyId"))));
        configuring(service.write(CreateTableRequest.class, this::create).creates(TABLE))
                .rejects("ResourcePolicy", "GlobalTableSourceArn", "VectorIndexes");
        configuring(service.write(UpdateTableRequest.class, this::update).on(TABLE))
                .rejects("ReplicaUpdates", "MultiRegionConsistency", "GlobalTableWitnessUpdates", "VectorIndexUpdates");
        service.write(DeleteTableRequest.class, this::delete).on(TABLE);
        service.read(
                        DescribeTableRequest.class,
                        (context, request) -> DescribeTableResponse.builder()
                                .table(describe(TABLE.get(context, request)))
                                .build())
                .on(TABLE);
        service.read(ListTablesRequest.class, TableApi::list);
        service.read(DescribeTimeToLiveRequest.class, engine::forward).on(TABLE);
        service.read(UpdateTimeToLiveRequest.class, engine::forward).on(TABLE).level(Operation.Level.WRITE);
        service.read(DescribeContinuousBackupsRequest.class, TableApi::continuousBackups)
                .on(TABLE);
        service.read(UpdateContinuousBackupsRequest.class, TableApi::continuousBackups)
                .on(TABLE)
                .level(Operation.Level.WRITE)
                .rejects("PointInTimeRecoverySpecification.PointInTimeRecoveryEnabled");
        service.tagOperations(
                TagResourceRequest.class, UntagResourceRequest.class, ListTagsOfResourceRequest.class, TABLE);
    }

    private static Operation<?> configuring(Operation<?> operation) {
        return operation
                .rejects(
                        "StreamSpecification.StreamEnabled",
                        "SSESpecification.KMSMasterKeyId",
                        "GlobalTableSettingsReplicationMode")
                .withoutEffect("TableClass", "WarmThroughput", "OnDemandThroughput")
                .rejectsIf(
                        "SSESpecification.Enabled",
                        "false",
                        (_, request) -> RequestMembers.values(request, "SSESpecification.Enabled")
                                        .contains(true)
                                ? "Gantry does not encrypt tables; the settings of their engine decide that. Remove SSESpecification."
                                : null);
    }

    private static SdkPojo continuousBackups(RequestContext context, SdkPojo request) {
        new ErrorType("TableNotFoundException")
                .unless(
                        TABLE.find(context.scope(), RequestMembers.text(request, "TableName")) != null,
                        "Table not found");
        return SdkModels.response(
                request.getClass(),
                Map.of(
                        "ContinuousBackupsDescription",
                        Map.of(
                                "ContinuousBackupsStatus",
                                "DISABLED",
                                "PointInTimeRecoveryDescription",
                                Map.of("PointInTimeRecoveryStatus", "DISABLED"))));
    }

    private static SdkPojo list(RequestContext context, ListTablesRequest request) {
        int limit = Objects.requireNonNullElse(request.limit(), MAX_LISTED);
        List<String> names = TABLE.list(context.scope())
                .map(Resource::id)
                .filter(name -> name.compareTo(Objects.requireNonNullElse(request.exclusiveStartTableName(), "")) > 0)
                .limit(limit + 1L)
                .toList();
        return ListTablesResponse.builder()
                .tableNames(names.stream().limit(limit).toList())
                .lastEvaluatedTableName(names.size() > limit ? names.get(limit - 1) : null)
                .build();
    }

    private SdkPojo create(RequestContext context, CreateTableRequest request) {
        if (context.earlierReply() != null) {
            return CreateTableResponse.builder()
                    .tableDescription(describe(TABLE.get(context, request)))
                    .build();
        }
        String name = Objects.requireNonNullElse(TABLE.nameIn(context.scope(), request.tableName()), "");
        VALIDATION.unless(name.matches("[\\w.-]{3,255}"), "TableName must have 3 to 255 letters, digits and ._-");
        Resource<TableRow> old = TABLES.find(context.state(), name);
        if (old != null) {
            new ErrorType("ResourceInUseException").unless(isGone(old), "Table already exists: " + name);
            context.log().restartTimeout();
        }
        TableRow first =
                TableRow.of(context.region(), name, context.node().ids().uuid().toString());
        String engineName = first.engineName();
        var model = new TableRow(engineName, TableViews.own(first.own(), request));
        var row =
                (old == null ? Resource.of(name, model) : old.withModel(model)).withTags(RequestMembers.tags(request));
        var created = (CreateTableResponse) engine.call(
                CreateTableRequest.builder()
                        .tableName(name)
                        .keySchema(request.keySchema())
                        .attributeDefinitions(request.attributeDefinitions())
                        .billingMode(request.billingModeAsString())
                        .provisionedThroughput(request.provisionedThroughput())
                        .globalSecondaryIndexes(request.globalSecondaryIndexes())
                        .localSecondaryIndexes(request.localSecondaryIndexes())
                        .build(),
                _ -> engineName);
        context.log().restartTimeout();
        try {
            context.resources(TABLES).create(row);
        } catch (AwsServiceException failure) {
            if (!NodeCalls.isRetryable(failure)) {
                try {
                    drop(row);
                } catch (AwsServiceException stillCreating) {
                    failure.addSuppressed(stillCreating);
                }
            }
            throw failure;
        }
        return CreateTableResponse.builder()
                .tableDescription(TableViews.merged(
                        created.tableDescription(), row.model().own()))
                .build();
    }

    private SdkPojo update(RequestContext context, UpdateTableRequest request) {
        if (context.earlierReply() == null
                && (request.billingMode() != null
                        || request.provisionedThroughput() != null
                        || request.hasGlobalSecondaryIndexUpdates())) {
            engine.forward(
                    context,
                    UpdateTableRequest.builder()
                            .tableName(request.tableName())
                            .attributeDefinitions(request.attributeDefinitions())
                            .billingMode(request.billingModeAsString())
                            .provisionedThroughput(request.provisionedThroughput())
                            .globalSecondaryIndexUpdates(request.globalSecondaryIndexUpdates())
                            .build());
        }
        context.log().restartTimeout();
        return UpdateTableResponse.builder()
                .tableDescription(describe(TABLE.update(
                        context,
                        request,
                        row -> row.withModel(new TableRow(
                                row.model().engineName(),
                                TableViews.own(row.model().own(), request))))))
                .build();
    }

    private SdkPojo delete(RequestContext context, DeleteTableRequest request) {
        var deleted = context.resources(TABLES).delete(() -> {
            Resource<TableRow> row = TABLE.get(context, request);
            VALIDATION.unless(
                    !row.model().own().deletionProtectionEnabled(),
                    "Resource cannot be deleted as it is currently protected against deletion. Disable deletion protection first.");
            drop(row);
            new ErrorType("ResourceNotFoundException")
                    .unless(
                            TABLE.get(context, request)
                                    .model()
                                    .engineName()
                                    .equals(row.model().engineName()),
                            "The table has been deleted.");
            context.log().restartTimeout();
            return row.id();
        });
        return DeleteTableResponse.builder()
                .tableDescription(deleted.model().own().copy(it -> it.tableStatus("DELETING")))
                .build();
    }

    /** Whether the engine lacks a table, as after the restore of a backup from before its deletion. */
    private boolean isGone(Resource<TableRow> row) {
        try {
            var _ = engine.call(
                    DescribeTableRequest.builder().tableName(row.id()).build(),
                    _ -> row.model().engineName());
            return false;
        } catch (AwsServiceException error) {
            if (!error.awsErrorDetails().errorCode().equals("ResourceNotFoundException")) {
                throw error;
            }
            return true;
        }
    }

    private void drop(Resource<TableRow> row) {
        try {
            engine.call(
                    DeleteTableRequest.builder().tableName(row.id()).build(),
                    _ -> row.model().engineName());
        } catch (AwsServiceException error) {
            if (!error.awsErrorDetails().errorCode().equals("ResourceNotFoundException")) {
                throw error;
            }
        }
    }

    private TableDescription describe(Resource<TableRow> row) {
        return TableViews.merged(
                ((DescribeTableResponse) engine.call(
                                DescribeTableRequest.builder()
                                        .tableName(row.id())
                                        .build(),
                                _ -> row.model().engineName()))
                        .table(),
                row.model().own());
    }
}
