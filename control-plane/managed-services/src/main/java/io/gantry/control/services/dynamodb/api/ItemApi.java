package io.gantry.control.services.dynamodb.api;

import static io.gantry.control.services.dynamodb.api.TableApi.TABLE;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.DeleteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.GetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItemsRequest;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItemsRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemRequest;

/** Authorizes the operations on items, which the engine serves. */
public record ItemApi(TableEngine engine, Semaphore replyMib) {
    private static final int MAX_REPLY_MIB = 64;
    private static final int MAX_BATCH_MIB = 16;
    private static final int MAX_WAIT_SECONDS = 5;
    private static final Map<String, String> CONDITIONS =
            Map.of("Select", "ALL_ATTRIBUTES", "ReturnValues", "NONE", "ReturnConsumedCapacity", "NONE");

    public ItemApi(TableEngine engine) {
        this(engine, new Semaphore(MAX_REPLY_MIB, true));
    }

    public void declare(ServiceApi service) {
        service.read(GetItemRequest.class, engine::forward).permissions(ItemApi::onTables);
        service.read(QueryRequest.class, this::readMany).permissions(ItemApi::onTables);
        service.read(ScanRequest.class, this::readMany).permissions(ItemApi::onTables);
        service.read(BatchGetItemRequest.class, this::readMany).permissions(ItemApi::onTables);
        service.read(TransactGetItemsRequest.class, this::readMany)
                .action("dynamodb:GetItem")
                .permissions(ItemApi::ofTransaction);
        Stream.<Class<? extends SdkPojo>>of(
                        PutItemRequest.class,
                        UpdateItemRequest.class,
                        DeleteItemRequest.class,
                        BatchWriteItemRequest.class)
                .forEach(type -> service.read(type, engine::forward)
                        .permissions(ItemApi::onTables)
                        .level(Operation.Level.DATA_WRITE)
                        .sensitive());
        service.read(TransactWriteItemsRequest.class, this::transact)
                .action("dynamodb:PutItem")
                .permissions(ItemApi::ofTransaction)
                .level(Operation.Level.DATA_WRITE)
                .sensitive();
    }

    /** Reserves what its reply may take. */
    private SdkPojo readMany(RequestContext context, SdkPojo request) {
        int items = request instanceof BatchGetItemRequest batch
                ? batch.requestItems().values().stream()
                        .mapToInt(each -> each.keys().size())
                        .sum()
                : RequestMembers.structures(request, "TransactItems").size();
        int mib = Math.clamp(items / 2, 1, MAX_BATCH_MIB);
        try {
            new ErrorType("ThrottlingException")
                    .unless(
                            replyMib.tryAcquire(mib, MAX_WAIT_SECONDS, TimeUnit.SECONDS),
                            "Too many large reads are in progress.");
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw AwsErrors.unavailable("The node is stopping.");
        }
        try {
            return engine.forward(context, request);
        } finally {
            replyMib.release(mib);
        }
    }

    /** All accounts are one client to the engine, so their tokens must not collide. */
    private SdkPojo transact(RequestContext context, TransactWriteItemsRequest request) {
        String token = request.clientRequestToken();
        return engine.forward(
                context,
                token == null
                        ? request
                        : request.copy(it -> it.clientRequestToken(UUID.nameUUIDFromBytes(
                                        context.arn("dynamodb", token).getBytes(StandardCharsets.UTF_8))
                                .toString())));
    }

    private static List<Permission> onTables(Scope scope, SdkPojo request) {
        List<String> names = RequestMembers.valueOf(request, "RequestItems") instanceof Map<?, ?> byTable
                ? byTable.keySet().stream().map(String::valueOf).toList()
                : RequestMembers.texts(request, "TableName");
        String index = RequestMembers.text(request, "IndexName");
        var keys = new HashMap<String, List<String>>();
        CONDITIONS.forEach((member, standard) -> keys.put(
                "dynamodb:" + member, List.of(Objects.toString(RequestMembers.valueOf(request, member), standard))));
        return names.stream()
                .map(name -> TABLE.permission(scope, name).with(keys))
                .map(table -> index.isEmpty() ? table : table.onPart("/index/" + index))
                .toList();
    }

    private static List<Permission> ofTransaction(Scope scope, SdkPojo request) {
        return Stream.of("Get", "Put", "Update", "Delete", "ConditionCheck")
                .flatMap(kind -> RequestMembers.texts(request, "TransactItems." + kind + ".TableName").stream()
                        .distinct()
                        .map(name -> TABLE.permission(scope.withAction("dynamodb:" + kind + "Item"), name)
                                .with(
                                        "dynamodb:EnclosingOperation",
                                        Api.operationName(request.getClass().getSimpleName()))))
                .toList();
    }
}
