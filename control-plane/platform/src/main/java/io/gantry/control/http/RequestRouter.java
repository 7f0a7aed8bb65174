package io.gantry.control.http;

import static io.gantry.control.http.HttpServer.MAX_HEADERS;

import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.stream.FunctionCalls;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.EventStreamAnswer;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.RequestKind;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.http.HttpServer.Page;
import io.gantry.control.http.HttpServer.Site;
import io.gantry.control.http.HttpServer.Upgrade;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.operator.OperatorDownload;
import io.netty.handler.timeout.IdleStateHandler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes each request to its handler, within the limits on size and memory. */
record RequestRouter(
        Vertx vertx,
        Dispatcher dispatcher,
        Map<String, Page> pages,
        Map<String, Upgrade> upgrades,
        OperatorApi operators,
        @Nullable Site site,
        List<TransferEndpoint> transfers,
        Supplier<@Nullable String> unavailable,
        ExecutorService virtualThreads,
        ConnectionLimiter connections,
        RequestBudget requests,
        RequestBudget dataRequests,
        RequestBudget invocations) {
    private static final Logger log = LoggerFactory.getLogger(RequestRouter.class);

    void handle(HttpServerRequest request) {
        if (!StreamLimiter.admit(request)) {
            return;
        }
        HttpReply rejection = ApiPort.rejection(request);
        if (rejection != null) {
            reject(request, rejection);
            return;
        }
        if (request.headers().entries().size() > MAX_HEADERS) {
            reject(
                    request,
                    HttpErrors.reply(
                            431,
                            "RequestHeaderSectionTooLarge",
                            "The request has more than " + MAX_HEADERS + " headers."));
            return;
        }
        Page page = !isRelayed(request) && HttpMethod.GET.equals(request.method()) ? pages.get(request.path()) : null;
        String reason = page == null ? unavailable.get() : null;
        if (reason != null) {
            reject(request, HttpErrors.reply(503, "ServiceUnavailable", reason));
            return;
        }
        Upgrade upgrade = !isRelayed(request) && request.canUpgradeToWebSocket() ? upgrades.get(request.path()) : null;
        if (upgrade != null && !connections.acceptsWebSocket()) {
            reject(
                    request,
                    HttpErrors.reply(503, "ServiceUnavailable", "The node has too many WebSockets (max-websockets)."));
            return;
        }
        if (upgrade != null) {
            request.pause();
            upgrade.open(request);
            return;
        }
        HttpRequest head = Requests.received(request);
        TransferEndpoint endpoint = transferEndpoint(head, page != null);
        if (endpoint != null && (endpoint.isAwsApi() || !isRelayed(request))) {
            execute(request, new Transfer(vertx.getOrCreateContext(), request, head, endpoint));
        } else if (page != null) {
            answerWithinBudget(request, head, page);
        } else if (Requests.declaredLength(request) > requests.maxBodyBytes(head)) {
            refuseBody(request, head);
        } else {
            Responses.requestBody(request);
            collect(request, head);
        }
    }

    private @Nullable TransferEndpoint transferEndpoint(HttpRequest head, boolean isPage) {
        // A bucket may have the name of one of the node's own paths; only a signed request means
        // it.
        boolean ownPath = isPage || OperatorApi.serves(head.path()) || (site != null && site.serves(head));
        if (ownPath && !isSigned(head)) {
            return null;
        }
        for (TransferEndpoint endpoint : transfers) {
            if (endpoint.serves(head)) {
                return endpoint;
            }
        }
        return null;
    }

    private static boolean isSigned(HttpRequest head) {
        String authorization = head.header("authorization");
        String query = head.query();
        return (authorization != null && authorization.startsWith("AWS4-"))
                || (query != null && query.contains("X-Amz-Signature="));
    }

    /** A task's request bypasses its routes and security groups, so it reaches only AWS APIs. */
    private static boolean isRelayed(HttpServerRequest request) {
        return request.headers().contains(AwsEndpoints.RELAY_HEADER);
    }

    private void execute(HttpServerRequest request, Runnable handler) {
        try {
            virtualThreads.execute(handler);
        } catch (RejectedExecutionException closing) {
            request.response().setStatusCode(503).end();
        }
    }

    private void collect(HttpServerRequest request, HttpRequest head) {
        // A connection keeps its last request, so the handlers must not keep the body.
        var parts = new AtomicReference<>(Buffer.buffer());
        int limit = requests.maxBodyBytes(head);
        request.handler(part -> {
            Buffer body = parts.get();
            if (body.length() + part.length() <= limit) {
                body.appendBuffer(part);
            } else if (!request.response().ended()) {
                refuseBody(request, head);
            }
        });
        request.endHandler(end -> {
            Buffer body = parts.getAndSet(Buffer.buffer());
            if (!request.response().ended()) {
                HttpRequest whole = head.withBody(body.getBytes());
                if (isRelayed(request)) {
                    answerWithinBudget(request, whole, () -> dispatcher.dispatch(whole));
                    return;
                }
                if (site != null && site.serves(whole)) {
                    answerSite(request, whole, site);
                    return;
                }
                if (operators.isDownload(whole)) {
                    send(request, () -> operators.open(whole));
                    return;
                }
                answerWithinBudget(
                        request,
                        whole,
                        () -> OperatorApi.serves(whole.path()) ? operators.reply(whole) : dispatcher.dispatch(whole));
            }
        });
    }

    private void answerWithinBudget(HttpServerRequest request, HttpRequest whole, Page page) {
        // A function or engine that hangs must not use up the budget of all other requests.
        RequestBudget budget = switch (RequestKind.of(whole)) {
            case CONTROL, FUNCTION -> requests;
            case QUEUE, TABLE -> dataRequests;
            case INVOCATION -> {
                setIdleLimit(request, FunctionCalls.MAX_SILENT_SECONDS);
                request.response().bodyEndHandler(_ -> setIdleLimit(request, HttpServer.IDLE_SECONDS));
                yield invocations;
            }
        };
        if (budget.reserve(whole)) {
            answer(request, () -> budget.handle(whole, page::reply));
        } else {
            Responses.write(request, RequestBudget.EXHAUSTED);
        }
    }

    /** Vert.x has no idle timeout for a single connection. */
    private static void setIdleLimit(HttpServerRequest request, int seconds) {
        var pipeline = ((ConnectionBase) request.connection()).channel().pipeline();
        if (pipeline.get(IdleStateHandler.class) != null) {
            pipeline.replace(IdleStateHandler.class, "idle", new IdleStateHandler(0, 0, seconds));
        }
    }

    /** A stream outlives the request's share of the budget. */
    private void answerSite(HttpServerRequest request, HttpRequest whole, Site site) {
        if (!requests.reserve(whole)) {
            Responses.write(request, RequestBudget.EXHAUSTED);
            return;
        }
        send(request, () -> {
            var content = new AtomicReference<OperatorDownload.@Nullable Content>();
            HttpReply reply = requests.handle(
                    whole,
                    () -> reply(() -> {
                        OperatorApi.Download answer = site.answer(whole);
                        content.set(answer.content());
                        return answer.reply();
                    }));
            return new OperatorApi.Download(reply, content.get());
        });
    }

    private void refuseBody(HttpServerRequest request, HttpRequest head) {
        String hint = RequestKind.of(head) == RequestKind.FUNCTION ? " Pass larger code through S3." : "";
        reject(
                request,
                HttpErrors.reply(
                        413,
                        "RequestEntityTooLargeException",
                        "The request is larger than " + requests.maxBodyBytes(head) + " bytes." + hint));
    }

    private void reject(HttpServerRequest request, HttpReply reply) {
        RequestDrain.start(vertx, request);
        Responses.write(request, reply);
    }

    private void answer(HttpServerRequest request, Page page) {
        send(request, () -> {
            HttpReply reply = reply(page);
            EventStreamAnswer events = reply.events();
            return new OperatorApi.Download(reply, events == null ? null : new Events(events));
        });
    }

    private record Events(EventStreamAnswer answer) implements OperatorDownload.Content {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            answer.writeTo(out);
        }

        @Override
        public boolean isEndless() {
            return true;
        }
    }

    private void send(HttpServerRequest request, Supplier<OperatorApi.Download> opening) {
        var context = vertx.getOrCreateContext();
        execute(request, () -> {
            OperatorApi.Download download = opening.get();
            var content = download.content();
            if (content == null) {
                context.runOnContext(go -> Responses.answer(request, download.reply()));
            } else {
                context.runOnContext(go -> download.reply().headers().forEach(request.response()::putHeader));
                new StreamedReply(context, request).send(download.reply().contentType(), content);
            }
        });
    }

    /** Whoever asks gets an answer, whatever becomes of the page. */
    private static HttpReply reply(Page page) {
        try {
            return page.reply();
        } catch (RuntimeException | Error failure) {
            log.atError().setCause(failure).log("a page failed");
            byte[] text = "internal error\n".getBytes(StandardCharsets.UTF_8);
            return new HttpReply(500, "text/plain", Map.of(), text);
        }
    }
}
