package io.gantry.control.services.sts.oidc;

import java.io.IOException;
import java.net.URI;
import java.util.concurrent.CompletableFuture;

/** Fetches the documents that a provider publishes. */
@FunctionalInterface
public interface DocumentFetcher {
    /** For a node without a network, as in the simulator. */
    DocumentFetcher OFFLINE = _ -> CompletableFuture.failedFuture(new IOException("this node has no network"));

    /** The body of a successful GET. Completes within a bounded time. */
    CompletableFuture<String> fetch(URI address);
}
