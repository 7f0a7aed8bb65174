package io.gantry.control.admin;

import io.gantry.common.http.LateHttpClient;
import io.gantry.control.kernel.raft.transport.PeerAddresses;
import io.gantry.control.kernel.tls.NodeTls;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Opens the HTTP connections to other nodes, members or not. Addresses are {@code host:port}. */
public final class PeerClient implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private final Duration timeout;
    private final LateHttpClient plain;
    private final NodeTls tls;
    private final String statusToken;
    private @Nullable HttpClient secure;

    /**
     * Connects as the mode of {@code tls} says.
     *
     * @param statusToken what the status pages of other nodes require; empty for nothing
     */
    public PeerClient(NodeTls tls, String statusToken) {
        this(tls, statusToken, DEFAULT_TIMEOUT);
    }

    private PeerClient(NodeTls tls, String statusToken, Duration timeout) {
        this.tls = tls;
        this.statusToken = statusToken;
        this.timeout = timeout;
        this.plain = new LateHttpClient(timeout);
    }

    /** A new client with another timeout for connecting (including TLS) and for status requests. */
    PeerClient newClient(Duration timeout) {
        return new PeerClient(tls, statusToken, timeout);
    }

    /** A node answered with a status other than 200. */
    public static final class StatusException extends IOException {
        private static final long serialVersionUID = 1;

        private final int status;

        StatusException(URI uri, int status) {
            super(uri + " answered " + status);
            this.status = status;
        }

        public int status() {
            return status;
        }
    }

    /** The scheme with which clients reach the API of any member. */
    String scheme() {
        return tls.mode().connectsWithTls() ? "https" : "http";
    }

    public URI uri(String address, String path) {
        URI uri = URI.create(scheme() + "://" + address + path);
        if (!isSecure(uri) || uri.getHost() == null) {
            return uri;
        }
        // The JDK sends the configured server name only if the URI holds an IP address.
        try {
            return ipUri(InetAddress.getByName(uri.getHost()), uri.getPort(), path);
        } catch (UnknownHostException reportedByTheRequest) {
            return uri;
        }
    }

    /** Uses the last known address, so the request must name its recipient. */
    public URI memberUri(Peer member, String path) throws IOException {
        var address = PeerAddresses.SYSTEM.resolve(member.raft().address(), timeout);
        return ipUri(address.getAddress(), member.basePort(), path);
    }

    private URI ipUri(InetAddress host, int port, String path) {
        String ip = host.getHostAddress();
        return URI.create(scheme() + "://" + (ip.contains(":") ? '[' + ip + ']' : ip) + ':' + port + path);
    }

    private static boolean isSecure(URI uri) {
        return "https".equals(uri.getScheme());
    }

    /** The client for the node's current certificate. */
    private synchronized HttpClient secure() {
        SSLContext context = tls.peerContext();
        HttpClient client = secure;
        if (client == null || !client.sslContext().equals(context)) {
            // The previous client ends its requests, and is then collected with its connections.
            var parameters = new SSLParameters();
            parameters.setProtocols(new String[] {"TLSv1.3"});
            parameters.setServerNames(List.of(new SNIHostName(NodeTls.PEER_NAME)));
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(timeout)
                    .sslContext(context)
                    .sslParameters(parameters)
                    .build();
            secure = client;
        }
        return client;
    }

    /** Completes with the body, or fails unless the status is 200. Cancelling ends the request. */
    public <T> CompletableFuture<T> send(HttpRequest request, BodyHandler<T> body) {
        return (isSecure(request.uri()) ? secure() : plain.get())
                .sendAsync(
                        request, head -> head.statusCode() == 200 ? body.apply(head) : BodySubscribers.replacing(null))
                .thenCompose(PeerClient::body);
    }

    private static <T> CompletableFuture<T> body(HttpResponse<T> response) {
        return response.statusCode() == 200
                ? CompletableFuture.completedFuture(response.body())
                : CompletableFuture.failedFuture(new StatusException(response.uri(), response.statusCode()));
    }

    /** Waits for a response, and cancels the request if none arrives in time. */
    public static <T> T await(CompletableFuture<T> response, Duration timeout) throws IOException {
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        } catch (TimeoutException late) {
            throw new IOException("a node did not answer in " + timeout.toSeconds() + " s", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a node");
        } finally {
            response.cancel(true);
        }
    }

    /** The status page, which needs no signature; null if no node answers there. */
    public @Nullable JsonNode status(String address) {
        try {
            return fetchStatus(address);
        } catch (IOException noNode) {
            return null;
        }
    }

    /** Fails with a message for the operator, which never quotes the request or the response. */
    JsonNode fetchStatus(String address) throws IOException {
        try {
            var request = HttpRequest.newBuilder(uri(address, "/status"));
            if (!statusToken.isEmpty()) {
                request.header("Authorization", "Bearer " + statusToken);
            }
            return JsonMapper.shared().readTree(await(send(request.build(), BodyHandlers.ofByteArray()), timeout));
        } catch (IOException failed) {
            throw new IOException(describe(failed.getCause()), failed);
        } catch (JacksonException | IllegalArgumentException invalid) {
            throw new IOException(describe(invalid), invalid);
        }
    }

    private String describe(@Nullable Throwable cause) {
        return switch (cause) {
            case StatusException rejected
            when rejected.status() == 401 -> "HTTP 401; all nodes need the same status-token";
            case StatusException rejected -> "HTTP " + rejected.status();
            case TimeoutException _, HttpTimeoutException _ -> "timed out after " + timeout.toSeconds() + " s";
            case ConnectException failed when isUnresolved(failed) -> "unknown host";
            case ConnectException _ -> "connection refused or host unreachable";
            case SSLException failed -> "TLS failed: " + failed.getMessage();
            case IllegalArgumentException _ -> "invalid address or status-token";
            case null, default -> "no valid " + scheme() + " response";
        };
    }

    private static boolean isUnresolved(@Nullable Throwable failure) {
        return failure != null && (failure instanceof UnresolvedAddressException || isUnresolved(failure.getCause()));
    }

    @Override
    public synchronized void close() {
        plain.close();
        if (secure != null) {
            secure.shutdownNow();
        }
    }
}
