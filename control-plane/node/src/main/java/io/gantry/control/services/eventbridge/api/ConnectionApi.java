package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.CONNECTIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.eventbridge.core.ConnectionRow;
import io.gantry.control.services.eventbridge.invoke.ConnectionSecrets;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.Connection;
import software.amazon.awssdk.services.eventbridge.model.ConnectionAuthResponseParameters;
import software.amazon.awssdk.services.eventbridge.model.ConnectionAuthorizationType;
import software.amazon.awssdk.services.eventbridge.model.ConnectionState;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionResponse;
import software.amazon.awssdk.services.eventbridge.model.DeleteConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteConnectionResponse;
import software.amazon.awssdk.services.eventbridge.model.DescribeConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeConnectionResponse;
import software.amazon.awssdk.services.eventbridge.model.ListConnectionsRequest;
import software.amazon.awssdk.services.eventbridge.model.ListConnectionsResponse;
import software.amazon.awssdk.services.eventbridge.model.UpdateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateConnectionResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Serves connections. Their parameters are stored encrypted; secrets are never returned. */
final class ConnectionApi {
    private static final Map<ConnectionAuthorizationType, String> MEMBERS =
            Map.of(
                    ConnectionAuthorizationType.BASIC, "BasicAuthParameters",
                    ConnectionAuthorizationType.API_KEY, "ApiKeyAuthParameters",
                    ConnectionAuthorizationType.OAUTH_CLIENT_CREDENTIALS, "OAuthParameters");

    private ConnectionApi() {}

    static void serve(Operations operations) {
        operations
                .writesUnhashed(CreateConnectionRequest.class, ConnectionApi::create)
                .writesUnhashed(UpdateConnectionRequest.class, ConnectionApi::update)
                .writes(
                        DeleteConnectionRequest.class,
                        (context, request) ->
                                ModelCopy.into(
                                                DeleteConnectionResponse.builder(),
                                                encrypted(context)
                                                        .delete(request.name())
                                                        .model()
                                                        .connection())
                                        .connectionState(ConnectionState.DELETING)
                                        .build())
                .reads(
                        DescribeConnectionRequest.class,
                        (context, request) -> {
                            ConnectionRow row =
                                    context.resources(CONNECTIONS).get(request.name()).model();
                            return ModelCopy.into(
                                            DescribeConnectionResponse.builder(), row.connection())
                                    .description(row.description())
                                    .authParameters(row.visible())
                                    .build();
                        })
                .reads(ListConnectionsRequest.class, ConnectionApi::list);
    }

    private static EncryptedResources<ConnectionRow> encrypted(RequestContext context) {
        return new EncryptedResources<>(
                context, CONNECTIONS, "InternalException", "InternalException");
    }

    private static SdkPojo create(RequestContext context, CreateConnectionRequest request) {
        EventRequests.rejectKmsKey(request.kmsKeyIdentifier());
        EventRequests.require(
                request.invocationConnectivityParameters() == null,
                "Private connectivity is not supported.");
        Connection connection =
                Connection.builder()
                        .name(request.name())
                        .connectionArn(
                                context.arn(
                                        "events",
                                        "connection/"
                                                + request.name()
                                                + '/'
                                                + context.node().ids().uuid()))
                        .connectionState(ConnectionState.AUTHORIZED)
                        .authorizationType(request.authorizationType())
                        .creationTime(context.node().clock().now())
                        .build();
        ObjectNode parameters = SdkJson.of(request.authParameters());
        ConnectionRow row = row(context, connection, request.description(), parameters);
        return ModelCopy.into(
                        CreateConnectionResponse.builder(),
                        encrypted(context)
                                .put(() -> Resource.of(request.name(), row), bytes(parameters))
                                .model()
                                .connection())
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateConnectionRequest request) {
        EventRequests.rejectKmsKey(request.kmsKeyIdentifier());
        EventRequests.require(
                request.invocationConnectivityParameters() == null,
                "Private connectivity is not supported.");
        View state = context.state();
        Resource<ConnectionRow> old =
                Optional.ofNullable(CONNECTIONS.find(state, request.name()))
                        .orElseThrow(() -> AwsErrors.of(CONNECTIONS.notFound(request.name())));
        ObjectNode parameters = ConnectionSecrets.of(context.node(), context.region(), state, old);
        if (request.authParameters() != null) {
            merge(parameters, SdkJson.of(request.authParameters()));
        }
        Connection connection = old.model().connection();
        ConnectionRow row =
                row(
                        context,
                        request.authorizationType() == null
                                ? connection
                                : connection.toBuilder()
                                        .authorizationType(request.authorizationType())
                                        .build(),
                        request.description() == null
                                ? old.model().description()
                                : request.description(),
                        parameters);
        return ModelCopy.into(
                        UpdateConnectionResponse.builder(),
                        encrypted(context)
                                .put(
                                        () -> {
                                            if (context.resources(CONNECTIONS)
                                                            .get(old.id())
                                                            .version()
                                                    != old.version()) {
                                                throw AwsErrors.of(
                                                        "ConcurrentModificationException",
                                                        "The connection was changed concurrently.");
                                            }
                                            return old.withModel(row);
                                        },
                                        bytes(parameters))
                                .model()
                                .connection())
                .build();
    }

