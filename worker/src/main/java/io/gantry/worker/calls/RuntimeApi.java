package io.gantry.worker.calls;

import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.stream.FunctionCalls;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.IOUtils;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpVersion;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.io.entity.InputStreamEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves Lambda's Runtime API on the loopback of one environment, and passes on the responses of custom resources.
 *
 * @see <a href="https://docs.aws.amazon.com/lambda/latest/dg/runtimes-api.html">Runtime API</a>
 */
final class RuntimeApi {
    private static final Logger log = LoggerFactory.getLogger(RuntimeApi.class);
    private static final Pattern RESULT =
            Pattern.compile("POST /2018-06-01/runtime/invocation/([^/]+)/(response|error)");
    private static final int MAX_SOCKETS = 8;
    private static final int MAX_RELAYED_BYTES = 60_000;
    private static final String TOO_LARGE =
            "{\"errorType\":\"Function.ResponseSizeTooLarge\",\"errorMessage\":\"Response payload size exceeded maximum allowed payload size (6291456 bytes).\"}";

    private final Environment environment;
    private final Relay relay;
    private final String keyStore;
    private final Path spool;
    private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();

    /** Passes a custom resource's response on to a node. The outcome's verb is the status. */
    interface Relay {
        Outcome put(String path, Body body) throws IOException;
    }

    RuntimeApi(Environment environment, Relay relay, Path spool, String keyStore) {
        this.environment = environment;
        this.relay = relay;
        this.keyStore = keyStore;
        this.spool = spool;
    }

    /** Listens until the environment ends, and then closes the network. */
    static void start(Environment environment, TaskNetwork network, Path spool, String keyStore) throws IOException {
        var api = new RuntimeApi(
                environment,
                (path, body) -> network.send("PUT", path, Map.of("Connection", "close"), body),
                spool,
                keyStore);
        try {
            api.listen(network.listen(FunctionCalls.PORT));
            // The usual Node.js handlers send a custom resource's response there, whatever its URL
            // says.
            api.listen(network.listen(443));
        } finally {
            environment.onEnd(() -> {
                api.sockets.forEach(IOUtils::closeQuietly);
                network.close();
            });
        }
    }

    private void listen(ServerSocket server) {
        sockets.add(server);
        Thread.startVirtualThread(() -> {
            try {
                while (!server.isClosed()) {
                    Socket socket = server.accept();
                    if (sockets.size() >= MAX_SOCKETS) {
                        socket.close();
                    } else {
                        sockets.add(socket);
                        Thread.startVirtualThread(() -> serve(socket));
                    }
                }
            } catch (IOException closed) {
                environment.end(Outcome.of(FunctionCalls.GONE));
            }
        });
    }

    /** Serves one connection, with TLS if the client begins with it: Python's crhelper ignores the URL's scheme. */
    void serve(Socket socket) {
        try (socket;
                var connection = RuntimeConnection.accept(socket, keyStore)) {
            socket.setTcpNoDelay(true);
            ClassicHttpRequest request = connection.receiveRequestHeader();
            while (request != null && exchange(connection, request)) {
                request = connection.receiveRequestHeader();
            }
        } catch (IOException | HttpException | GeneralSecurityException | InterruptedException ended) {
            log.atDebug().setCause(ended).log("a runtime's connection ended");
        } finally {
            sockets.remove(socket);
        }
    }

    /** Returns whether the connection stays open. */
    private boolean exchange(RuntimeConnection connection, ClassicHttpRequest request)
            throws IOException, HttpException, InterruptedException {
        if (request.containsHeader("Expect")) {
            connection.sendResponseHeader(new BasicClassicHttpResponse(100));
            connection.flush();
        }
        connection.receiveRequestEntity(request);
        ClassicHttpResponse response;
        try (InputStream body = connection.body(request)) {
            response = answer(request, body);
            body.transferTo(OutputStream.nullOutputStream());
        }
        boolean persistent = HttpVersion.HTTP_1_1.equals(request.getVersion())
                && DefaultConnectionReuseStrategy.INSTANCE.keepAlive(request, response, HttpCoreContext.create());
        if (!persistent) {
            response.addHeader("Connection", "close");
        }
        connection.sendResponseHeader(response);
        connection.sendResponseEntity(response);
        connection.flush();
        return persistent;
    }

    private ClassicHttpResponse answer(ClassicHttpRequest request, InputStream body)
            throws IOException, InterruptedException {
        String route = request.getMethod() + ' ' + request.getPath();
        Matcher result = RESULT.matcher(route);
        if (result.matches()) {
            return response(complete(result.group(1), result.group(2).equals("error"), body), Body.of("{}"));
        }
        if (route.startsWith("PUT " + AwsEndpoints.RESPONSE_PATH)) {
            Outcome passed = relay.put(request.getPath(), Body.read(body, MAX_RELAYED_BYTES, spool));
            return response(Integer.parseInt(passed.verb()), passed.body());
        }
        return switch (route) {
            case "GET /2018-06-01/runtime/invocation/next" -> next();
            case "POST /2018-06-01/runtime/init/error" -> {
                Body report = payload(body);
                environment.end(new Outcome(FunctionCalls.ERROR, "", report == null ? Body.of(TOO_LARGE) : report));
                yield response(report == null ? 413 : 202, Body.of("{}"));
            }
            default ->
                response(404, Body.of("{\"errorMessage\":\"Gantry serves the Runtime API only, and no extensions.\"}"));
        };
    }

    /** Null if it is too large. */
    private @Nullable Body payload(InputStream in) throws IOException {
        Body body = Body.read(in, FunctionCalls.MAX_PAYLOAD_BYTES + 1, spool);
        if (body.length() > FunctionCalls.MAX_PAYLOAD_BYTES) {
            body.close();
            return null;
        }
        return body;
    }

    private int complete(String requestId, boolean failed, InputStream in) throws IOException {
        Body body = payload(in);
        if (body == null) {
            environment.complete(requestId, new Outcome(FunctionCalls.ERROR, "", Body.of(TOO_LARGE)));
            return 413;
        }
        if (environment.complete(requestId, new Outcome(failed ? FunctionCalls.ERROR : FunctionCalls.OK, "", body))) {
            return 202;
        }
        body.close();
        return 400;
    }

    private ClassicHttpResponse next() throws IOException, InterruptedException {
        Environment.Pending call = environment.next();
        if (call == null) {
            throw new EOFException("The environment has ended.");
        }
        FunctionCalls.Invocation invocation = call.invocation();
        ClassicHttpResponse response = response(200, call.payload());
        response.addHeader("Lambda-Runtime-Aws-Request-Id", invocation.requestId());
        response.addHeader("Lambda-Runtime-Invoked-Function-Arn", invocation.functionArn());
        response.addHeader(
                "Lambda-Runtime-Deadline-Ms",
                call.delivered().join().plusSeconds(invocation.timeoutSeconds()).toEpochMilli());
        if (invocation.clientContext() != null) {
            response.addHeader("Lambda-Runtime-Client-Context", invocation.clientContext());
        }
        return response;
    }

    private static ClassicHttpResponse response(int status, Body body) throws IOException {
        var response = new BasicClassicHttpResponse(status);
        response.addHeader("Content-Type", "application/json");
        response.addHeader("Content-Length", body.length());
        response.setEntity(new InputStreamEntity(body.stream(), body.length(), null));
        return response;
    }
}
