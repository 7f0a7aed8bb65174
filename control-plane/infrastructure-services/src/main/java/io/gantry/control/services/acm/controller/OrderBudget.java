package io.gantry.control.services.acm.controller;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the new orders of each account, since all share the authority's rate limits. Each node counts its own.
 * Thread-safe.
 */
final class OrderBudget {
    private static final int MAX_ORDERS = 30;
    private static final Duration WINDOW = Duration.ofHours(3);

    static final String EXCEEDED =
            "An account can begin %d orders in %d hours.".formatted(MAX_ORDERS, WINDOW.toHours());

    private final Map<String, Deque<Long>> orders = new HashMap<>();

    /** Counts an order, unless the account has none left. */
    synchronized boolean take(String account, long nowMillis) {
        Deque<Long> times = orders.computeIfAbsent(account, _ -> new ArrayDeque<>());
        times.removeIf(time -> time <= nowMillis - WINDOW.toMillis());
        return times.size() < MAX_ORDERS && times.add(nowMillis);
    }
}
