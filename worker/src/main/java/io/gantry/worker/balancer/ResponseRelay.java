package io.gantry.worker.balancer;

import io.gantry.common.traffic.TrafficCounts.Counter;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;

/** Streams a target's final response to the client. */
final class ResponseRelay {
    private final Exchange exchange;
    private final HttpServerResponse response;
    private final TargetGroup group;
    private final HttpClientResponse answer;
    private boolean paused;

    ResponseRelay(Exchange exchange, TargetGroup group, HttpClientResponse answer) {
        this.exchange = exchange;
        this.group = group;
        this.answer = answer;
        response = exchange.response;
    }

    /** Returns false if the head cannot be relayed. */
    boolean copyHead() {
        MultiMap headers = answer.headers();
        int status = answer.statusCode();
        for (String coding : ForwardedHeaders.listElements(headers, "transfer-encoding")) {
            if (!coding.equalsIgnoreCase("chunked") && !coding.equalsIgnoreCase("identity")) {
                return false;
            }
        }
        try {
            ForwardedHeaders.copy(headers, response.headers());
        } catch (IllegalArgumentException invalidHeader) {
            return false;
        }

        if ((status == 101 || status == 426) && !exchange.client.isHttp2()) {
            Upgrades.name(response.headers(), ForwardedHeaders.listElements(headers, "upgrade"));
        }
        response.setStatusCode(status);
        // Vert.x would add a length to a 304 with another phrase.
        if (status != 304 && !answer.statusMessage().equals(response.getStatusMessage())) {
            response.setStatusMessage(answer.statusMessage());
        }
        return true;
    }

    /** Relays all but the end of the response, which is left to {@code onEnd}. */
    void stream(Runnable onEnd) {
        int status = answer.statusCode();
        // A gRPC status among the headers must arrive in the frame that ends the stream.
        boolean hasBody = status != 204
                && status != 304
                && !exchange.request.method().equals(HttpMethod.HEAD)
                && !(answer.version() == HttpVersion.HTTP_2 && answer.headers().contains("grpc-status"));
        boolean chunked = hasBody && !response.headers().contains("content-length");
        if (chunked && exchange.request.version() == HttpVersion.HTTP_1_0) {
            exchange.closeAfterResponse();
        }
        exchange.completeHead();
        if (chunked) {
            response.setChunked(true).writeHead();
        } else if (hasBody) {
            // The head shares a packet with a body that has arrived, but does not wait for one.
            Sockets.afterRead(exchange.client.connection, () -> {
                if (!exchange.isFinished() && !response.headWritten()) {
                    response.writeHead();
                }
            });
        }
        answer.exceptionHandler(_ -> fail()).handler(this::write).endHandler(_ -> end(onEnd));
    }

    private void write(Buffer data) {
        if (!exchange.isFinished()) {
            exchange.touch();
            group.traffic().add(Counter.BYTES, data.length());
            response.write(data);
            if (!exchange.isFinished() && response.writeQueueFull()) {
                setPaused(true);
                response.drainHandler(_ -> setPaused(false));
            }
        }
    }

    /**
     * Stops the target, not the stream of Vert.x, which loses what it has queued when the target closes or resets.
     * Other streams of an HTTP/2 connection go on.
     */
    private void setPaused(boolean wanted) {
        if (paused == wanted) {
            return;
        }
        paused = wanted;
        Channel channel = Sockets.channel(answer.request().connection());
        Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
        if (http2 == null) {
            channel.config().setAutoRead(!wanted);
            return;
        }
        Http2Stream stream = http2.connection().stream((int) answer.request().streamId());
        if (stream != null) {
            var flow = http2.decoder().flowController();
            try {
                flow.incrementWindowSize(stream, (wanted ? -1 : 1) * flow.initialWindowSize());
                channel.flush();
            } catch (Http2Exception invalidWindow) {
                fail();
            }
        }
    }

    private void end(Runnable onEnd) {
        setPaused(false);
        if (exchange.isFinished()) {
            return;
        }
        try {
            if (!answer.trailers().isEmpty()) {
                ForwardedHeaders.copy(answer.trailers(), response.trailers());
            }
        } catch (IllegalArgumentException invalidTrailer) {
            exchange.abort();
            return;
        }
        onEnd.run();
    }

    /** Responds with 502, or aborts if the response has begun. */
    void fail() {
        if (!exchange.isFinished() && !response.ended()) {
            if (!response.headWritten()) {
                response.setStatusMessage("Bad Gateway").headers().clear();
            }
            exchange.respond(502);
        }
    }
}
