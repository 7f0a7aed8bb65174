package io.gantry.worker.calls;

import io.gantry.common.stream.CallFrame;
import io.gantry.worker.dataplane.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.function.IOSupplier;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.io.entity.InputStreamEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

/** Listens and makes HTTP calls in the network namespace of a task. */
final class TaskNetwork implements Closeable {
    private static final Http1Config LIMITS =
            Http1Config.custom().setMaxLineLength(4 << 10).setMaxHeaderCount(32).build();
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int MAX_IDLE_CONNECTIONS = 64;

    private final NetworkNamespace namespace;
    private final URI server;
    private final Path spool;
    private final Deque<DefaultBHttpClientConnection> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean closed;

    /** Takes the only server that it calls. */
    TaskNetwork(long pid, URI server, Path spool) throws IOException {
        namespace = onPlatformThread(() -> new NetworkNamespace("/proc/" + pid + "/ns/net"));
        this.server = server;
        this.spool = spool;
    }

    /** A virtual thread could leave its carrier in the namespace. */
    private static <T> T onPlatformThread(IOSupplier<T> work) throws IOException {
        try {
            return CompletableFuture.supplyAsync(work.asSupplier()).join();
        } catch (CompletionException failure) {
            throw new IOException("The task's network cannot be entered.", failure);
        }
    }

    private <T> T open(IOSupplier<T> socket) throws IOException {
        return onPlatformThread(() -> namespace.call(socket.asSupplier()));
    }

    ServerSocket listen(int port) throws IOException {
        ServerSocketChannel channel = open(() -> ServerSocketChannel.open(StandardProtocolFamily.INET));
        try {
            return channel.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port))
                    .socket();
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
    }

    /** The outcome's verb is the status. Without the header {@code Connection}, the connection is used again. */
    Outcome send(String method, String path, Map<String, String> headers, Body body) throws IOException {
        var request = new BasicClassicHttpRequest(method, path);
        headers.forEach(request::addHeader);
        request.addHeader("Host", server.getAuthority());
        request.addHeader("Content-Length", body.length());
        request.setEntity(new InputStreamEntity(body.stream(), body.length(), null));
        DefaultBHttpClientConnection connection = idle.poll();
        connection = connection == null ? connect() : connection;
        try {
            connection.sendRequestHeader(request);
            connection.sendRequestEntity(request);
            connection.flush();
            ClassicHttpResponse response = connection.receiveResponseHeader();
            connection.receiveResponseEntity(response);
            Body answer = Body.read(response.getEntity().getContent(), CallFrame.MAX_REPLY_BYTES, spool);
            if (closed
                    || request.containsHeader("Connection")
                    || response.containsHeader("Connection")
                    || answer.length() == CallFrame.MAX_REPLY_BYTES
                    || idle.size() >= MAX_IDLE_CONNECTIONS) {
                connection.close();
            } else {
                idle.push(connection);
            }
            return new Outcome(Integer.toString(response.getCode()), "", answer);
        } catch (IOException | HttpException failure) {
            IOUtils.closeQuietly(connection);
            closeIdle();
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private DefaultBHttpClientConnection connect() throws IOException {
        var connection = new DefaultBHttpClientConnection(LIMITS);
        connection.bind(socket());
        return connection;
    }

    /** A new connection to the server. */
    Socket socket() throws IOException {
        Socket socket =
                open(() -> SocketChannel.open(StandardProtocolFamily.INET)).socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(
                    new InetSocketAddress(
                            InetAddress.ofLiteral(server.getHost()), server.getPort() < 0 ? 80 : server.getPort()),
                    TIMEOUT_MILLIS);
            return socket;
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    private void closeIdle() {
        for (var each = idle.poll(); each != null; each = idle.poll()) {
            IOUtils.closeQuietly(each);
        }
    }

    @Override
    public void close() {
        closed = true;
        closeIdle();
        namespace.close();
    }
}
