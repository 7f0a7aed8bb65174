package io.gantry.worker.balancer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The requests that wait for the first healthy target of a service that scales from zero. The balancer's idle timeout
 * limits how long they wait.
 */
final class HeldRequests {
    static final int MAX_REQUESTS = 1_000;

    /** Of all event loops. */
    final AtomicInteger count;

    private final Runnable onChange;
    private final Map<Exchange, Runnable> waiting = new LinkedHashMap<>();

    /** Runs {@code onChange} when the first request arrives and when the last one leaves. */
    HeldRequests(AtomicInteger count, Runnable onChange) {
        this.count = count;
        this.onChange = onChange;
    }

    /** Whether no loop holds a request. */
    boolean isEmpty() {
        return count.get() == 0;
    }

    /** Holds a request, or responds with 503 if too many wait. */
    void add(Exchange exchange, Runnable resume) {
        if (count.getAndUpdate(held -> Math.min(held + 1, MAX_REQUESTS)) == MAX_REQUESTS) {
            exchange.respond(503);
            return;
        }
        waiting.put(exchange, resume);
        if (waiting.size() == 1) {
            onChange.run();
        }
    }

    void remove(Exchange exchange) {
        if (waiting.remove(exchange) != null && count.decrementAndGet() == 0) {
            onChange.run();
        }
    }

    /** Resumes this loop's requests in their order of arrival. */
    void release() {
        List<Runnable> all = List.copyOf(waiting.values());
        waiting.clear();
        if (!all.isEmpty() && count.addAndGet(-all.size()) == 0) {
            onChange.run();
        }
        all.forEach(Runnable::run);
    }
}
