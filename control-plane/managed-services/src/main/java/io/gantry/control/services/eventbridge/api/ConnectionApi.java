package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.eventbridge.api.EventBridgeApi.PAGING;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.CONNECTIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.ConnectionRow;
import io.gantry.control.services.eventbridge.invoke.ConnectionSecrets;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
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
    private static final Map<ConnectionAuthorizationType, String> MEMBERS = Map.of(
            ConnectionAuthorizationType.BASIC, "BasicAuthParameters",
            ConnectionAuthorizationType.API_KEY, "ApiKeyAuthParameters",
            ConnectionAuthorizationType.OAUTH_CLIENT_CREDENTIALS, "OAuthParameters");

    /** Policies name a connection without the UUID that ends its ARN. */
    static final ApiResource<ConnectionRow> CONNECTION =
            ApiResource.of(CONNECTIONS, "events:connection", "connection/").namedBy("Name");

    private ConnectionApi() {}

    static void declare(ServiceApi service) {
        service.write(CreateConnectionRequest.class, ConnectionApi::create)
                .creates(CONNECTION)
                .sensitive()
                .storesWebhooks("AuthParameters.OAuthParameters.AuthorizationEndpoint")
                .rejects("KmsKeyIdentifier", "InvocationConnectivityParameters");
        service.write(UpdateConnectionRequest.class, ConnectionApi::update)
                .on(CONNECTION)
                .sensitive()
                .storesWebhooks("AuthParameters.OAuthParameters.AuthorizationEndpoint")
                .rejects("KmsKeyIdentifier", "InvocationConnectivityParameters");
        service.write(DeleteConnectionRequest.class, ConnectionApi::delete).on(CONNECTION);
        service.read(DescribeConnectionRequest.class, ConnectionApi::describe).on(CONNECTION);
        service.read(ListConnectionsRequest.class, ConnectionApi::list);
    }

    private static EncryptedResources<ConnectionRow> encrypted(RequestContext context) {
        return new EncryptedResources<>(context, CONNECTIONS, "InternalException", "InternalException");
    }

    private static SdkPojo create(RequestContext context, CreateConnectionRequest request) {

        String path = request.name() + '/' + context.node().ids().uuid();
        Connection connection = Connection.builder()
                .name(request.name())
                .connectionArn(CONNECTION.arn(context.region(), path))
                .connectionState(ConnectionState.AUTHORIZED)
                .authorizationType(request.authorizationType())
                .creationTime(context.node().clock().now())
                .build();
        ObjectNode parameters = SdkJson.of(request.authParameters());
        ConnectionRow row = row(context, connection, request.description(), parameters);
        var stored = encrypted(context).put(() -> Resource.of(request.name(), row), bytes(parameters));
        return ModelCopy.into(CreateConnectionResponse.builder(), stored.model().connection())
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateConnectionRequest request) {

        Scope scope = context.scope();
        Resource<ConnectionRow> old = CONNECTION.get(scope, request.name());
        ObjectNode parameters = ConnectionSecrets.of(context.node(), context.region(), scope.state(), old);
        if (request.authParameters() != null) {
            merge(parameters, SdkJson.of(request.authParameters()));
        }
        Connection connection = old.model().connection();
        ConnectionRow row = row(
                context,
                request.authorizationType() == null
                        ? connection
                        : connection.toBuilder()
                                .authorizationType(request.authorizationType())
                                .build(),
                request.description() == null ? old.model().description() : request.description(),
                parameters);
        Supplier<Resource<ConnectionRow>> next = () -> {
            if (CONNECTION.get(context, request).version() != old.version()) {
                throw AwsErrors.of("ConcurrentModificationException", "The connection was changed concurrently.");
            }
            return old.withModel(row);
        };
        ConnectionRow stored = encrypted(context).put(next, bytes(parameters)).model();
        return ModelCopy.into(UpdateConnectionResponse.builder(), stored.connection())
                .build();
    }

    private static void merge(ObjectNode into, JsonNode changes) {
        changes.properties().forEach(field -> {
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
            RequestContext context, Connection connection, @Nullable String description, ObjectNode parameters) {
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
                connection.toBuilder()
                        .lastModifiedTime(now)
                        .lastAuthorizedTime(now)
                        .build(),
                description,
                SdkJson.read(visible, ConnectionAuthResponseParameters.class),
                context.node().ids().uuid().toString());
    }

    private static void validate(ObjectNode parameters, String member) {
        List<String> required = switch (member) {
            case "BasicAuthParameters" -> List.of("Username", "Password");
            case "ApiKeyAuthParameters" -> List.of("ApiKeyName", "ApiKeyValue");
            default -> List.of("AuthorizationEndpoint", "HttpMethod", "ClientID", "ClientSecret");
        };
        JsonNode own = parameters.path(member);
        VALIDATION.unless(
                required.stream().allMatch(name -> own.findValue(name) != null),
                "The authorization type requires %s with %s.".formatted(member, required));
        if (own.has("AuthorizationEndpoint")) {
            DestinationApi.validateEndpoint(
                    own.path("AuthorizationEndpoint").asString(),
                    own.path("HttpMethod").asString());
        }
        for (String list : List.of("HeaderParameters", "QueryStringParameters", "BodyParameters")) {
            VALIDATION.unless(
                    parameters.findValues(list).stream()
                            .flatMap(JsonNode::valueStream)
                            .allMatch(each -> each.has("Key") && each.has("Value")),
                    "Each of " + list + " needs a Key and a Value.");
        }
    }

    private static SdkPojo delete(RequestContext context, DeleteConnectionRequest request) {
        ConnectionRow row = encrypted(context).delete(request.name()).model();
        return ModelCopy.into(DeleteConnectionResponse.builder(), row.connection())
                .connectionState(ConnectionState.DELETING)
                .build();
    }

    private static SdkPojo describe(RequestContext context, DescribeConnectionRequest request) {
        ConnectionRow row = CONNECTION.get(context, request).model();
        return ModelCopy.into(DescribeConnectionResponse.builder(), row.connection())
                .description(row.description())
                .authParameters(row.visible())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListConnectionsRequest request) {
        ConnectionState state = request.connectionState();
        Stream<Connection> rows = context.resources(CONNECTIONS)
                .list(RequestMembers.text(request, "NamePrefix"))
                .map(row -> row.model().connection())
                .filter(each -> state == null || state == each.connectionState());
        var page = PAGING.page(request, rows, Connection::name);
        return ListConnectionsResponse.builder()
                .connections(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
