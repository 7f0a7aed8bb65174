package io.gantry.control.services.cloudformation.types;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.CreateTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DeleteTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DescribeTimeToLiveRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTimeToLiveResponse;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoverySpecification;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TagResourceRequest;
import software.amazon.awssdk.services.dynamodb.model.UntagResourceRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateContinuousBackupsRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateTimeToLiveRequest;

/** Tables of DynamoDB. An engine takes one change at a time, so they are made while the stack waits. */
final class TableType {
    private static final String INDEXES = "GlobalSecondaryIndexes";
    private static final String RECOVERY = "PointInTimeRecoverySpecification";
    private static final String TTL = "TimeToLiveSpecification";

    private TableType() {}

    static ResourceHandler handler() {
        return ResourceHandler.of("AWS::DynamoDB::Table")
                .name("TableName", 255)
                .tags("Tags")
                .attributes("Arn")
                .model(CreateTableRequest::builder)
                .properties(TTL, RECOVERY)
                .unsupported("StreamSpecification", "ResourcePolicy")
                .withoutEffect("ContributorInsightsSpecification")
                .normalize(given -> given.change("SSESpecification", sse -> sse.renamed("SSEEnabled", "Enabled"))
                        .change(INDEXES, index -> index.without("ContributorInsightsSpecification")))
                .create(context -> {
                    context.setAttribute(
                            "Arn",
                            context.call(context.request(CreateTableRequest.builder()), CreateTableResponse.class)
                                    .tableDescription()
                                    .tableArn());
                    return context.properties().required("TableName");
                })
                .configure(TableType::configure)
                .stable(TableType::isStable)
                .delete(
                        context -> context.call(DeleteTableRequest.builder().tableName(context.id())),
                        "ResourceNotFoundException")
                .build();
    }

