package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

final class DynamoDbContract extends ServiceContract<DynamoDbClient> {
    private static final Map<String, AttributeValue> KEY = Map.of("id", AttributeValue.fromS("a"));

    private final ResourceContract<DynamoDbClient> table = resource(
                    "dynamodb:table",
                    n -> new Instance(
                            "table" + n,
                            client().createTable(r -> r.tableName("table" + n))
                                    .tableDescription()
                                    .tableArn()))
            .notFound("ResourceNotFoundException")
            .quota("dynamodb.tables", "LimitExceededException")
            .delete((c, it) -> c.deleteTable(r -> r.tableName(it.name())))
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceArn(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsOfResource(r -> r.resourceArn(it.arn())).tags());

    DynamoDbContract() {
        super("dynamodb", DynamoDbClient.class);
        write(c -> c.createTable(r -> r.tableName("new").tags(tags(Tag::builder))))
                .creates(table, arn("table/new"));
        write(c -> c.updateTable(r -> r.tableName(table.name()).tableClass("STANDARD")));
        read(c -> c.describeTable(r -> r.tableName(table.name())));
        read(c -> c.listTables(_ -> {}));
        read(c -> c.describeTimeToLive(r -> r.tableName(table.name())));
        write(c -> c.updateTimeToLive(r -> r.tableName(table.name())
                .timeToLiveSpecification(t -> t.enabled(true).attributeName("ttl"))));
        read(c -> c.describeContinuousBackups(r -> r.tableName(table.name()))).notFound("TableNotFoundException");
        write(c -> c.updateContinuousBackups(r -> r.tableName(table.name())
                        .pointInTimeRecoverySpecification(p -> p.pointInTimeRecoveryEnabled(false))))
                .notFound("TableNotFoundException");
        items();
        exempt("audit.record", "(Put|Update|Delete|.*Write)Items?", "CloudTrail records data events only on request");
    }

    private void items() {
        read(c -> c.getItem(r -> r.tableName(table.name()).key(KEY)));
        read(c -> c.scan(r -> r.tableName(table.name())));
        read(c -> c.query(r -> r.tableName(table.name()).indexName("byName"))).on(() -> table.arn() + "/index/byName");
        read(c -> c.batchGetItem(r -> r.requestItems(Map.of(
                        table.name(),
                        KeysAndAttributes.builder().keys(List.of(KEY)).build()))))
                .target(table);
        read(c -> c.transactGetItems(r -> r.transactItems(TransactGetItem.builder()
                        .get(g -> g.tableName(table.name()).key(KEY))
                        .build())))
                .action("dynamodb:GetItem");
        write(c -> c.putItem(r -> r.tableName(table.name()).item(KEY)));
        write(c -> c.updateItem(r -> r.tableName(table.name()).key(KEY)));
        write(c -> c.deleteItem(r -> r.tableName(table.name()).key(KEY)));
        write(c -> c.batchWriteItem(r -> r.requestItems(Map.of(
                        table.name(),
                        List.of(WriteRequest.builder()
                                .putRequest(p -> p.item(KEY))
                                .build())))))
                .target(table);
        write(c -> c.transactWriteItems(r -> r.transactItems(TransactWriteItem.builder()
                        .delete(d -> d.tableName(table.name()).key(KEY))
                        .build())))
                .action("dynamodb:DeleteItem");
    }
}
