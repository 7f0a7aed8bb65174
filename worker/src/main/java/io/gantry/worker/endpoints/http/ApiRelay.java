package io.gantry.worker.endpoints.http;

import io.gantry.common.acs.AwsEndpoints;
import io.gantry.worker.session.NodeHttpClients;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Streams the signed AWS requests of tasks to a node. It keeps {@code Host}, which is signed, and adds no credentials.
 */
public final class ApiRelay {
    static final int IDLE_SECONDS = 120;
    static final int MAX_CHUNK_BYTES = 64 << 10;
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int MAX_CONNECTIONS_PER_NODE = 256;
    private static final int MAX_REQUESTS_PER_KEY = MAX_CONNECTIONS_PER_NODE / 2;
    private static final int MAX_QUEUED_MILLIS = 5_000;
    private static final String UNREACHABLE = "No Gantry node is reachable";
    private static final Pattern KEY = Pattern.compile("(?:Credential|AWSAccessKeyId)=(\\w+)");
    private static final List<String> HOP_HEADERS =
            List.of("connection", "keep-alive", "upgrade", "te", "proxy-connection");

    private final HttpClient client;
    private final List<URI> nodes;
    private final Map<String, Integer> inFlight = new ConcurrentHashMap<>();
    private final AtomicInteger preferred = new AtomicInteger();

    /** Takes a list of nodes that may grow. */
    public ApiRelay(Vertx vertx, HttpClientOptions options, List<URI> nodes) {
        this.nodes = nodes;
        client = NodeHttpClients.create(
                vertx,
                options.setConnectTimeout(CONNECT_TIMEOUT_MILLIS).setMaxChunkSize(MAX_CHUNK_BYTES),
                new PoolOptions()
                        .setHttp1MaxSize(MAX_CONNECTIONS_PER_NODE)
                        .setMaxWaitQueueSize(TaskShares.MAX_RELAYED_CONNECTIONS));
    }

    static boolean accepts(HttpServerRequest request) {
        String query = String.valueOf(request.query());
        return request.uri().startsWith("/")
                && (String.valueOf(request.getHeader(HttpHeaders.AUTHORIZATION)).startsWith("AWS4-")
                        || request.uri().startsWith(AwsEndpoints.RESPONSE_PATH)
                        || query.contains("X-Amz-Signature=")
                        || query.contains("AWSAccessKeyId="));
    }

    void relay(HttpServerRequest request) {
        String signer = signer(request);
        request.response()
                .endHandler(_ -> inFlight.computeIfPresent(signer, (_, count) -> count == 1 ? null : count - 1));
        if (inFlight.merge(signer, 1, Integer::sum) > MAX_REQUESTS_PER_KEY) {
            fail(request, "Too many concurrent requests");
            return;
        }
        request.pause();
        connect(request, preferred.get(), nodes.size());
    }

    /** Tasks share addresses, so a busy one is known by its access key. */
    private static String signer(HttpServerRequest request) {
        Matcher key = KEY.matcher(request.getHeader(HttpHeaders.AUTHORIZATION) + " " + request.query());
        return key.find() ? key.group(1) : "";
    }

    private void connect(HttpServerRequest request, int index, int attempts) {
        client.request(new RequestOptions()
                        .setAbsoluteURI(nodes.get(index).toString())
                        .setURI(request.uri())
                        .setMethod(request.method())
                        .setConnectTimeout(MAX_QUEUED_MILLIS))
                .onSuccess(upstream -> send(request, upstream, index))
                .onFailure(_ -> {
                    avoid(index);
                    if (attempts > 1 && !request.response().closed()) {
                        connect(request, (index + 1) % nodes.size(), attempts - 1);
                    } else {
                        fail(request, UNREACHABLE);
                    }
                });
    }

    /** A request that was sent is not repeated here. The SDK's retry goes to the next node. */
    private void avoid(int index) {
        preferred.compareAndSet(index, (index + 1) % nodes.size());
    }

    private void send(HttpServerRequest request, HttpClientRequest upstream, int index) {
        HttpServerResponse response = request.response();
        upstream.exceptionHandler(_ -> {});
        if (response.closed()) {
            upstream.reset();
            return;
        }
        response.closeHandler(_ -> upstream.reset());
        copy(request.headers(), upstream.headers());
        upstream.putHeader(AwsEndpoints.RELAY_HEADER, "true")
                .setChunked(request.headers().contains(HttpHeaders.TRANSFER_ENCODING));
        upstream.response()
                .compose(answer -> {
                    if (answer.statusCode() == 503) {
                        avoid(index);
                    }
                    return respond(request, answer);
                })
                .onComplete(result -> {
                    if (result.failed()) {
                        avoid(index);
                        fail(request, UNREACHABLE);
                    }
                    if (result.failed() || !request.isEnded()) {
                        upstream.reset();
                    }
                });
        if (request.headers().contains(HttpHeaders.EXPECT)) {
            upstream.continueHandler(_ -> response.writeContinue()).writeHead();
        }
        request.pipe().endOnFailure(false).to(upstream);
    }

    private static Future<Void> respond(HttpServerRequest request, HttpClientResponse answer) {
        HttpServerResponse response = request.response().setStatusCode(answer.statusCode());
        copy(answer.headers(), response.headers());
        if (!request.isEnded()) {
            response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        return answer.pipe().endOnFailure(false).to(response).onComplete(_ -> discardBody(request));
    }

    /** A client may read a rejection only once it has sent its whole body. */
    private static void discardBody(HttpServerRequest request) {
        if (!request.isEnded()) {
            request.handler(_ -> {}).resume();
        }
    }

    private static void copy(MultiMap from, MultiMap to) {
        to.addAll(from);
        HOP_HEADERS.forEach(to::remove);
    }

    private static void fail(HttpServerRequest request, String reason) {
        HttpServerResponse response = request.response();
        if (response.headWritten() || response.closed()) {
            request.connection().close();
            return;
        }
        response.headers().clear().add(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        response.setStatusCode(503).setStatusMessage(reason).end();
        discardBody(request);
    }
}
