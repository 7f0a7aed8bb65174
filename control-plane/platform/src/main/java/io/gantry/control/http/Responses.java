package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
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

    static void close(HttpConnection connection) {
        connection.close().onFailure(gone -> log.atDebug().setCause(gone).log("client left"));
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
            close(request.connection());
        } else {
            write(request.response(), reply);
        }
    }

    static void write(HttpServerResponse response, HttpReply reply) {
        if (response.closed() || response.ended()) {
            return;
        }
        response.setStatusCode(reply.status());
        response.putHeader(HttpHeaders.CONTENT_TYPE, reply.contentType());
        // Clients correct their clocks by it.
        response.putHeader(HttpHeaders.DATE, DateHeader.now());
        reply.headers().forEach(response::putHeader);
        ByteBuf body = body(reply);
        response.end(BufferInternal.buffer(body))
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
