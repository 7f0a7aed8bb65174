package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import io.gantry.worker.balancer.core.CheckResult;
import io.gantry.worker.balancer.core.ProxyProtocol;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.NetSocket;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Performs one health check, on a connection of its own. */
final class HealthProbe {
    private static final String USER_AGENT = "ELB-HealthChecker/2.0";
    private static final int MAX_HEAD_BYTES = 8 * 1024;

    /** The status line of the final response, after any interim ones. */
    private static final Pattern STATUS = Pattern.compile("(?:\\A|\\n\\r?\\n)HTTP/1\\.[01] ([2-9][0-9]{2})\\s");

    private final Promise<CheckResult> result = Promise.promise();
    private final Promise<Void> deadline = Promise.promise();
    private final Network network;
    private final HealthCheck check;
    private final String address;
    private final int port;

    private HealthProbe(HealthCheck check, Upstream upstream) {
        this.check = check;
        network = upstream.network;
        address = upstream.target.address();
        port = check.port() == 0 ? upstream.target.port() : check.port();
    }

    /** The future always succeeds, within the check's timeout. */
    static Future<CheckResult> run(Balancer balancer, TargetGroup group, Upstream upstream) {
        var probe = new HealthProbe(group.config().healthCheck(), upstream);
        balancer.after(1000L * probe.check.timeoutSeconds(), _ -> {
            probe.result.tryComplete(CheckResult.TIMEOUT);
            probe.deadline.complete();
        });
        if (upstream.http2()) {
            probe.overHttp2("GRPC".equals(group.config().protocolVersion()));
        } else {
            probe.overSocket(group.proxyProtocol() ? ProxyProtocol.local() : new byte[0]);
        }
        return probe.result.future();
    }

    /** Uses a socket, since an HTTP client cannot send the PROXY header first. */
    private void overSocket(byte[] preface) {
        boolean tls = check.protocol() == Protocol.HTTPS;
        network.connect(address, port, preface, tls).onFailure(this::fail).onSuccess(socket -> {
            socket.exceptionHandler(this::fail);
            if (tls || check.protocol() == Protocol.HTTP) {
                get(socket);
            } else {
                result.tryComplete(CheckResult.PASSED);
                socket.close();
            }
        });
    }

    /** Reads on after the status, so that the target does not see a reset. */
    private void get(NetSocket socket) {
        var head = new StringBuilder();
        deadline.future().onComplete(_ -> socket.close());
        socket.closeHandler(_ -> fail("connection closed without a response"));
        socket.handler(data -> {
            if (!result.future().isComplete()) {
                Matcher status = STATUS.matcher(head.append(data.toString(StandardCharsets.ISO_8859_1)));
                if (status.find()) {
                    complete(status.group(1));
                } else if (head.length() > MAX_HEAD_BYTES) {
                    fail("response is not HTTP");
                }
            }
        });
        socket.write("GET "
                + path()
                + " HTTP/1.1\r\nHost: "
                + address
                + (port == 80 ? "" : ":" + port)
                + "\r\nConnection: close\r\nUser-Agent: "
                + USER_AGENT
                + "\r\n\r\n");
    }

    private void overHttp2(boolean grpc) {
        HttpClient client = network.call(
                new TargetClient(check.protocol() == Protocol.HTTPS, true, Network.CONNECT_TIMEOUT_MILLIS)::create);
        result.future().onComplete(_ -> client.close());
        network.call(_ -> client.request(grpc ? HttpMethod.POST : HttpMethod.GET, port, address, path()))
                .compose(request -> {
                    request.exceptionHandler(this::fail).putHeader("user-agent", USER_AGENT);
                    // Five zero bytes are an empty gRPC message.
                    return grpc
                            ? request.putHeader("content-type", "application/grpc")
                                    .putHeader("te", "trailers")
                                    .send(Buffer.buffer(new byte[5]))
                            : request.send();
                })
                .onFailure(this::fail)
                .onSuccess(response -> {
                    response.exceptionHandler(this::fail);
                    if (grpc) {
                        response.endHandler(_ -> complete(Objects.requireNonNullElse(
                                response.getTrailer("grpc-status"),
                                Objects.toString(response.getHeader("grpc-status")))));
                    } else {
                        complete(Integer.toString(response.statusCode()));
                    }
                });
    }

    private String path() {
        return check.path().replaceAll("[\\p{Cntrl} ]", "%20");
    }

    private void complete(String code) {
        result.tryComplete(
                code.matches("[0-9]{1,3}")
                        ? CheckResult.ofCode(Integer.parseInt(code), check.matcher())
                        : CheckResult.FAILED);
    }

    private void fail(Throwable failure) {
        fail(
                switch (failure) {
                    case ConnectTimeoutException _ -> "connection timed out";
                    case ConnectException _ -> "connection refused";
                    case NoRouteToHostException _ -> "no route to the target";
                    case SSLException _ -> "TLS handshake failed";
                    default -> "connection failed";
                });
    }

    private void fail(String cause) {
        result.tryComplete(CheckResult.failed(cause + " on port " + port));
    }
}
