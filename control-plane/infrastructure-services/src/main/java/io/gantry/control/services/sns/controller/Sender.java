package io.gantry.control.services.sns.controller;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.services.sns.core.Envelope;
import io.gantry.control.services.sns.core.Message;
import io.gantry.control.services.sns.core.SnsJson;
import io.gantry.control.services.sns.core.SubscriptionRow;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/** Makes one attempt to deliver a message to a webhook, a queue or a function. Its futures never fail. */
record Sender(
        RegionLoop.Scope scope,
        SnsSettings settings,
        SubscriptionRow subscription,
        Message message,
        Envelope envelope) {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** An HTTP status, and the text for the log. */
    record Outcome(int status, String cause) {
        static Outcome of(Throwable failure) {
            var error = NodeCalls.error(failure);
            return new Outcome(error.statusCode(), error.awsErrorDetails().errorMessage());
        }

        boolean isRetryable() {
            return status >= 500 || status == 429;
        }
    }

    @Nullable URI webhook() {
        return subscription.isHttp()
                ? URI.create(subscription.endpoint())
                : settings.functions().apply(subscription.endpoint());
    }

    /** Empty if it has none. */
    String deadLetterQueue() {
        return SnsJson.orMissing(subscription.attributes().getOrDefault("RedrivePolicy", "{}"))
                .path("deadLetterTargetArn")
                .asString("");
    }

    CompletableFuture<Outcome> send() {
        URI target = webhook();
        if (target == null) {
            return subscription.isFunction()
                    ? call(Destinations.event(subscription.endpoint(), envelope.body()))
                    : toQueue(subscription.endpoint());
        }
        return scope.node()
                .calls()
                .webhooks(scope.region().account())
                .post(target, envelope.headers(), envelope.body(), TIMEOUT)
                .thenApply(response -> new Outcome(response.status(), "status " + response.status()))
                .exceptionally(Outcome::of);
    }

    CompletableFuture<Outcome> toQueue(String arn) {
        var attributes = new TreeMap<String, MessageAttributeValue>();
        if (subscription.isRaw()) {
            message.attributes().forEach((name, given) -> attributes.put(name, queueAttribute(given)));
        }
        return call(Destinations.message(arn, envelope.body(), Map.of())
                .messageAttributes(attributes)
                .build());
    }

    private static MessageAttributeValue queueAttribute(Message.Attribute given) {
        var value = MessageAttributeValue.builder().dataType(given.type());
        if (given.type().startsWith("Binary")) {
            return value.binaryValue(
                            SdkBytes.fromByteArrayUnsafe(Base64.getDecoder().decode(given.value())))
                    .build();
        }
        return value.stringValue(given.value()).build();
    }

    private CompletableFuture<Outcome> call(SdkPojo request) {
        String token =
                message.id() + subscription.arn().substring(subscription.arn().lastIndexOf(':'));
        return scope.node()
                .calls()
                .callAs(
                        new ServicePrincipal(
                                "sns.amazonaws.com",
                                subscription.topicArn(),
                                scope.region().account()),
                        scope.region().region(),
                        request,
                        token)
                .thenApply(_ -> new Outcome(200, ""))
                .exceptionally(Outcome::of);
    }
}