    private static void merge(ObjectNode into, JsonNode changes) {
        changes.properties()
                .forEach(
                        field -> {
                            if (into.get(field.getKey()) instanceof ObjectNode nested) {
                                merge(nested, field.getValue());
                            } else {
                                into.set(field.getKey(), field.getValue());
                            }
                        });
    }

    private static byte[] bytes(ObjectNode parameters) {
        return parameters.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Validates the parameters, and removes those of other authorization types from them. */
    private static ConnectionRow row(
            RequestContext context,
            Connection connection,
            @Nullable String description,
            ObjectNode parameters) {
        String member = MEMBERS.getOrDefault(connection.authorizationType(), "");
        parameters.retain(member, "InvocationHttpParameters");
        validate(parameters, member);
        ObjectNode visible = parameters.deepCopy();
        visible.findParents("IsValueSecret").stream()
                .filter(each -> each.path("IsValueSecret").asBoolean())
                .forEach(each -> ((ObjectNode) each).remove("Value"));
        Instant now = context.node().clock().now();
        // The response's shape has no member for a password, key or client secret.
        return new ConnectionRow(
                connection.toBuilder().lastModifiedTime(now).lastAuthorizedTime(now).build(),
                description,
                SdkJson.read(visible, ConnectionAuthResponseParameters.class),
                context.node().ids().uuid().toString());
    }

    private static void validate(ObjectNode parameters, String member) {
        List<String> required =
                switch (member) {
                    case "BasicAuthParameters" -> List.of("Username", "Password");
                    case "ApiKeyAuthParameters" -> List.of("ApiKeyName", "ApiKeyValue");
                    default ->
                            List.of(
                                    "AuthorizationEndpoint",
                                    "HttpMethod",
                                    "ClientID",
                                    "ClientSecret");
                };
        JsonNode own = parameters.path(member);
        EventRequests.require(
                required.stream().allMatch(name -> own.findValue(name) != null),
                "The authorization type requires %s with %s.".formatted(member, required));
        if (own.has("AuthorizationEndpoint")) {
            DestinationApi.validateEndpoint(
                    own.path("AuthorizationEndpoint").asString(),
                    own.path("HttpMethod").asString());
        }
        for (String list : List.of("HeaderParameters", "QueryStringParameters", "BodyParameters")) {
            EventRequests.require(
                    parameters.findValues(list).stream()
                            .flatMap(JsonNode::valueStream)
                            .allMatch(each -> each.has("Key") && each.has("Value")),
                    "Each of " + list + " needs a Key and a Value.");
        }
    }

    private static SdkPojo list(RequestContext context, ListConnectionsRequest request) {
        String prefix = EventRequests.orEmpty(request.namePrefix());
        Stream<Connection> rows =
                context.resources(CONNECTIONS)
                        .list(prefix)
                        .map(row -> row.model().connection())
                        .filter(
                                each ->
                                        request.connectionState() == null
                                                || request.connectionState()
                                                        == each.connectionState());
        var page =
                EventRequests.page(
                        rows,
                        Connection::name,
                        request.limit(),
                        request.nextToken(),
                        List.of(prefix));
        return ListConnectionsResponse.builder()
                .connections(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
