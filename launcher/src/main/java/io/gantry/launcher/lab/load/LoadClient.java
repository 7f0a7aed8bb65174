package io.gantry.launcher.lab.load;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.SocketAddress;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends GET requests over keep-alive connections. Like curl and browsers, it tries a name's next address when it cannot
 * connect. It never repeats a request that it has sent.
 */
public final class LoadClient implements AutoCloseable {
    private static final int FIRST_ERROR_STATUS = 400;
    private static final String TIMEOUT = "timeout";
    private static final int WARM_UP_REQUESTS = 40;
    private static final Duration MAX_WARM_UP = Duration.ofSeconds(10);

    /** Looks up the addresses of a host. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private final Vertx vertx = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setUseDaemonThread(true)
            .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
    private final Context context = vertx.getOrCreateContext();
    private final URI url;
    private final Load load;
    private final Resolver resolver;
    private final HttpClient http;
    private volatile List<InetAddress> addresses = List.of();
    private volatile @Nullable InetAddress lastConnected;

    public LoadClient(URI url, Load load) {
        this(url, load, InetAddress::getAllByName);
    }

    LoadClient(URI url, Load load, Resolver resolver) {
        this.url = url;
        this.load = load;
        this.resolver = resolver;
        http = vertx.httpClientBuilder()
                .with(new HttpClientOptions()
                        .setTrustAll(load.insecure())
                        .setVerifyHost(!load.insecure())
                        .setConnectTimeout((int) load.timeout().toMillis()))
                .with(new PoolOptions().setHttp1MaxSize(Load.MAX_OPEN_REQUESTS))
                // A broken connection shows in the outcome of its request.
                .withConnectHandler(connection -> connection.exceptionHandler(_ -> {}))
                .build();
    }

    /** Sends one request. Returns why it failed, or null. */
    public @Nullable String probe() {
        resolve();
        return sendAndWait();
    }

    /**
     * Sends requests that are not recorded, each on a new connection and to the next address, so that the first request
     * that a failover sends to another proxy does not meet a cold process.
     */
    public void warmUp() {
        resolve();
        var clock = new Stopwatch();
        for (int i = 0; i < WARM_UP_REQUESTS && clock.elapsed().compareTo(MAX_WARM_UP) < 0; i++) {
            List<InetAddress> known = addresses;
            lastConnected = known.isEmpty() ? null : known.get(i % known.size());
            sendAndWait();
        }
    }

    private @Nullable String sendAndWait() {
        var outcome = new CompletableFuture<Optional<String>>();
        send(false, error -> outcome.complete(Optional.ofNullable(error)));
        return outcome.join().orElse(null);
    }

    /** Sends each request at its time, however slow the answers are, and waits for them all. */
    public Recording run(Stopwatch clock) throws InterruptedException {
        var recording = new Recording(load.rate(), load.seconds());
        long lookups = vertx.setPeriodic(1_000, _ -> Thread.startVirtualThread(this::resolve));
        new LoadGenerator(load.rate(), Load.MAX_OPEN_REQUESTS)
                .run(
                        clock,
                        request -> request < load.requests(),
                        (request, due, done) -> send(true, error -> {
                            recording.add(request, clock.elapsed().minus(due), error);
                            done.run();
                        }));
        vertx.cancelTimer(lookups);
        return recording;
    }

    private void resolve() {
        try {
            addresses = List.of(resolver.resolve(url.getHost()));
        } catch (UnknownHostException unknown) {
            addresses = List.of();
        }
    }

    private void send(boolean keepAlive, Consumer<@Nullable String> outcome) {
        context.runOnContext(_ -> exchange(keepAlive)
                .onComplete(
                        status -> outcome.accept(status < FIRST_ERROR_STATUS ? null : "HTTP " + status),
                        failure -> outcome.accept(cause(failure))));
    }

    /** The status, once the whole body has been read. */
    private Future<Integer> exchange(boolean keepAlive) {
        var candidates = new ArrayList<>(addresses);
        if (candidates.isEmpty()) {
            return Future.failedFuture(new UnknownHostException());
        }
        Collections.rotate(candidates, -Math.max(0, candidates.indexOf(lastConnected)));
        Promise<Integer> status = Promise.promise();
        long timer = vertx.setTimer(load.timeout().toMillis(), _ -> status.tryFail(new TimeoutException()));
        connect(candidates, 0)
                .compose(request -> {
                    request.exceptionHandler(status::tryFail);
                    status.future().onFailure(_ -> request.reset());
                    if (!keepAlive) {
                        request.putHeader("Connection", "close");
                    }
                    return request.send();
                })
                .compose(response -> response.handler(_ -> {}).end().map(response.statusCode()))
                .onComplete(status::tryComplete, status::tryFail);
        return status.future().andThen(_ -> vertx.cancelTimer(timer));
    }

    private Future<HttpClientRequest> connect(List<InetAddress> candidates, int index) {
        InetAddress address = candidates.get(index);
        var options = new RequestOptions().setAbsoluteURI(url.toASCIIString());
        options.setServer(SocketAddress.inetSocketAddress(new InetSocketAddress(address, options.getPort())))
                .setConnectTimeout(Math.max(1, load.timeout().toMillis() / candidates.size()))
                .putHeader("User-Agent", "gantry-chaos");
        return http.request(options)
                .onSuccess(_ -> lastConnected = address)
                .recover(failure ->
                        index + 1 < candidates.size() ? connect(candidates, index + 1) : Future.failedFuture(failure));
    }

    private static String cause(Throwable failure) {
        return switch (failure) {
            case TimeoutException _, io.netty.channel.ConnectTimeoutException _ -> TIMEOUT;
            case UnknownHostException _ -> "unknown host";
            case ConnectException _ -> "connection refused";
            case SSLException _ -> "TLS error";
            default -> "connection lost";
        };
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
