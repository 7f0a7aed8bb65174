package io.gantry.worker.balancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gantry.common.net.TestPorts;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.worker.balancer.core.ServiceConnectAttributes;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A balancer on the loopback, with one listener port and a Vert.x for its clients and targets. */
final class BalancerFixture implements AutoCloseable {
    static final String LOOPBACK = "127.0.0.1";
    static final int LISTENER_PORT = 80;
    static final int EVENT_LOOPS = 3;

    final int port = TestPorts.reserve();
    final Vertx peers = vertx();
    final HttpClient client = peers.createHttpClient();
    final Map<String, String> attributes = new HashMap<>();
    final Map<String, String> listenerAttributes = new HashMap<>();
    volatile boolean admitted = true;
    private final Vertx host = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(EVENT_LOOPS));
    private final Vertx vpc = vertx();
    private final List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    private final BlockingQueue<List<TargetReport>> reports = new LinkedBlockingQueue<>();
    private final BalancerServer server = new BalancerServer(new BalancerServer.Environment(
            host.exceptionHandler(uncaught::add),
            vpc.exceptionHandler(uncaught::add),
            BalancerServer.MAX_EVENT_LOOPS,
            LOOPBACK,
            _ -> port,
            (_, _, _) -> admitted,
            reports::add));

    record Answer(int status, MultiMap headers, String body) {}

    private static Vertx vertx() {
        return Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    }

    static <T> T await(Future<T> future) {
        try {
            return future.await(30, TimeUnit.SECONDS);
        } catch (TimeoutException timeout) {
            throw new AssertionError(timeout);
        }
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(30, TimeUnit.SECONDS), "nothing arrived");
    }

    /** Starts a target that passes its health checks. */
    Target target(Handler<HttpServerRequest> handler) {
        return target(new HttpServerOptions(), request -> {
            if (request.path().equals("/health")) {
                request.response().end();
            } else {
                handler.handle(request);
            }
        });
    }

    Target target(HttpServerOptions options, Handler<HttpServerRequest> handler) {
        int own = TestPorts.reserve();
        await(peers.createHttpServer(options)
                .requestHandler(handler)
                .exceptionHandler(_ -> {})
                .listen(own, LOOPBACK));
        return targetAt(own);
    }

    Target named(String name) {
        return target(request -> request.response().end(name));
    }

    static Target targetAt(int port) {
        return new Target("t" + port, LOOPBACK, port, true, false, true);
    }

    static Target draining(Target target) {
        return new Target(target.key(), target.address(), target.port(), true, true, true);
    }

    static TargetGroupConfig group(String arn, Map<String, String> attributes, Target... targets) {
        return new TargetGroupConfig(
                arn,
                Protocol.HTTP,
                "HTTP1",
                attributes,
                new HealthCheck(Protocol.HTTP, 0, "/health", 300, 20, 2, 2, "200"),
                List.of(targets));
    }

    static ListenerRule forwardTo(String arn) {
        return new ListenerRule(
                "default",
                List.of(),
                new ListenerRule.Forward(List.of(new ListenerRule.Weighted(arn, 1)), 0),
                null,
                null);
    }

    BlockingQueue<String> accessLog(String arn) {
        var lines = new LinkedBlockingQueue<String>();
        server.logTo(new AccessLog(arn, lines::add));
        return lines;
    }

    /** The names of the threads that have finished requests. */
    Set<String> servingThreads() {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        server.logTo(new AccessLog(
                "arn:aws:elasticloadbalancing:r:1:loadbalancer/app/b/1",
                _ -> threads.add(Thread.currentThread().getName())));
        return threads;
    }

    List<TrafficCounts> takeTraffic() {
        return await(server.takeTraffic("node"));
    }

    void stopListening() {
        await(server.stopListening(BalancerServer.Side.HOST, Duration.ofSeconds(30)));
    }

    void serve(Target... targets) {
        serve(Protocol.HTTP, group("g", Map.of(), targets));
    }

    void serve(Protocol protocol, TargetGroupConfig group, BalancerConfig.Certificate... certificates) {
        apply(listener(protocol, null, List.of(forwardTo(group.arn())), certificates), group);
    }

    /** Serves a target whose port gets no health checks. */
    void serveUnchecked(Protocol protocol, int targetPort) {
        var check = new HealthCheck(Protocol.TCP, named("").port(), "", 300, 20, 2, 2, "");
        serve(protocol, new TargetGroupConfig("g", protocol, "HTTP1", Map.of(), check, List.of(targetAt(targetPort))));
    }

    /** Serves a target as Service Connect does, where clients may use HTTP/2 without TLS. */
    void serveAsEndpoint(String targetVersion, int targetPort) {
        listenerAttributes.put(ServiceConnectAttributes.PROTOCOL, "HTTP2");
        serve(
                Protocol.HTTP,
                new TargetGroupConfig(
                        "g",
                        Protocol.HTTP,
                        targetVersion,
                        Map.of(ServiceConnectAttributes.DISCOVERY_NAME, "g"),
                        new HealthCheck(Protocol.TCP, 0, "", 300, 20, 2, 2, ""),
                        List.of(targetAt(targetPort))));
    }

    Listener listener(
            Protocol protocol, String policy, List<ListenerRule> rules, BalancerConfig.Certificate... certificates) {
        return new Listener(
                "l",
                protocol,
                LISTENER_PORT,
                policy,
                List.of(),
                List.of(certificates),
                Map.copyOf(listenerAttributes),
                rules);
    }

    void apply(Listener listener, TargetGroupConfig... groups) {
        boolean http = listener.protocol() == Protocol.HTTP || listener.protocol() == Protocol.HTTPS;
        await(server.apply(new BalancerConfig(
                "b",
                http ? BalancerConfig.Type.APPLICATION : BalancerConfig.Type.NETWORK,
                "vpc",
                Map.copyOf(attributes),
                List.of(listener),
                List.of(groups))));
    }

    List<TargetReport> awaitReports(Predicate<List<TargetReport>> wanted) throws InterruptedException {
        List<TargetReport> latest = next(reports);
        while (!wanted.test(latest)) {
            latest = next(reports);
        }
        return latest;
    }

    /** Composes futures on an event loop, where no event can pass before its handler is set. */
    <T> Future<T> onLoop(Supplier<Future<T>> action) {
        Promise<T> result = Promise.promise();
        peers.runOnContext(_ -> action.get().onComplete(result));
        return result.future();
    }

    Future<Answer> send(HttpMethod method, String uri, String body, String... headers) {
        return onLoop(() -> client.request(method, port, LOOPBACK, uri).compose(request -> {
            for (int i = 0; i < headers.length; i += 2) {
                request.putHeader(headers[i], headers[i + 1]);
            }
            return (body == null ? request.send() : request.send(body)).compose(BalancerFixture::read);
        }));
    }

    static Future<Answer> read(HttpClientResponse response) {
        return response.body().map(body -> new Answer(response.statusCode(), response.headers(), body.toString()));
    }

    Answer get(String uri, String... headers) {
        return await(send(HttpMethod.GET, uri, null, headers));
    }

    Socket connect() throws IOException {
        var socket = new Socket(InetAddress.ofLiteral(LOOPBACK), port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    /** Sends the text and returns all that arrives until the balancer closes the connection. */
    String raw(String text) throws IOException {
        var received = new ByteArrayOutputStream();
        try (Socket socket = connect()) {
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
            socket.getInputStream().transferTo(received);
        } catch (SocketException reset) {
            // A close with unread input is a reset.
        }
        return received.toString(ISO_8859_1);
    }

    @Override
    public void close() {
        await(server.close());
        List<Throwable> seen = List.copyOf(uncaught);
        await(Future.join(host.close(), vpc.close(), peers.close()));
        if (!seen.isEmpty()) {
            throw new AssertionError("uncaught on the event loop", seen.getFirst());
        }
    }
}
