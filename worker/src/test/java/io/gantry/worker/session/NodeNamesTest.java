package io.gantry.worker.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.http.CaBundle;
import io.gantry.common.http.SystemResolver;
import io.gantry.common.time.Await;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.WebSocketClient;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("not-quick")
class NodeNamesTest {
    private static final String NAME = "n1.test";
    private static final String FIRST = "127.0.0.2";
    private static final String SECOND = "127.0.0.3";
    private static final String UNKNOWN = "unknown";

    private volatile CompletableFuture<String> answer = CompletableFuture.completedFuture(FIRST);
    private final AtomicInteger lookups = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private final Promise<Void> endOfPoll = Promise.promise();
    private final Vertx vertx =
            SystemResolver.install(Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)), this::lookUp);
    private final HttpClient http = NodeHttpClients.create(vertx, new HttpClientOptions(), new PoolOptions());
    private final WebSocketClient sockets = vertx.createWebSocketClient();
    private final int port = listen(SECOND, listen(FIRST, 0));

    @AfterEach
    void close() {
        answer.complete(UNKNOWN);
        vertx.close().await();
    }

    @Test
    void anUnknownNameIsReportedAndLookedUpAgain() {
        answer = CompletableFuture.completedFuture(UNKNOWN);
        assertThatThrownBy(() -> openSocket(NAME).await()).isInstanceOf(UnknownHostException.class);
        assertThatThrownBy(() -> get("/").await()).hasMessage("cannot resolve n1.test");

        answer = CompletableFuture.completedFuture(FIRST);
        assertThat(openSocket(NAME).await()).isEqualTo(FIRST);
        assertThat(get("/").await()).isEqualTo(FIRST);
    }

    @Test
    void newCallsFollowANameWhileAnOpenOneCompletes() {
        Future<String> poll = get("/poll");
        assertThat(get("/").await()).isEqualTo(FIRST);

        answer = CompletableFuture.completedFuture(SECOND);
        Await.THREADS.until("requests move", () -> get("/").await().equals(SECOND));
        assertThat(openSocket(NAME).await()).isEqualTo(SECOND);
        endOfPoll.complete();
        assertThat(poll.await()).isEqualTo(FIRST);
    }

    @Test
    void theWorkersTransportFollowsAName() {
        try (var transport = new VertxTransport(vertx, CaBundle.NONE)) {
            assertThat(post(transport)).isEqualTo(FIRST);

            answer = CompletableFuture.completedFuture(SECOND);
            Await.THREADS.until("calls move", () -> post(transport).equals(SECOND));
        }
    }

    @Test
    void anUnchangedAddressKeepsItsConnection() {
        HttpClient single =
                NodeHttpClients.create(vertx, new HttpClientOptions(), new PoolOptions().setHttp1MaxSize(1));
        Await.THREADS.until(
                "the name is resolved again", () -> get(single, "/").await().equals(FIRST) && lookups.get() > 1);
        assertThat(connections).hasValue(1);
    }

    @Test
    void theLastAddressIsUsedIfALookupFailsOrHangs() {
        assertThat(openSocket(NAME).await()).isEqualTo(FIRST);

        answer = CompletableFuture.completedFuture(UNKNOWN);
        assertThat(openSocket(NAME).await()).isEqualTo(FIRST);

        answer = new CompletableFuture<>();
        assertThat(openSocket(NAME).await()).isEqualTo(FIRST);
        assertThat(get("/").await()).isEqualTo(FIRST);
    }

    @Test
    void aFirstLookupDoesNotBlockOtherConnections() {
        answer = new CompletableFuture<>();
        Future<String> waiting = openSocket(NAME);
        Await.THREADS.until("the lookup starts", () -> lookups.get() == 1);

        assertThat(openSocket(SECOND).await()).isEqualTo(SECOND);
        answer.complete(FIRST);
        assertThat(waiting.await()).isEqualTo(FIRST);
    }

    private List<InetAddress> lookUp(String name) throws UnknownHostException {
        lookups.incrementAndGet();
        String address = answer.join();
        if (address.equals(UNKNOWN)) {
            throw new UnknownHostException(name);
        }
        return List.of(
                InetAddress.getByAddress(name, InetAddress.ofLiteral(address).getAddress()));
    }

    private int listen(String address, int requestedPort) {
        return vertx.createHttpServer()
                .connectionHandler(_ -> connections.incrementAndGet())
                .webSocketHandler(_ -> {})
                .requestHandler(request -> {
                    if (request.path().equals("/poll")) {
                        endOfPoll.future().onSuccess(_ -> request.response().end(address));
                    } else {
                        request.response().end(address);
                    }
                })
                .listen(requestedPort, address)
                .await()
                .actualPort();
    }

    private String post(Transport transport) {
        var response = new CompletableFuture<Transport.HttpAnswer>();
        URI uri = URI.create("http://" + NAME + ":" + port);
        transport.post(uri, Map.of(), "", Duration.ofMinutes(1), response::complete);
        return response.join().body();
    }

    private Future<String> openSocket(String host) {
        return sockets.connect(port, host, "/")
                .map(socket -> socket.remoteAddress().hostAddress());
    }

    private Future<String> get(String path) {
        return get(http, path);
    }

    private Future<String> get(HttpClient client, String path) {
        return client.request(HttpMethod.GET, port, NAME, path)
                .compose(request -> request.send().compose(HttpClientResponse::body))
                .map(Object::toString);
    }
}
