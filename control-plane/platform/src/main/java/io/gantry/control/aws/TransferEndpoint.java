package io.gantry.control.aws;

import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Serves requests whose bodies, or whose responses, are streamed instead of buffered. */
public interface TransferEndpoint {
    /**
     * What an endpoint shares with the buffered operations.
     *
     * @param observer records metrics and audit records of requests that bypass the dispatcher
     */
    record Context(
            Authentication authentication,
            Authorizer authorizer,
            Dispatcher dispatcher,
            Dispatcher.Observer observer) {}

    /** The body of a response. It is not run for a HEAD request. */
    interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * A response.
     *
     * @param length the Content-Length
     */
    record Reply(int status, Map<String, String> headers, long length, Body body) {
        public static Reply of(int status, Map<String, String> headers, byte[] body) {
            return new Reply(status, headers, body.length, out -> out.write(body));
        }

        public static Reply text(int status, String body) {
            return of(status, Map.of("content-type", "text/plain"), body.getBytes(StandardCharsets.UTF_8));
        }

        public static Reply of(HttpReply reply) {
            var headers = new HashMap<>(reply.headers());
            headers.put("content-type", reply.contentType());
            return of(reply.status(), headers, reply.body());
        }
    }

    /** Whether a request is this endpoint's. Called on an event loop, without the body. */
    boolean serves(HttpRequest head);

    /** Whether it is an AWS API, which tasks may call through their worker's relay. */
    default boolean isAwsApi() {
        return false;
    }

    /** Handles a request; may block. The body throws if the client leaves or stalls before its end. */
    Reply answer(HttpRequest head, InputStream body);

    /**
     * The response that replaces one whose body failed before its first byte. After that, the connection is closed
     * instead.
     */
    default Reply failure(HttpRequest head, IOException cause) {
        return Reply.text(503, String.valueOf(cause.getMessage()));
    }
}
