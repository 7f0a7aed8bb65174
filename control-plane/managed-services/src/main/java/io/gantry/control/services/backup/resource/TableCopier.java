package io.gantry.control.services.backup.resource;

import io.gantry.common.wire.Identity;
import io.gantry.common.wire.Json;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.dynamodb.core.DynamoDbState;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemResponse;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableResponse;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexDescription;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.PutRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;
import tools.jackson.databind.json.JsonMapper;

/** Copies the items of a table to and from the object store, through a temporary file. Its methods block. */
record TableCopier(Scope scope, BooleanSupplier wanted) {
    private static final int MAX_BATCH = 25;

    static Identity identity(Scope scope) {
        return new ServiceRoles("backup.amazonaws.com").ofAccount(scope.region());
    }

    private <R extends SdkPojo> R call(SdkPojo request, Class<R> response) {
        if (!wanted.getAsBoolean()) {
            throw AwsErrors.unavailable("The copy was interrupted.");
        }
        return scope.node().calls().callBlocking(identity(scope), request, response, null);
    }

    private TableDescription describe(String table) {
        return call(DescribeTableRequest.builder().tableName(table).build(), DescribeTableResponse.class)
                .table();
    }

    private static FileChannel temporaryFile() throws IOException {
        return FileChannel.open(
                Files.createTempFile("gantry-table", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    void backUp(String table, String id) {
        TableDescription before = describe(table);
        try (FileChannel file = temporaryFile();
                var out = new GZIPOutputStream(Channels.newOutputStream(file))) {
            var page = ScanResponse.builder().build();
            do {
                var request = ScanRequest.builder()
                        .tableName(table)
                        .consistentRead(true)
                        .exclusiveStartKey(page.lastEvaluatedKey())
                        .build();
                page = call(request, ScanResponse.class);
                for (var item : page.items()) {
                    out.write(JsonForm.of(PutRequest.builder().item(item).build()));
                    out.write('\n');
                }
            } while (!page.lastEvaluatedKey().isEmpty());
            out.finish();
            String account = scope.region().account();
            Content items = scope.node().contents(account, account).write(Channels.newInputStream(file.position(0)));
            if (!describe(table).tableId().equals(before.tableId())) {
                throw ResourceDriver.failure("The table was replaced during its backup.");
            }
            if (!(scope.commands()
                            .submit(new ResourceCommands.PutResource(
                                    Resource.of(id, new DynamoDbState.TableBackup(definition(before), items))))
                            .join()
                            .reply()
                    instanceof ResourceCommands.Stored)) {
                throw AwsErrors.unavailable("The backup was not recorded.");
            }
        } catch (IOException failure) {
            throw AwsErrors.unavailable(String.valueOf(failure.getMessage()));
        }
    }

    /** Its keys and indexes, with billing on demand. */
    private static CreateTableRequest definition(TableDescription table) {
        return CreateTableRequest.builder()
                .tableName(table.tableName())
                .keySchema(table.keySchema())
                .attributeDefinitions(table.attributeDefinitions())
                .billingMode("PAY_PER_REQUEST")
                .globalSecondaryIndexes(globalIndexes(table))
                .localSecondaryIndexes(localIndexes(table))
                .build();
    }

    private static @Nullable List<GlobalSecondaryIndex> globalIndexes(TableDescription table) {
        return table.globalSecondaryIndexes().isEmpty()
                ? null
                : table.globalSecondaryIndexes().stream()
                        .map(TableCopier::globalIndex)
                        .toList();
    }

    private static GlobalSecondaryIndex globalIndex(GlobalSecondaryIndexDescription index) {
        return GlobalSecondaryIndex.builder()
                .indexName(index.indexName())
                .keySchema(index.keySchema())
                .projection(index.projection())
                .build();
    }

    private static @Nullable List<LocalSecondaryIndex> localIndexes(TableDescription table) {
        return table.localSecondaryIndexes().isEmpty()
                ? null
                : table.localSecondaryIndexes().stream()
                        .map(index -> ModelCopy.into(LocalSecondaryIndex.builder(), index)
                                .build())
                        .toList();
    }

    void restore(String table, Content items) {
        if (describe(table).tableStatus() == TableStatus.CREATING) {
            throw AwsErrors.unavailable("The table is being created.");
        }
        try (FileChannel file = temporaryFile()) {
            scope.node().contents().read(items, 0, items.size(), Channels.newOutputStream(file));
            try (var in =
                    JsonMapper.shared().createParser(new GZIPInputStream(Channels.newInputStream(file.position(0))))) {
                var batch = new ArrayList<WriteRequest>();
                while (in.nextToken() != null) {
                    batch.add(WriteRequest.builder()
                            .putRequest(Json.read(in, PutRequest.class))
                            .build());
                    if (batch.size() == MAX_BATCH) {
                        write(table, batch);
                    }
                }
                write(table, batch);
            }
        } catch (IOException failure) {
            throw AwsErrors.unavailable(String.valueOf(failure.getMessage()));
        }
    }

    /** Empties the batch. */
    private void write(String table, List<WriteRequest> batch) {
        while (!batch.isEmpty()) {
            var left = call(
                            BatchWriteItemRequest.builder()
                                    .requestItems(Map.of(table, batch))
                                    .build(),
                            BatchWriteItemResponse.class)
                    .unprocessedItems();
            batch.clear();
            batch.addAll(left.getOrDefault(table, List.of()));
        }
    }
}
