package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.RequestKind;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Limits the memory of requests that have arrived: their bodies, and what they decode into. */
final class RequestBudget {
    static final HttpReply EXHAUSTED = HttpErrors.reply(
            503, "ServiceUnavailable", "The node handles too many requests (request-budget). Please try again.");

    private static final int WAIT_SECONDS = 3;

    /** A request's headers and thread. */
    private static final int OVERHEAD_KIB = 4;

    /** The copies of a body's text: inflated, decoded, and encoded for the log. */
    private static final int TEXT_FACTOR = 4;

    /** Three bytes of JSON can become a model object. */
    private static final int OBJECT_FACTOR = 64;

    /** What the codecs' limit on tokens allows. */
    private static final int MAX_OBJECTS_KIB = 16 << 10;

    private final Semaphore bodies;
    private final Semaphore decoded;
    private final int maxDecodedKib;

    /** What the invocations of each function hold. One may take no more once it has half. */
    private final Map<String, Integer> kibByFunction = new ConcurrentHashMap<>();

    RequestBudget(long bufferBytes) {
        int kib = Math.clamp(bufferBytes >> 10, 1, Integer.MAX_VALUE / 2);
        bodies = new Semaphore(kib);
        maxDecodedKib = 2 * kib;
        decoded = new Semaphore(maxDecodedKib);
    }

    /** The limit of a request's kind, or less if that would not fit. */
    int maxBodyBytes(HttpRequest head) {
        return Math.clamp(
                maxDecodedKib / 2 * 1024L * 7 / 8,
                HttpServer.LARGEST_BODY_BYTES,
                RequestKind.of(head).maxBodyBytes());
    }

    /** Reserves a body without waiting. If that succeeds, {@link #handle} releases it. */
    boolean reserve(HttpRequest request) {
        if (kibByFunction.getOrDefault(request.path(), 0) > maxDecodedKib / 4 || !bodies.tryAcquire(bodyKib(request))) {
            return false;
        }
        if (RequestKind.of(request) == RequestKind.INVOCATION) {
            kibByFunction.merge(request.path(), bodyKib(request), Integer::sum);
        }
        return true;
    }

    /** Runs a handler once there is room for the decoded request. Blocks. */
    HttpReply handle(HttpRequest request, Supplier<HttpReply> handler) {
        int kib = decodedKib(request);
        try {
            if (!decoded.tryAcquire(kib, WAIT_SECONDS, TimeUnit.SECONDS)) {
                return EXHAUSTED;
            }
            try {
                return handler.get();
            } finally {
                decoded.release(kib);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return EXHAUSTED;
        } finally {
            bodies.release(bodyKib(request));
            kibByFunction.computeIfPresent(
                    request.path(), (_, held) -> held == bodyKib(request) ? null : held - bodyKib(request));
        }
    }

    private static int bodyKib(HttpRequest request) {
        return OVERHEAD_KIB + (request.body().length >> 10);
    }

    private int decodedKib(HttpRequest request) {
        boolean compressed = "gzip".equalsIgnoreCase(request.header("content-encoding"));
        int kib = (compressed ? HttpServer.LARGEST_BODY_BYTES : request.body().length) >> 10;
        if (RequestKind.of(request) == RequestKind.INVOCATION) {
            return OVERHEAD_KIB + kib;
        }
        int estimate = OVERHEAD_KIB + kib * TEXT_FACTOR + Math.min(kib * OBJECT_FACTOR, MAX_OBJECTS_KIB);
        // The rest stays free for small requests, such as those of agents.
        return Math.min(estimate, maxDecodedKib - maxDecodedKib / 8);
    }
}
