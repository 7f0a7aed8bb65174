package io.gantry.control.services.eventbridge.invoke;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.ConnectionRow;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.EventBridgeState.DestinationRow;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionAuthRequestParameters;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionOAuthRequestParameters;
import software.amazon.awssdk.services.eventbridge.model.HttpParameters;
import tools.jackson.databind.JsonNode;

/** Posts to an API destination with the credentials of its connection. */
final class DestinationTarget {
    private DestinationTarget() {}

    static CompletableFuture<?> post(RegionLoop.Scope scope, Invocation invocation) {
        DestinationRow row =
                EventBridgeState.destination(scope.state(), invocation.target().arn());
        Resource<ConnectionRow> connection = row == null
                ? null
                : EventBridgeState.connection(scope.state(), row.destination().connectionArn());
        if (row == null || connection == null) {
            throw AwsErrors.of("ResourceNotFoundException", "The API destination or its connection does not exist.");
        }
        var secrets = SdkJson.read(
                ConnectionSecrets.of(scope.node(), scope.region(), scope.state(), connection),
                CreateConnectionAuthRequestParameters.class);
        HttpParameters http = Objects.requireNonNullElse(
                invocation.target().httpParameters(), HttpParameters.builder().build());
        var cipher = new FieldCipher(scope.node().keyring(), scope.state());
        String address = new TargetEncryption(cipher).decrypt(row).invocationEndpoint();
        for (String value : http.pathParameterValues()) {
            if (value.equals("..")) {
                throw new IllegalArgumentException("A path parameter cannot be '..'.");
            }
            address = address.replaceFirst("\\*", WebhookRequest.encode(value));
        }
        var request = new WebhookRequest(address);
        http.headerParameters().forEach(request::header);
        http.queryStringParameters().forEach(request::query);
        request.add(secrets.invocationHttpParameters());
        WebhookClient calls = scope.node().calls().webhooks(scope.region().account());
        switch (connection.model().connection().authorizationType()) {
            case BASIC ->
                request.basicAuthorization(
                        secrets.basicAuthParameters().username(),
                        secrets.basicAuthParameters().password());
            case API_KEY ->
                request.header(
                        secrets.apiKeyAuthParameters().apiKeyName(),
                        secrets.apiKeyAuthParameters().apiKeyValue());
            default -> {
                return token(calls, secrets.oAuthParameters()).thenCompose(token -> {
                    request.header("authorization", "Bearer " + token);
                    return request.postJson(calls, invocation.payload());
                });
            }
        }
        return request.postJson(calls, invocation.payload());
    }

    private static CompletableFuture<String> token(WebhookClient calls, CreateConnectionOAuthRequestParameters oauth) {
        var request = new WebhookRequest(oauth.authorizationEndpoint());
        request.basicAuthorization(
                oauth.clientParameters().clientID(), oauth.clientParameters().clientSecret());
        request.add(oauth.oAuthHttpParameters());
        return request.postTokenRequest(calls).thenApply(body -> {
            try {
                JsonNode token = EventJson.parse(body).path("access_token");
                if (token.isString()) {
                    return token.stringValue();
                }
            } catch (IllegalArgumentException mayQuoteTheToken) {
                // Reported below, without the parser's message.
            }
            throw AwsErrors.unavailable("The authorization endpoint did not answer with an access_token.");
        });
    }
}