    private static void configure(ResourceContext context) {
        if (context.changed(RECOVERY)) {
            Properties recovery = context.properties().object(RECOVERY);
            context.call(UpdateContinuousBackupsRequest.builder()
                    .tableName(context.id())
                    .pointInTimeRecoverySpecification(recovery.into(
                                    PointInTimeRecoverySpecification.builder().pointInTimeRecoveryEnabled(false))
                            .build()));
        }
        if (!context.isUpdate()) {
            return;
        }
        Properties changes = context.changes(
                Map.of("DeletionProtectionEnabled", false, "TableClass", "STANDARD", "BillingMode", "PROVISIONED"));
        var update = changes.into(UpdateTableRequest.builder()).tableName(context.id());
        // A rollback may repeat what the table has, which engines reject.
        TableDescription table = describe(context);
        CreateTableRequest wanted =
                context.request(CreateTableRequest.builder()).build();
        if (table.billingModeSummary() == null
                ? wanted.billingMode() != BillingMode.PAY_PER_REQUEST
                : table.billingModeSummary().billingMode() == update.build().billingMode()) {
            update.billingMode((String) null);
        }
        var indexes = wanted.globalSecondaryIndexes().stream()
                .filter(index -> context.changed(INDEXES) && hasOtherThroughput(table, index))
                .map(TableType::throughputUpdate)
                .toList();
        context.call(update.provisionedThroughput(
                        differs(wanted.provisionedThroughput(), table.provisionedThroughput())
                                ? wanted.provisionedThroughput()
                                : null)
                .globalSecondaryIndexUpdates(indexes.isEmpty() ? null : indexes));
        String arn = context.attribute("Arn");
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceArn(arn),
                keys -> UntagResourceRequest.builder().resourceArn(arn).tagKeys(keys));
    }

    private static boolean hasOtherThroughput(TableDescription table, GlobalSecondaryIndex index) {
        return table.globalSecondaryIndexes().stream()
                .anyMatch(held -> held.indexName().equals(index.indexName())
                        && differs(index.provisionedThroughput(), held.provisionedThroughput()));
    }

    private static GlobalSecondaryIndexUpdate throughputUpdate(GlobalSecondaryIndex index) {
        return GlobalSecondaryIndexUpdate.builder()
                .update(it -> it.indexName(index.indexName()).provisionedThroughput(index.provisionedThroughput()))
                .build();
    }

    private static boolean differs(@Nullable ProvisionedThroughput wanted, @Nullable SdkPojo held) {
        return wanted != null
                && (held == null
                        || !wanted.equals(ModelCopy.into(ProvisionedThroughput.builder(), held)
                                .build()));
    }

    private static TableDescription describe(ResourceContext context) {
        return context.call(DescribeTableRequest.builder().tableName(context.id()), DescribeTableResponse.class)
                .table();
    }

    private static boolean isStable(ResourceContext context) {
        TableDescription table = describe(context);
        if (!RequestMembers.texts(table, "TableStatus", INDEXES + ".IndexStatus").stream()
                .allMatch("ACTIVE"::equals)) {
            return context.until(false, () -> "Waiting for the table engine to make the table and its indexes active.");
        }
        CreateTableRequest wanted =
                context.request(CreateTableRequest.builder()).build();
        List<String> held = RequestMembers.texts(table, INDEXES + ".IndexName");
        List<String> named = RequestMembers.texts(wanted, INDEXES + ".IndexName");
        if (!keys(table, named).equals(keys(wanted, held))) {
            throw new ResourceException(
                    "Local indexes, and the keys and projection of a global index, cannot be changed.");
        }
        Stream<GlobalSecondaryIndexUpdate> deletions = context.previous().objects(INDEXES).stream()
                .map(each -> each.required("IndexName"))
                .filter(name -> held.contains(name) && !named.contains(name))
                .map(TableType::indexDeletion);
        Stream<GlobalSecondaryIndexUpdate> creations = wanted.globalSecondaryIndexes().stream()
                .filter(index -> !held.contains(index.indexName()))
                .map(TableType::indexCreation);
        var next = Stream.concat(deletions, creations).findFirst();
        if (next.isPresent()) {
            context.call(UpdateTableRequest.builder()
                    .tableName(context.id())
                    .attributeDefinitions(wanted.attributeDefinitions())
                    .globalSecondaryIndexUpdates(next.get()));
            return false;
        }
        if (context.changed(TTL)) {
            setTimeToLive(context);
        }
        return true;
    }

    private static GlobalSecondaryIndexUpdate indexDeletion(String name) {
        return GlobalSecondaryIndexUpdate.builder()
                .delete(it -> it.indexName(name))
                .build();
    }

    private static GlobalSecondaryIndexUpdate indexCreation(GlobalSecondaryIndex index) {
        return GlobalSecondaryIndexUpdate.builder()
                .create(it -> ModelCopy.into(it, index))
                .build();
    }

    /** What cannot change of the local indexes, and of these global ones. */
    private static Set<List<String>> keys(SdkPojo table, List<String> global) {
        return Stream.concat(
                        RequestMembers.structures(table, "LocalSecondaryIndexes").stream(),
                        RequestMembers.structures(table, INDEXES).stream()
                                .filter(index -> global.contains(RequestMembers.text(index, "IndexName"))))
                .map(TableType::immutableMembers)
                .collect(Collectors.toSet());
    }

    private static List<String> immutableMembers(SdkPojo index) {
        return Stream.concat(
                        RequestMembers.texts(index, "IndexName", "KeySchema.AttributeName", "Projection.ProjectionType")
                                .stream(),
                        RequestMembers.texts(index, "Projection.NonKeyAttributes").stream()
                                .sorted())
                .toList();
    }

    private static void setTimeToLive(ResourceContext context) {
        var held = context.call(
                        DescribeTimeToLiveRequest.builder().tableName(context.id()), DescribeTimeToLiveResponse.class)
                .timeToLiveDescription();
        Properties ttl = context.properties().object(TTL);
        String wanted = ttl.flag("Enabled", false) ? ttl.required("AttributeName") : null;
        if (!Objects.equals(
                wanted, held.timeToLiveStatusAsString().startsWith("ENABL") ? held.attributeName() : null)) {
            context.call(UpdateTimeToLiveRequest.builder()
                    .tableName(context.id())
                    .timeToLiveSpecification(it ->
                            it.enabled(wanted != null).attributeName(wanted == null ? held.attributeName() : wanted)));
        }
    }
}
