package io.gantry.worker.balancer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The requests that wait for the first healthy target of a service that scales from zero. The balancer's idle timeout
 * limits how long they wait.
 */
final class HeldRequests {
    static final int MAX_REQUESTS = 1_000;

    private final Runnable onChange;
    private final Map<Exchange, Runnable> waiting = new LinkedHashMap<>();

    /** Runs {@code onChange} when the first request arrives and when the last one leaves. */
    HeldRequests(Runnable onChange) {
        this.onChange = onChange;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Holds a request, or responds with 503 if too many wait. */
    void add(Exchange exchange, Runnable resume) {
        if (waiting.size() >= MAX_REQUESTS) {
            exchange.respond(503);
            return;
        }
        waiting.put(exchange, resume);
        if (waiting.size() == 1) {
            onChange.run();
        }
    }

    void remove(Exchange exchange) {
        if (waiting.remove(exchange) != null && waiting.isEmpty()) {
            onChange.run();
        }
    }

    /** Resumes all requests in their order of arrival. The caller reports the change. */
    void release() {
        List<Runnable> all = List.copyOf(waiting.values());
        waiting.clear();
        all.forEach(Runnable::run);
    }
}
