package io.gantry.control.services.cloudformation.resource;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The webhooks that stand in for the Lambda functions behind custom resources. */
public interface Providers {
    /** Throws unless a function has a webhook and the stack may invoke it. */
    void validate(String functionArn);

    /**
     * Sends a request unless it has been sent, and does not wait.
     *
     * @param request with a RequestId and without a ResponseURL
     * @return the provider's response; null until it has come
     * @throws ResourceException if the request cannot be delivered, or after the timeout
     */
    @Nullable String poll(String functionArn, ObjectNode request, Duration timeout);
}
