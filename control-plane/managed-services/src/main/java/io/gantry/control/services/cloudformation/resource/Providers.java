package io.gantry.control.services.cloudformation.resource;

import io.gantry.control.services.cloudformation.core.Signal;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** What answers a stack from outside: the functions and webhooks of custom resources, and the senders of signals. */
public interface Providers {
    /** Throws unless a function exists or has a webhook, and the stack may invoke it. */
    void validate(String functionArn);

    /**
     * Sends a request unless it has been sent, and does not wait.
     *
     * @param request with a RequestId and without a ResponseURL
     * @return the provider's response; null until it has come
     * @throws ResourceException if the request cannot be delivered, or after the timeout
     */
    @Nullable String poll(String functionArn, ObjectNode request, Duration timeout);

    /** Whether the setting functions names it. */
    boolean hasWebhook(String function);

    /** Whether a function, or the notification of a lifecycle hook, only serves what Gantry implements or skips. */
    boolean isUnused(String logicalId);

    /** The signals that a wait condition handle has received by a time. */
    record Received(long nowMillis, List<Signal> signals) {}

    /** The URL of a new wait condition handle. Where no stack is deployed, it leads nowhere. */
    default String handleUrl(ResourceContext.Stack stack, String token) {
        return token;
    }

    /** Throws unless the text is the URL of a handle. */
    default Received signals(String handleUrl) {
        return new Received(0, List.of());
    }
}
