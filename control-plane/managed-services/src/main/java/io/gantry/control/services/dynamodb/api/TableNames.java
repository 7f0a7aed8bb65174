package io.gantry.control.services.dynamodb.api;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Replaces the names of tables in the JSON of requests and responses, and never within an item. */
final class TableNames {
    private static final List<String> KEYED_BY_TABLE =
            List.of("RequestItems", "Responses", "UnprocessedKeys", "UnprocessedItems", "ItemCollectionMetrics");

    private TableNames() {}

    /** Takes whether the operation can have several tables. */
    static void replace(ObjectNode json, boolean several, UnaryOperator<String> rename) {
        JsonNode consumed = json.path("ConsumedCapacity");
        Stream.of(
                        Stream.of(json, json.path("Table"), json.path("TableDescription")),
                        consumed.isArray() ? consumed.valueStream() : Stream.of(consumed),
                        json.path("TransactItems").valueStream().flatMap(JsonNode::valueStream))
                .flatMap(each -> each)
                .forEach(each -> {
                    if (each instanceof ObjectNode named && named.has("TableName")) {
                        named.put(
                                "TableName",
                                rename.apply(named.path("TableName").asString()));
                    }
                });
        for (String member : KEYED_BY_TABLE) {
            if (several && json.get(member) instanceof ObjectNode byTable) {
                ObjectNode renamed = json.putObject(member);
                byTable.forEachEntry((table, value) -> renamed.set(rename.apply(table), value));
                if (renamed.size() < byTable.size()) {
                    throw new IllegalArgumentException("A table is named twice.");
                }
            }
        }
    }
}
