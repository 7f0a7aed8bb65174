package io.gantry.control.services.dynamodb.api;

import static io.gantry.control.services.dynamodb.api.TableApi.TABLE;

import io.gantry.common.wire.Api;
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
public record ItemApi(TableEngine engine) {
    private static final Map<String, String> CONDITIONS =
            Map.of(
                    "Select",
                    "ALL_ATTRIBUTES",
                    "ReturnValues",
                    "NONE",
                    "ReturnConsumedCapacity",
                    "NONE");

    public void declare(ServiceApi service) {
        service.read(GetItemRequest.class, engine::forward).permissions(ItemApi::onTables);
        service.read(QueryRequest.class, engine::forward).permissions(ItemApi::onTables);
        service.read(ScanRequest.class, engine::forward).permissions(ItemApi::onTables);
        service.read(BatchGetItemRequest.class, engine::forward).permissions(ItemApi::onTables);
        service.read(TransactGetItemsRequest.class, engine::forward)
                .action("dynamodb:GetItem")
                .permissions(ItemApi::ofTransaction);
        Stream.<Class<? extends SdkPojo>>of(
                        PutItemRequest.class,
                        UpdateItemRequest.class,
                        DeleteItemRequest.class,
                        BatchWriteItemRequest.class)
                .forEach(
                        type ->
                                service.read(type, engine::forward)
                                        .permissions(ItemApi::onTables)
                                        .level(Operation.Level.DATA_WRITE)
                                        .sensitive());
        service.read(TransactWriteItemsRequest.class, this::transact)
                .action("dynamodb:PutItem")
                .permissions(ItemApi::ofTransaction)
                .level(Operation.Level.DATA_WRITE)
                .sensitive();
    }

    /** All accounts are one client to the engine, so their tokens must not collide. */
    private SdkPojo transact(RequestContext context, TransactWriteItemsRequest request) {
        String token = request.clientRequestToken();
        return engine.forward(
                context,
                token == null
                        ? request
                        : request.copy(
                                it ->
                                        it.clientRequestToken(
                                                UUID.nameUUIDFromBytes(
                                                                context.arn("dynamodb", token)
                                                                        .getBytes(
                                                                                StandardCharsets
                                                                                        .UTF_8))
                                                        .toString())));
    }

    private static List<Permission> onTables(Scope scope, SdkPojo request) {
        List<String> names =
                RequestMembers.valueOf(request, "RequestItems") instanceof Map<?, ?> byTable
                        ? byTable.keySet().stream().map(String::valueOf).toList()
                        : RequestMembers.texts(request, "TableName");
        String index = RequestMembers.text(request, "IndexName");
        var keys = new HashMap<String, List<String>>();
        CONDITIONS.forEach(
                (member, standard) ->
                        keys.put(
                                "dynamodb:" + member,
                                List.of(
                                        Objects.toString(
                                                RequestMembers.valueOf(request, member),
                                                standard))));
        return names.stream()
                .map(name -> TABLE.permission(scope, name).with(keys))
                .map(
                        table ->
                                index.isEmpty()
                                        ? table
                                        : new Permission(
                                                table.action(),
                                                table.resource() + "/index/" + index,
                                                table.context()))
                .toList();
    }

    private static List<Permission> ofTransaction(Scope scope, SdkPojo request) {
        return Stream.of("Get", "Put", "Update", "Delete", "ConditionCheck")
                .flatMap(
                        kind ->
                                RequestMembers.texts(
                                                request, "TransactItems." + kind + ".TableName")
                                        .stream()
                                        .distinct()
                                        .map(
                                                name ->
                                                        TABLE.permission(
                                                                        scope.withAction(
                                                                                "dynamodb:"
                                                                                        + kind
                                                                                        + "Item"),
                                                                        name)
                                                                .with(
                                                                        "dynamodb:EnclosingOperation",
                                                                        Api.operationName(
                                                                                request.getClass()
                                                                                        .getSimpleName()))))
                .toList();
    }
}
