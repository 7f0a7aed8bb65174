package io.gantry.worker.balancer;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.impl.HttpClientConnection;
import io.vertx.core.http.impl.UnpooledHttpClientConnection;

/** How HTTP connections to targets are set up. */
record TargetClient(boolean tls, boolean http2, int connectTimeoutMillis) {
    private static final int MAX_RESPONSE_HEADER_BYTES = 32 * 1024;
    private static final int MAX_HTTP2_CONNECTIONS = 128;
    private static final int POOLED_IDLE_SECONDS = 60;

    HttpClientAgent create(Vertx vertx) {
        return vertx.httpClientBuilder()
                .with(options())
                .with(new PoolOptions().setHttp1MaxSize(MAX_HTTP2_CONNECTIONS).setHttp2MaxSize(MAX_HTTP2_CONNECTIONS))
                .withConnectHandler(this::prepare)
                .build();
    }

    /** Opens a connection that belongs to no pool of Vert.x. */
    Future<HttpClientConnection> connect(Network network, String address, int port) {
        var server = new HttpConnectOptions().setHost(address).setPort(port);
        return network.call(_ -> network.shared(this).connect(server)).map(unpooled -> {
            HttpClientConnection connection = ((UnpooledHttpClientConnection) unpooled).unwrap();
            prepare(connection);
            return connection;
        });
    }

    private void prepare(HttpConnection connection) {
        connection.exceptionHandler(Sockets::logFailure);
        // A target may respond and close during an upload; its response is read after the failed write.
        Sockets.channel(connection).config().setAutoClose(false);
        Sockets.acceptBareLineFeeds(connection, options());
        InterimResponses.install(Sockets.channel(connection));
    }

    private HttpClientOptions options() {
        return new HttpClientOptions()
                .setConnectTimeout(connectTimeoutMillis)
                .setProtocolVersion(http2 ? HttpVersion.HTTP_2 : HttpVersion.HTTP_1_1)
                .setHttp2ClearTextUpgrade(false)
                .setSsl(tls)
                .setUseAlpn(tls && http2)
                .setTrustAll(true)
                .setVerifyHost(false)
                .setKeepAliveTimeout(POOLED_IDLE_SECONDS)

                // Streams have their own windows. Netty holds back all of them once one has more to
                // send than this.
                .setHttp2ConnectionWindowSize(1 << 30)
                .setHttp2MultiplexingLimit(HttpFrontend.MAX_STREAMS)
                .setInitialSettings(
                        new Http2Settings().setPushEnabled(false).setMaxHeaderListSize(HttpFrontend.MAX_HEADER_BYTES))
                .setMaxChunkSize(64 * 1024)
                .setMaxHeaderSize(MAX_RESPONSE_HEADER_BYTES);
    }
}
