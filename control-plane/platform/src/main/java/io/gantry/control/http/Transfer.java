package io.gantry.control.http;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.TransferEndpoint.Reply;
import io.gantry.control.aws.content.StoreException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.io.FilterOutputStream;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** One request to a {@link TransferEndpoint}. Created on the event loop, run on a virtual thread. */
final class Transfer implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Transfer.class);

    private final Context context;
    private final HttpServerRequest request;
    private final HttpRequest head;
    private final TransferEndpoint endpoint;
    private final StreamedBody body;
    private final StreamedReply response;
    private boolean begun;

    Transfer(Context context, HttpServerRequest request, HttpRequest head, TransferEndpoint endpoint) {
        this.context = context;
        this.request = request;
        this.head = head;
        this.endpoint = endpoint;
        this.body = new StreamedBody(context, request);
        this.response = new StreamedReply(context, request);
    }

    @Override
    public void run() {
        try {
            try {
                send(answer());
            } catch (IOException failed) {
                if (begun) {
                    throw failed;
                }
                send(endpoint.failure(head, failed));
            }
        } catch (IOException | RuntimeException | Error failed) {
            log.atLevel(failed instanceof IOException && !(failed instanceof StoreException) ? Level.DEBUG : Level.WARN)
                    .setCause(failed)
                    .log("a transfer did not complete");
            context.runOnContext(_ -> Responses.abort(request));
        }
    }

    private Reply answer() {
        try {
            return endpoint.answer(head, body);
        } catch (RuntimeException | Error bug) {
            log.atError().setCause(bug).log("a transfer failed");
            return Reply.of(HttpErrors.reply(500, "InternalFailure", "An internal error occurred."));
        }
    }

    private void send(Reply reply) throws IOException {
        if (reply.length() > 0 && !head.method().equals("HEAD")) {
            reply.body().writeTo(new FilterOutputStream(response.stream()) {
                @Override
                public void write(int one) throws IOException {
                    write(new byte[] {(byte) one}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    begin(reply);
                    out.write(bytes, from, length);
                }
            });
        }
        begin(reply);
        response.end();
    }

    /** Sets the status and headers; deferred until the body has a byte, as that may fail. */
    private void begin(Reply reply) throws IOException {
        if (begun) {
            return;
        }
        begun = true;
        boolean consumed = body.isConsumed();
        response.await(() -> {
            if (!request.isEnded()) {
                if (!consumed) {
                    RequestDrain.start(context.owner(), request);
                }
                request.resume();
            }
            request.response()
                    .setStatusCode(reply.status())
                    .putHeader(HttpHeaders.DATE, DateHeader.now())
                    .putHeader(HttpHeaders.CONTENT_LENGTH, Long.toString(reply.length()));
            reply.headers().forEach(request.response()::putHeader);
            return Future.succeededFuture();
        });
    }
}
