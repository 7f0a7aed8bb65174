package io.gantry.control.services.ecs.controller;

import io.gantry.control.kernel.state.AccountRegion;
import java.net.URI;
import java.util.concurrent.CompletableFuture;

/** Calls life-cycle hooks. */
@FunctionalInterface
public interface Webhooks {

    /**
     * A hook's response.
     *
     * @param status of HTTP
     */
    record Answer(int status, String body) {}

    /**
     * Posts a call to a hook. Never throws; completes exceptionally if there is no response.
     *
     * @param payload JSON
     */
    CompletableFuture<Answer> call(URI target, String payload);

    /** The same with calls that use an account's share, if calls are limited. */
    default Webhooks forAccount(String account) {
        return this;
    }

    /** The same for a Lambda function, which the caller has authorized. */
    default CompletableFuture<Answer> invoke(AccountRegion region, String function, String payload) {
        return CompletableFuture.completedFuture(new Answer(404, ""));
    }
}
