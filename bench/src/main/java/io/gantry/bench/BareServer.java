package io.gantry.bench;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.SigV4;
import io.gantry.control.http.HttpServer;
import io.gantry.control.http.Requests;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The other process of {@link ApiBench}: reads requests, and answers all of them with as many bytes as it was told
 * last. On a second port it does so once it has checked their signatures, which is the least that any server of such an
 * API has to do. On a third it checks them on a virtual thread, where it could wait for a quorum as a node does.
 */
final class BareServer {
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final SigV4 signatures = new SigV4((_, _) -> ApiRequest.SECRET, Clock.system());
    private volatile Buffer body = Buffer.buffer();

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(HttpServer.EVENT_LOOPS));

    private BareServer() {}

    /** Arguments: the first of its ports. */
    public static void main(String[] arguments) throws Exception {
        int port = Integer.parseInt(arguments[0]);
        var server = new BareServer();
        server.listen(port, server::answer);
        server.listen(port + 1, server::check);
        server.listen(port + 2, server::checkAside);
        Child.serve(words -> {
            server.body = Buffer.buffer(new byte[Integer.parseInt(words.getFirst())]);
            return "ready";
        });
        server.vertx.close().await();
    }

    /** On as many event loops as a node; a server by itself would use one of them. */
    private void listen(int port, Handler<HttpServerRequest> handler) throws Exception {
        Supplier<Deployable> listeners =
                () -> _ -> vertx.createHttpServer().requestHandler(handler).listen(port, "127.0.0.1");
        vertx.deployVerticle(listeners, new DeploymentOptions().setInstances(HttpServer.EVENT_LOOPS))
                .await(10, TimeUnit.SECONDS);
    }

    private void answer(HttpServerRequest request) {
        request.body().onSuccess(_ -> reply(request));
    }

    private void check(HttpServerRequest request) {
        request.body().onSuccess(sent -> {
            verify(request, sent);
            reply(request);
        });
    }

    private void checkAside(HttpServerRequest request) {
        Context loop = vertx.getOrCreateContext();
        request.body()
                .onSuccess(sent -> threads.execute(() -> {
                    verify(request, sent);
                    loop.runOnContext(_ -> reply(request));
                }));
    }

    private void verify(HttpServerRequest request, Buffer sent) {
        signatures.verify(Requests.received(request, sent.getBytes()));
    }

    private void reply(HttpServerRequest request) {
        // As many bytes as a node's headers have, which the client has to read too.
        request.response()
                .putHeader(HttpHeaders.CONTENT_TYPE, "application/x-amz-json-1.1")
                .putHeader(HttpHeaders.DATE, "Thu, 01 Jan 2026 00:00:00 GMT")
                .putHeader("x-amzn-RequestId", "00000000-0000-4000-8000-000000000000")
                .end(body);
    }
}
