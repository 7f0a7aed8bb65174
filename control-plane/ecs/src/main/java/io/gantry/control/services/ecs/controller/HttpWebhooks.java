package io.gantry.control.services.ecs.controller;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;

/** Calls hooks over HTTP, or as Lambda functions. */
public final class HttpWebhooks implements Webhooks {
    /** The maximum duration of a Lambda function. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private static final int MAX_RESULT_BYTES = 32 << 10;
    private static final Logger log = LoggerFactory.getLogger(HttpWebhooks.class);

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
                .thenApply(result -> {
                    byte[] body = result.payload().asByteArrayUnsafe();
                    ErrorType.VALIDATION.unless(
                            result.functionError() == null && body.length <= MAX_RESULT_BYTES,
                            "It has failed, or returned more than 32 KiB; see its log.");
                    return new Answer(200, new String(body, StandardCharsets.UTF_8));
                })
                .exceptionally(failure -> {
                    var error = NodeCalls.error(failure);
                    log.atWarn()
                            .addKeyValue("function", function)
                            .addKeyValue("cause", error.awsErrorDetails().errorMessage())
                            .log("a hook's function gave no result");
                    return new Answer(error.statusCode(), "");
                });
    }
}
