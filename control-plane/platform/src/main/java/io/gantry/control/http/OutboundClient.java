package io.gantry.control.http;

import io.gantry.control.aws.webhook.LoopbackUrls;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.aws.webhook.WebhookClient.Response;
import io.gantry.control.kernel.budget.SharedSlots;
import io.gantry.control.kernel.state.FairShare;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The one client for addresses that users choose. It connects to the very address that it has validated, follows no
 * redirect and inflates nothing.
 */
public final class OutboundClient implements WebhookClient, AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

    private record Transport(Vertx vertx, HttpClient http) {}

    /** What the client must know of its installation. */
    public interface Installation {
        /** Has no accounts, nodes or workers. */
        Installation NONE = new Installation() {};

        default OwnAddresses addresses() {
            return OwnAddresses.NONE;
        }

        /** The accounts that each get a share of the calls. */
        default Set<String> accounts() {
            return Set.of();
        }

        /** Whether the operator has chosen a URL that is called for an account. */
        default boolean isOfOperator(String account, URI target) {
            return LoopbackUrls.addressOf(target) != null;
        }
    }

    private final OutboundPolicy policy;
    private final Installation installation;
    private final SharedSlots calls;
    private @Nullable Transport transport;
    private boolean closed;

    /** Starts no thread before the first call. */
    public OutboundClient(OutboundPolicy policy, Installation installation) {
        this.policy = policy;
        this.installation = installation;
        this.calls = new SharedSlots(policy.maxCalls());
    }

    @Override
    public boolean needsOperator(URI target) {
        InetAddress loopback = LoopbackUrls.addressOf(target);
        return loopback != null && !policy.opensMachine(target.getHost(), loopback, portOf(target));
    }

    /**
     * Posts a body. Fails with {@link OutboundRejectedException} if the policy forbids the address or the response;
     * other failures may be temporary.
     *
     * @param timeout for the whole call, including the body of the response
     */
    @Override
    public CompletableFuture<Response> post(URI target, Map<String, String> headers, String body, Duration timeout) {
        return send(FairShare.NO_ACCOUNT, HttpMethod.POST, target, headers, body, timeout);
    }

    @Override
    public WebhookClient forAccount(String account) {
        return (target, headers, body, timeout) -> send(account, HttpMethod.POST, target, headers, body, timeout);
    }

    /** Gets the body of a response with status 200; fails as {@link #post} does, or for another status. */
    public CompletableFuture<String> get(URI target, Duration timeout) {
        return send(FairShare.NO_ACCOUNT, HttpMethod.GET, target, Map.of(), "", timeout)
                .thenCompose(response -> response.status() == 200
                        ? CompletableFuture.completedFuture(response.body())
                        : CompletableFuture.failedFuture(
                                new IOException(target + " answered with status " + response.status())));
    }

    private CompletableFuture<Response> send(
            String account, HttpMethod method, URI target, Map<String, String> headers, String body, Duration timeout) {
        if (!calls.tryAcquire(installation.accounts(), account)) {
            return CompletableFuture.failedFuture(new IOException(
                    calls.hasFree(1)
                            ? FairShare.exceeded(account, "outbound-max-calls")
                            : "too many calls are in progress (outbound-max-calls)"));
        }
        var result = new CompletableFuture<Response>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        Thread.startVirtualThread(() -> {
            try {
                HttpClientRequest request = connect(account, method, target);
                headers.forEach(request::putHeader);
                // Closing ends a response that is too large or too slow.
                var _ = result.whenComplete((_, _) -> request.connection().close());
                request.response()
                        .onSuccess(response -> read(response, result))
                        .onFailure(result::completeExceptionally);
                request.end(body).onFailure(result::completeExceptionally);
            } catch (IOException | InterruptedException | RuntimeException failure) {
                result.completeExceptionally(failure);
            }
        });
        return result.whenComplete((_, _) -> calls.release(account, 1));
    }

    private HttpClientRequest connect(String account, HttpMethod method, URI target)
            throws IOException, InterruptedException {
        boolean tls = "https".equalsIgnoreCase(target.getScheme());
        String host = target.getHost();
        if (host == null || !(tls || "http".equalsIgnoreCase(target.getScheme()))) {
            throw new OutboundRejectedException("the target is not an http or https URL");
        }
        int port = portOf(target);
        OwnAddresses own = installation.addresses();
        boolean ofOperator = installation.isOfOperator(account, target);
        InetAddress[] addresses = InetAddress.getAllByName(host);
        for (InetAddress address : addresses) {
            String denial = policy.denial(host, address, port, own.destinationOf(address, port), ofOperator);
            if (denial != null) {
                throw new OutboundRejectedException(host + ':' + port + ' ' + denial);
            }
        }
        URI ascii = URI.create(target.toASCIIString());
        String path = ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath();
        var options = new RequestOptions()
                .setMethod(method)
                .setSsl(tls)
                .setHost(host)
                .setPort(port)
                .setURI(ascii.getRawQuery() == null ? path : path + '?' + ascii.getRawQuery())
                .setServer(SocketAddress.inetSocketAddress(port, addresses[0].getHostAddress()));
        Future<HttpClientRequest> request = transport().http().request(options);
        try {
            return request.toCompletionStage().toCompletableFuture().get();
        } catch (ExecutionException failure) {
            throw new IOException("cannot connect to " + host + ':' + port + ": " + failure.getMessage(), failure);
        }
    }

    private static int portOf(URI target) {
        return target.getPort() >= 0 ? target.getPort() : "https".equalsIgnoreCase(target.getScheme()) ? 443 : 80;
    }

    private void read(HttpClientResponse response, CompletableFuture<Response> result) {
        Buffer body = Buffer.buffer();
        response.exceptionHandler(result::completeExceptionally);
        response.handler(part -> {
            if ((long) body.length() + part.length() <= policy.maxResponseBytes()) {
                body.appendBuffer(part);
            } else {
                result.completeExceptionally(
                        new OutboundRejectedException("the response is larger than %d bytes (outbound-max-response)"
                                .formatted(policy.maxResponseBytes())));
            }
        });
        response.endHandler(_ -> result.complete(new Response(response.statusCode(), body.toString())));
    }

    private synchronized Transport transport() throws ConnectException {
        if (closed) {
            throw new ConnectException("the node is closing");
        }
        if (transport == null) {
            Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
            var options = new HttpClientOptions().setKeepAlive(false).setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
            transport = new Transport(
                    vertx, vertx.createHttpClient(options, new PoolOptions().setHttp1MaxSize(policy.maxCalls())));
        }
        return transport;
    }

    /** Ends all calls. */
    @Override
    public synchronized void close() {
        closed = true;
        if (transport != null) {
            transport.vertx().close().await();
        }
    }
}
