package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes buffered responses, on the event loop. */
final class Responses {
    private static final Logger log = LoggerFactory.getLogger(Responses.class);

    private Responses() {}

    /** Ends an exchange that was answered: closes its HTTP/2 stream, or else its connection. */
    static void close(HttpServerRequest request) {
        close(request, Http2Error.NO_ERROR);
    }

    private static void close(HttpServerRequest request, Http2Error error) {
        if (request.version() == HttpVersion.HTTP_2) {
            StreamLimiter.reset(request, error);
        } else {
            request.connection()
                    .close()
                    .onFailure(gone -> log.atDebug().setCause(gone).log("client left"));
        }
    }

    /** Ends an exchange whose response is missing or incomplete. */
    static void abort(HttpServerRequest request) {
        close(request, Http2Error.INTERNAL_ERROR);
    }

    /** Tells a client that waits for 100 Continue to send its body. */
    static void requestBody(HttpServerRequest request) {
        if (request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)
                && request.version() != HttpVersion.HTTP_1_0
                && !request.response().headWritten()) {
            var _ = request.response().writeContinue();
        }
    }

    static void answer(HttpServerRequest request, HttpReply reply) {
        if (reply.isNone()) {
            abort(request);
        } else {
            write(request, reply);
        }
    }

    static void write(HttpServerRequest request, HttpReply reply) {
        HttpServerResponse response = request.response();
        if (response.closed() || response.ended()) {
            return;
        }
        response.setStatusCode(reply.status());
        response.putHeader(HttpHeaders.CONTENT_TYPE, reply.contentType());
        // Clients correct their clocks by it.
        response.putHeader(HttpHeaders.DATE, DateHeader.now());
        reply.headers().forEach(response::putHeader);
        StreamLimiter.ending(request);
        if (request.version() == HttpVersion.HTTP_2 && request.method().equals(HttpMethod.HEAD)) {
            // Vert.x omits the body only in HTTP/1.
            var _ = response.end();
            return;
        }
        // A reset fails a stream's write while frames of it are still queued, so it cannot use a
        // pooled buffer.
        ByteBuf body = request.version() == HttpVersion.HTTP_2 ? Unpooled.wrappedBuffer(reply.body()) : body(reply);
        StreamLimiter.sending(request, reply.length(), response.end(BufferInternal.buffer(body)))
                .onComplete(done -> body.release())
                .onFailure(gone -> log.atDebug().setCause(gone).log("client left"));
    }

    /** What may be some hundred kilobytes is not copied more often than has to be. */
    private static ByteBuf body(HttpReply reply) {
        if (reply.parts().size() == 1) {
            return Unpooled.wrappedBuffer(reply.parts().getFirst());
        }
        ByteBuf body = ByteBufAllocator.DEFAULT.directBuffer(reply.length());
        ByteBuffer room = body.internalNioBuffer(0, reply.length());
        reply.parts().forEach(room::put);
        return body.writerIndex(reply.length());
    }
}
