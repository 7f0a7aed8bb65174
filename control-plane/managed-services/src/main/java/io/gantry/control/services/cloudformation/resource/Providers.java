package io.gantry.control.services.cloudformation.resource;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The Lambda functions and webhooks behind custom resources. */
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

    /** Whether a function of the template only backs resources that Gantry implements or skips. */
    boolean isUnused(String logicalId);
}
