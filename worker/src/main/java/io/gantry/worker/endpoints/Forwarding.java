package io.gantry.worker.endpoints;

import io.gantry.common.http.LateHttpClient;
import io.gantry.worker.endpoints.http.HttpFront;
import io.gantry.worker.endpoints.http.Reply;
import io.gantry.worker.endpoints.http.Request;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a request with an unknown id to the other workers of this machine, all at once. A worker that does not know
 * the id takes no action.
 */
final class Forwarding implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMillis(4500);

    private static final int MAX_KNOWN_IDS = 4_096;

    /** Ids that another worker has answered for, the least recently used first. */
    private final SequencedSet<String> knownIds = new LinkedHashSet<>();

    private final Registrations registrations;
    private final LateHttpClient http = new LateHttpClient(Duration.ofSeconds(1));

    Forwarding(Registrations registrations) {
        this.registrations = registrations;
    }

    /** One worker's reply; null if it does not know the id. */
    private record PeerReply(@Nullable Reply reply) {}

    /** The answer of the worker that knows the id; null if none does. Blocks. */
    @Nullable Reply ask(Request request) {
        List<Registrations.Peer> peers = registrations.others();
        BlockingQueue<PeerReply> replies = new LinkedBlockingQueue<>();
        for (Registrations.Peer peer : peers) {
            var _ = http.get()
                    .sendAsync(forwarded(request, peer), BodyHandlers.ofString())
                    .whenComplete(
                            (answer, failure) -> replies.add(new PeerReply(failure == null ? reply(answer) : null)));
        }
        long end = System.nanoTime() + LIMIT.toNanos();
        try {
            for (int left = peers.size(); left > 0; left--) {
                PeerReply next = replies.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (next == null) {
                    return null;
                }
                if (next.reply != null) {
                    remember(Routes.id(request));
                    return next.reply;
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    synchronized boolean isKnown(String id) {
        return knownIds.contains(id);
    }

    private synchronized void remember(String id) {
        knownIds.addLast(id);
        if (knownIds.size() > MAX_KNOWN_IDS) {
            knownIds.removeFirst();
        }
    }

    private static HttpRequest forwarded(Request request, Registrations.Peer peer) {
        String query = request.query().isEmpty() ? "" : '?' + request.query();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + peer.port() + request.path() + query))
                .timeout(LIMIT)
                .header(HttpFront.FORWARDED, peer.token())
                .method(
                        request.method(),
                        request.body().isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(request.body()))
                .build();
    }

    private static @Nullable Reply reply(HttpResponse<String> answer) {
        return answer.headers().firstValue(HttpFront.UNKNOWN_ID).isPresent()
                ? null
                : new Reply(
                        answer.statusCode(),
                        answer.headers().firstValue("content-type").orElse("application/json"),
                        answer.body(),
                        false);
    }

    @Override
    public void close() {
        http.close();
    }
}
