package io.gantry.control.services.ecs.controller;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;

/** Calls hooks over HTTP, or as Lambda functions. */
public final class HttpWebhooks implements Webhooks {
    /** The maximum duration of a Lambda function. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private final WebhookClient client;
    private final NodeCalls calls;

    public HttpWebhooks(WebhookClient client, NodeCalls calls) {
        this.calls = calls;
        this.client = client;
    }

    @Override
    public Webhooks forAccount(String account) {
        return new HttpWebhooks(client.forAccount(account), calls);
    }

    @Override
    public CompletableFuture<Answer> call(URI target, String payload) {
        return client.post(target, Map.of("content-type", "application/json"), payload, TIMEOUT)
                .thenApply(response -> new Answer(response.status(), response.body()));
    }

    /** An error of the function is a rejection. */
    @Override
    public CompletableFuture<Answer> invoke(AccountRegion region, String function, String payload) {
        return calls.call(
                        new ServiceRoles("ecs.amazonaws.com").ofAccount(region),
                        Destinations.invocation(function, payload),
                        InvokeResponse.class,
                        null)
                .thenApply(
                        result ->
                                new Answer(
                                        result.functionError() == null ? 200 : 400,
                                        new String(
                                                result.payload().asByteArrayUnsafe(),
                                                StandardCharsets.UTF_8)))
                .exceptionally(failure -> new Answer(NodeCalls.error(failure).statusCode(), ""));
    }
}
