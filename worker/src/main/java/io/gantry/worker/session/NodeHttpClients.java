package io.gantry.worker.session;

import io.vertx.core.Vertx;
import io.vertx.core.http.ClientResolverConfig;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConfig;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.PoolOptions;
import java.time.Duration;

/** Creates HTTP clients that follow a node's name to a new address. */
public final class NodeHttpClients {
    /** The default of Vert.x, five minutes, outlasts a worker's lease. */
    private static final Duration MAX_ADDRESS_AGE = Duration.ofSeconds(5);

    private NodeHttpClients() {}

    public static HttpClientAgent create(Vertx vertx, HttpClientOptions options, PoolOptions pool) {
        var resolver = new ClientResolverConfig().setMaxKeepAlive(MAX_ADDRESS_AGE);
        return vertx.httpClientBuilder()
                // The TLS settings are in the options only.
                .with(options)
                .with(new HttpClientConfig(options).setResolverConfig(resolver))
                .with(pool)
                .build();
    }
}
