package io.gantry.control.aws.webhook;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Posts to an address that a user chose, under the outbound policy. */
public interface WebhookClient {
    /** A complete response. */
    record Response(int status, String body) {}

    CompletableFuture<Response> post(URI target, Map<String, String> headers, String body, Duration timeout);

    /** The client whose calls use an account's share, if calls are limited. */
    default WebhookClient forAccount(String account) {
        return this;
    }

    /** Whether only an operator may store a URL, because it names the loopback and no setting opens that. */
    default boolean needsOperator(URI target) {
        return LoopbackUrls.addressOf(target) != null;
    }
}
